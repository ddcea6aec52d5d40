"""A watch must miss nothing when the master that serves it is killed. See README.md."""

import os
from contextlib import suppress
from urllib.parse import urlsplit

import etcd3
import pytest

# The watching thread of etcd3 always ends with an exception when its client is closed.
pytestmark = pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")


def connect(endpoint):
    url = urlsplit(endpoint)
    return etcd3.client(url.hostname, url.port, timeout=20)


def watch(endpoints, key):
    """Stands in for your client. It yields each value of a key, and resumes at the next master if one fails."""
    revision = 1
    for endpoint in endpoints:
        with suppress(etcd3.exceptions.ConnectionFailedError), connect(endpoint) as client:
            for event in client.watch(key, start_revision=revision)[0]:
                revision = event.mod_revision + 1
                yield event.value


@pytest.mark.trimast(masters=3, addresses="per-master")
def test_a_watch_outlives_its_master(trimast_cluster):
    endpoints = trimast_cluster.endpoints("watcher")
    # This is the bug of the faulty variant: the client knows only one master.
    values = watch(endpoints[:1] if os.environ.get("FAULTY") else endpoints, "job")
    with connect(trimast_cluster.endpoints(master="follower")[0]) as writer:
        writer.put("job", "1")
        assert next(values) == b"1"
        trimast_cluster.kill("used:watcher")
        writer.put("job", "2")
        assert next(values, None) == b"2", "the watch missed events"
