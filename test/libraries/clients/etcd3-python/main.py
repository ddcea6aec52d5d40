"""The iterator of watch_prefix raises if its connection breaks, so a loop calls it again, at the next endpoint, with the next revision."""

import itertools
import os
import sys
import threading
import time
from urllib.parse import urlparse

import etcd3

RETRY_SECONDS = 0.5
TIMEOUT_SECONDS = 5
IS_HARDENED = "HARDENED" in os.environ
PINGS = [("grpc.keepalive_time_ms", 10_000), ("grpc.http2.ping_timeout_ms", 3_000), ("grpc.keepalive_timeout_ms", 3_000), ("grpc.http2.max_pings_without_data", 0)]


def record(watcher, *fields):
    # One write for each line keeps the lines of several threads apart.
    os.write(1, (" ".join(map(str, (watcher, int(time.time() * 1000), *fields))) + "\n").encode())


def follow(watcher, prefix, endpoints):
    next_revision = None
    for url in itertools.cycle(map(urlparse, endpoints.split(","))):
        try:
            with etcd3.client(url.hostname, url.port, timeout=TIMEOUT_SECONDS, grpc_options=PINGS if IS_HARDENED else None) as client:
                if IS_HARDENED:
                    # The library has no public way to require a leader.
                    client.watcher._metadata = (("hasleader", "true"),)
                    revision = client.get_prefix_response(prefix).header.revision
                    record(watcher, "list", revision)
                    next_revision = revision + 1
                events, _cancel = client.watch_prefix(prefix, start_revision=next_revision)
                for event in events:
                    next_revision = event.mod_revision + 1
                    kind = "delete" if isinstance(event, etcd3.events.DeleteEvent) else "put"
                    record(watcher, kind, event.mod_revision, event.key.decode())
        except Exception as error:
            print(watcher, repr(error), file=sys.stderr)
        time.sleep(RETRY_SECONDS)


for index, argument in enumerate(sys.argv[1:]):
    threading.Thread(target=follow, args=(index, *argument.split("=")), daemon=True).start()
sys.stdin.read()
os._exit(0)
