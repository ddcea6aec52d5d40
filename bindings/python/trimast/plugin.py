"""The pytest plugin: a session prepares one cluster for each set of options, and each test gets a clone of it."""

import os
import re
import shlex
import uuid
from collections.abc import Callable, Generator, Iterator
from pathlib import Path
from typing import cast

import pytest

from ._cluster import Cluster, start_cluster
from ._driver import Driver, TrimastError
from ._types import CloneOptions, ClusterOptions

type Prepare = Callable[[Cluster], object]

# A clone does not inherit these options, because they describe what runs and not what is stored.
RUNTIME_OPTIONS = ("loops", "nodes", "node_groups", "stages")
FILE_NAME_LENGTH_MAX = 80
TEST_CLUSTER = pytest.StashKey[tuple[Cluster, pytest.TempPathFactory]]()


class PreparedClusters:
    def __init__(self, driver: Driver) -> None:
        self._driver = driver
        self._prepared: list[tuple[ClusterOptions, Prepare | None, Cluster]] = []

    def clone(self, options: ClusterOptions, prepare: Prepare | None) -> Cluster:
        runtime_options = {name: value for name, value in options.items() if name in RUNTIME_OPTIONS}
        return self._find_or_prepare(options, prepare).clone(**cast(CloneOptions, runtime_options))

    def _find_or_prepare(self, options: ClusterOptions, prepare: Prepare | None) -> Cluster:
        for existing_options, existing_prepare, cluster in self._prepared:
            if (existing_options, existing_prepare) == (options, prepare):
                return cluster
        with start_cluster(self._driver, **options) as original:
            if prepare is not None:
                prepare(original)
            # This copy has no loops, nodes or ports, so nothing changes it between the first test and the last.
            cluster = original.clone()
        self._prepared.append((options, prepare, cluster))
        return cluster


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "trimast(**options): options of the test's cluster, such as masters=3")


@pytest.fixture(scope="session")
def trimast_driver(pytestconfig: pytest.Config) -> Iterator[Driver]:
    """The process that hosts the clusters. Each worker of pytest-xdist has its own."""
    with Driver(pytestconfig.rootpath) as driver:
        yield driver


@pytest.fixture(scope="session")
def trimast_options() -> ClusterOptions:
    """Override this to give options to all clusters. The marker `trimast` takes precedence."""
    return {}


@pytest.fixture(scope="session")
def trimast_prepare() -> Prepare | None:
    """Override this to return a function that fills a cluster before it is cloned."""
    return None


@pytest.fixture(scope="session")
def _trimast_prepared(trimast_driver: Driver) -> PreparedClusters:
    return PreparedClusters(trimast_driver)


@pytest.fixture
def trimast_cluster(
    request: pytest.FixtureRequest,
    tmp_path_factory: pytest.TempPathFactory,
    trimast_options: ClusterOptions,
    trimast_prepare: Prepare | None,
    _trimast_prepared: PreparedClusters,
) -> Iterator[Cluster]:
    """The test's own clone of the prepared cluster."""
    options = trimast_options.copy()
    for marker in reversed(list(request.node.iter_markers("trimast"))):
        if marker.args:
            raise TypeError("the marker trimast takes only keyword arguments, such as masters=3")
        options.update(cast(ClusterOptions, marker.kwargs))
    with _trimast_prepared.clone(options, trimast_prepare) as cluster:
        request.node.stash[TEST_CLUSTER] = (cluster, tmp_path_factory)
        yield cluster
        del request.node.stash[TEST_CLUSTER]


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed and TEST_CLUSTER in item.stash:
        note = record_failure(item, *item.stash[TEST_CLUSTER])
        # A section of the traceback is printed even with --show-capture=no, and reaches JUnit files.
        if add_section := getattr(report.longrepr, "addsection", None):
            add_section("trimast", note)
        else:
            report.sections.append(("trimast", note))
    return report


def record_failure(item: pytest.Item, cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> str:
    configured = os.environ.get("TRIMAST_RECORDINGS")
    directory = item.config.invocation_params.dir / configured if configured else tmp_path_factory.getbasetemp()
    name = re.sub(r"[^\w.-]", "_", item.name, flags=re.ASCII)[:FILE_NAME_LENGTH_MAX]
    file = Path(directory, f"{name}-{uuid.uuid4().hex[:8]}.recording.gz")
    try:
        cluster.record(file)
    except TrimastError as error:
        return f"what the cluster did could not be recorded in {file}: {error}"
    return f"what the cluster did: trimast replay {shlex.quote(str(file))}"
