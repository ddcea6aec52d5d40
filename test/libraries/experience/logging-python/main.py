"""Writes and reads a key steadily with grpcio, and prints a line of JSON for each attempt."""

import itertools
import json
import os
import time

import grpc

OPTIONS = [("grpc.keepalive_time_ms", 10_000), ("grpc.http2.ping_timeout_ms", 3_000), ("grpc.enable_retries", 0)]
# This message has only a key, so it is valid as a PutRequest and as a RangeRequest.
REQUEST = b"\x0a\x06python"

hosts = os.environ["ETCD_ENDPOINTS"].replace("http://", "")
channel = grpc.insecure_channel(f"ipv4:{hosts}", options=OPTIONS)
for method in itertools.cycle(["Put", "Range"]):
    line = {"startMs": int(time.time() * 1000), "sent": "yes"}
    try:
        channel.unary_unary(f"/etcdserverpb.KV/{method}")(REQUEST, timeout=3)
    except grpc.RpcError as error:
        # The library does not say whether a call had left when it failed, unless there was no connection at all.
        line["error"] = error.details()
        line["sent"] = "no" if "failed to connect to all" in line["error"] else "yes" if "etcdserver:" in line["error"] else "maybe"
    print(json.dumps({**line, "endMs": int(time.time() * 1000)}), flush=True)
    time.sleep(0.2)
