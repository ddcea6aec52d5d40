"""Watch.stream raises if its connection breaks, so a loop calls it again with the last resource version."""

import os
import sys
import threading
import time

from kubernetes import client, config, watch

RETRY_SECONDS = 0.5
GONE = 410
# These are the seconds for connecting and for each read.
OPTIONS = {"_request_timeout": (3, 20)} if "HARDENED" in os.environ else {}


def record(watcher, *fields):
    # One write for each line keeps the lines of several threads apart.
    os.write(1, (" ".join(map(str, (watcher, int(time.time() * 1000), *fields))) + "\n").encode())


def follow(watcher, namespace, server):
    configuration = client.Configuration()
    config.load_kube_config(client_configuration=configuration)
    configuration.host = server
    list_config_maps = client.CoreV1Api(client.ApiClient(configuration)).list_namespaced_config_map
    version = None
    while True:
        try:
            if version is None:
                version = list_config_maps(namespace, **OPTIONS).metadata.resource_version
                record(watcher, "list", version)
            for event in watch.Watch().stream(list_config_maps, namespace, resource_version=version, **OPTIONS):
                metadata = event["object"].metadata
                version = metadata.resource_version
                record(watcher, "delete" if event["type"] == "DELETED" else "put", version, metadata.name)
        except Exception as error:
            print(watcher, repr(error), file=sys.stderr)
            if getattr(error, "status", None) == GONE:
                version = None
        time.sleep(RETRY_SECONDS)


for index, argument in enumerate(sys.argv[1:]):
    threading.Thread(target=follow, args=(index, *argument.split("=")), daemon=True).start()
sys.stdin.read()
