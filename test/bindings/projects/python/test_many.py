"""200 tests for a project that has the files of the manual. One in five kills the leader under a watch."""

import os
import time
from pathlib import Path

import pytest
from kubernetes import client, watch
from test_failover import connect
from test_failover import watch as watch_key
from urllib3.exceptions import ProtocolError

pytestmark = pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")


def create_config_map(core, name):
    core.create_namespaced_config_map("default", {"metadata": {"name": name}})


def watch_names(core, version):
    for _ in range(10):
        try:
            for event in watch.Watch().stream(core.list_namespaced_config_map, "default", resource_version=version):
                version = event["object"].metadata.resource_version
                yield event["object"].metadata.name
        except ProtocolError:
            continue


@pytest.mark.parametrize("number", range(200))
def test_many(trimast_cluster, api, number):
    name = f"test-{number}"
    core, custom = client.CoreV1Api(api), client.CustomObjectsApi(api)
    kind = number % 20 + 1
    widgets = ("example.com", "v1", "default", f"widget{kind}s")
    custom.create_namespaced_custom_object(
        *widgets, {"apiVersion": "example.com/v1", "kind": f"Widget{kind}", "metadata": {"name": name}}
    )
    names = watch_names(core, core.list_namespaced_config_map("default").metadata.resource_version)
    create_config_map(core, name)
    expected = ["settings", name]
    with connect(trimast_cluster.endpoints(master="follower")[0]) as store:
        store.put(f"own/{name}", "1")
        if number % 10 == 0:
            endpoints = trimast_cluster.endpoints("watcher")
            values = watch_key(endpoints[:1] if os.environ.get("ONE_ENDPOINT") else endpoints, f"own/{name}")
            assert next(values) == b"1"
            trimast_cluster.kill("leader")
            store.put(f"own/{name}", "2")
            assert next(values, None) == b"2", "the watch missed an event"
            values.close()
        if number % 10 == 5:
            assert next(names) == name
            trimast_cluster.kill("leader")
            expected.append(f"{name}-later")
            create_config_map(core, expected[-1])
            assert next(names) == expected[-1]
            names.close()
        assert [metadata.key.decode() for _, metadata in store.get_prefix("own/")] == [f"own/{name}"]
    assert [each.metadata.name for each in core.list_namespaced_config_map("default").items] == expected
    assert [each["metadata"]["name"] for each in custom.list_namespaced_custom_object(*widgets)["items"]] == [name]


@pytest.mark.skipif("HOLDING" not in os.environ, reason="it waits to be killed")
def test_hold(api):
    client.CoreV1Api(api).list_namespace()
    Path(os.environ["HOLDING"]).touch()
    time.sleep(600)
