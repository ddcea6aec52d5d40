"""A pytest fixture with three real masters, and a test that kills their leader. See README.md."""

import base64
import json
import subprocess
import time
import urllib.request

import pytest


class Cluster:
    def __init__(self, data_dir):
        self.data_dir = data_dir
        self.endpoints = []

    def run(self, *args):
        command = ["npx", "--no", "--", "trimast", *args, "--data-dir", self.data_dir]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout


@pytest.fixture
def cluster(tmp_path):
    cluster = Cluster(tmp_path / "cluster")
    try:
        output = cluster.run("up", "--detach", "--json", "--roles", "store", "--ports", "auto", "--no-context")
        ready = next(event for event in map(json.loads, output.splitlines()) if event["event"] == "ready")
        cluster.endpoints = ready["clientUrls"]
        yield cluster
    finally:
        cluster.run("reset", "--yes")


def call(endpoints, method, **fields):
    """Stands in for your client. It tries each master's JSON gateway in turn, with a deadline."""
    body = json.dumps({name: base64.b64encode(value).decode() for name, value in fields.items()}).encode()
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for endpoint in endpoints * 10:
        try:
            with without_proxy.open(f"{endpoint}/v3/kv/{method}", body, timeout=3) as response:
                return json.load(response)
        except OSError as error:
            last_error = error
            time.sleep(0.2)
    raise last_error


def test_a_key_outlives_the_leader(cluster):
    call(cluster.endpoints, "put", key=b"tea", value=b"3")
    cluster.run("kill", "leader")
    # Starting at each master makes sure that the client meets the dead one.
    for first in range(len(cluster.endpoints)):
        endpoints = cluster.endpoints[first:] + cluster.endpoints[:first]
        [pair] = call(endpoints, "range", key=b"tea")["kvs"]
        assert base64.b64decode(pair["value"]) == b"3"
