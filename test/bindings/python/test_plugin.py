"""Tests of bindings/python, with the standard library as the client. bindings.test.ts runs them."""

import base64
import http.client
import json
import os
import re
import ssl
import threading
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from trimast import Driver, TrimastError

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
preparations = []


def config_map(name):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}


def call(kubeconfig, path, body=None):
    fields = dict(re.findall(r'([\w-]+)"?: "?([^\s",]+)', kubeconfig.read_text()))
    identity = kubeconfig.with_suffix(".pem")
    identity.write_bytes(b"".join(base64.b64decode(fields[f"client-{part}-data"]) for part in ("certificate", "key")))
    context = ssl.create_default_context(cadata=base64.b64decode(fields["certificate-authority-data"]).decode())
    context.load_cert_chain(identity)
    connection = http.client.HTTPSConnection(fields["server"].removeprefix("https://"), context=context, timeout=60)
    connection.request("POST" if body else "GET", path, body and json.dumps(body), {"content-type": "application/json"})
    with connection.getresponse() as response:
        return json.load(response)


@pytest.fixture(scope="session")
def trimast_options():
    return {"masters": 3, "addresses": "per-master"}


@pytest.fixture(scope="session")
def trimast_prepare():
    def prepare(cluster):
        preparations.append(cluster)
        cluster.apply(config_map("prepared"))

    return prepare


@pytest.mark.parametrize("name", ["a", "b"])
def test_each_test_has_its_own_clone(trimast_cluster, name):
    call(trimast_cluster.kubeconfig, CONFIG_MAPS, config_map(name))
    items = call(trimast_cluster.kubeconfig, CONFIG_MAPS)["items"]
    assert [item["metadata"]["name"] for item in items] == [name, "prepared"]
    assert len(preparations) == 1


def test_faults_of_masters(trimast_cluster):
    cluster = trimast_cluster
    assert cluster.endpoints()[:1] == cluster.endpoints(master="leader")
    killed = cluster.kill("leader")
    assert cluster.leader() == cluster.serving() != killed
    cluster.start(killed)
    cluster.resume(cluster.pause("follower"))
    cluster.cut("follower", timedelta(minutes=1))
    cluster.heal()
    assert "unknown" not in [member["role"] for member in cluster.raft()["members"]]
    with pytest.raises(TrimastError, match="kill: no master is named m9"):
        cluster.kill("m9")


def test_faults_of_a_client(trimast_cluster):
    kubeconfig = trimast_cluster.kubeconfig_for("operator")
    with trimast_cluster.fault("write-timeout", "operator", target="configmaps", lasts="1m") as fault:
        assert call(kubeconfig, CONFIG_MAPS, config_map("a"))["kind"] == "Status"
    assert fault.hits == 1
    killed = threading.Event()
    trimast_cluster.fault("kill", "operator", kill=killed.set)
    with suppress(OSError):
        call(kubeconfig, CONFIG_MAPS, config_map("b"))
    assert killed.is_set()
    assert "operator" in [client["user"] for client in trimast_cluster.clients()["clients"]]
    assert call(trimast_cluster.kubeconfig_for("nobody", []), CONFIG_MAPS)["code"] == 403


def test_the_environment_is_that_of_the_moment(trimast_cluster, monkeypatch):
    monkeypatch.setenv("LATE", "1")
    env = trimast_cluster.env()
    assert (env["LATE"], env["ETCD_ENDPOINTS"]) == ("1", ",".join(trimast_cluster.endpoints()))


START = datetime(2030, 1, 1, tzinfo=UTC)


@pytest.mark.trimast(masters=1, time="virtual", starts_at=START, loops=True, node_groups=[{"count": 1}])
def test_a_marker_gives_virtual_time_and_nodes_that_run_in_the_clone(trimast_cluster):
    def get_ready():
        conditions = call(trimast_cluster.kubeconfig, "/api/v1/nodes/node-1")["status"]["conditions"]
        return next(each["status"] for each in conditions if each["type"] == "Ready")

    trimast_cluster.advance("10m")
    assert get_ready() == "True"
    before = trimast_cluster.trace()
    trimast_cluster.kill("node-1")
    trimast_cluster.advance(timedelta(minutes=2))
    assert get_ready() == "Unknown"
    assert trimast_cluster.trace() != before
    assert timedelta(minutes=12) <= trimast_cluster.now() - START < timedelta(minutes=13)


def test_a_failed_test_names_its_recording_even_without_a_quorum(pytester):
    pytester.makepyfile("""
        import pytest

        @pytest.mark.trimast(masters=3)
        def test_fails(trimast_cluster):
            trimast_cluster.kill("follower")
            trimast_cluster.kill("follower")
            assert False
    """)
    result = pytester.runpytest_inprocess("-p", "trimast.plugin", "--show-capture=no")
    result.assert_outcomes(failed=1)
    match = re.search(r"what the cluster did: trimast replay (\S+)", result.stdout.str())
    assert match
    assert Path(match[1]).stat().st_size > 1000


def test_the_driver_survives_a_signal_to_the_process_group_of_the_runner(trimast_driver):
    assert os.getpgid(trimast_driver._process.pid) != os.getpgid(0)


def test_a_missing_program_is_explained(tmp_path, monkeypatch):
    monkeypatch.delenv("TRIMAST_BIN")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(TrimastError, match="npm install"):
        Driver(tmp_path)


def test_a_program_that_ends_fails_the_call(monkeypatch):
    monkeypatch.setenv("TRIMAST_BIN", "false")
    with pytest.raises(TrimastError, match="has ended"):
        Driver()
