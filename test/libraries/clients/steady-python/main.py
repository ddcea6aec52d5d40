"""Puts a key steadily with gRPC's C core until the input closes, and then prints the calls and their errors as JSON.

    main.py URL,URL,...
"""

import collections
import json
import sys
import threading

import grpc

PAUSE_SECONDS = 0.02
CALL_SECONDS_MAX = 30
# This is a PutRequest with the key "py" and the value "v".
REQUEST = b"\x0a\x02py\x12\x01v"

target = "ipv4:" + sys.argv[1].replace("http://", "")
channel = grpc.insecure_channel(target, [("grpc.lb_policy_name", "round_robin"), ("grpc.enable_http_proxy", 0)])
put = channel.unary_unary("/etcdserverpb.KV/Put")
put(REQUEST, timeout=CALL_SECONDS_MAX, wait_for_ready=True)

is_over = threading.Event()
threading.Thread(target=lambda: (sys.stdin.read(), is_over.set())).start()
print("ready", flush=True)
calls, errors = 0, collections.Counter()
while not is_over.wait(PAUSE_SECONDS):
    calls += 1
    try:
        put(REQUEST, timeout=CALL_SECONDS_MAX, wait_for_ready=True)
    except grpc.RpcError as error:
        errors[f"{error.code().name}: {error.details()}"] += 1
print(json.dumps({"calls": calls, "errors": errors}))
