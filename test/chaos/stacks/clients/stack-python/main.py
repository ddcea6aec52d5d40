"""Plays the steps of ../../README.md at the store with grpcio, which wraps gRPC's C core."""

import itertools
import queue
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import grpc

CALL_SECONDS = 60
url, prefix, *steps = sys.argv[2:]
channel = grpc.insecure_channel(url.removeprefix("http://"), [("grpc.enable_http_proxy", 0)])
get = channel.unary_unary("/etcdserverpb.KV/Range")
put = channel.unary_unary("/etcdserverpb.KV/Put")
watch = channel.stream_stream("/etcdserverpb.Watch/Watch")


def first_field(value):
    """Encodes field 1 of a message: the key of a range, put or watch, or the request to create a watch."""
    return bytes([0x0A, len(value)]) + value


def watch_briefly():
    requests = queue.SimpleQueue()
    requests.put(first_field(first_field(b"size-1")))
    responses = watch(iter(requests.get, None), timeout=CALL_SECONDS)
    next(responses)
    responses.cancel()
    requests.put(None)


def write(key, cancel_seconds):
    future = put.future(first_field(key.encode()), timeout=CALL_SECONDS)
    try:
        future.result(cancel_seconds)
        sys.stdout.write(f"acknowledged {key}\n")
    except grpc.FutureTimeoutError:
        future.cancel()
        sys.stdout.write(f"cancelled {key}\n")


def call(action, key, number):
    if action == "get":
        assert len(get(first_field(b"size-%d" % number), timeout=CALL_SECONDS)) >= number
    elif action == "headers":
        get(first_field(b"size-1"), timeout=CALL_SECONDS, metadata=[("padding", "x" * number)])
    elif action == "watch":
        watch_briefly()
    else:
        write(key, number / 1e6 if action == "cancel" else None)


def play(step):
    action, callers, duration_ms, calls_max, listed = step.split("/")
    numbers = [int(number) for number in listed.split(",")]
    end = time.monotonic() + int(duration_ms) / 1000
    counter = itertools.count()

    def repeat(_):
        done = 0
        while (n := next(counter)) < int(calls_max) and (n < len(numbers) or time.monotonic() < end):
            call(action, f"{prefix}{action}-{n}-", numbers[n % len(numbers)])
            done += 1
        return done

    with ThreadPoolExecutor(int(callers)) as pool:
        print("calls", sum(pool.map(repeat, range(int(callers)))))


for each in steps:
    play(each)
