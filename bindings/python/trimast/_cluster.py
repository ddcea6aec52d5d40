"""Typed methods for the driver's requests."""

import json
import os
import threading
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from functools import cached_property
from pathlib import Path
from typing import Any, Self, Unpack, cast

from ._driver import Driver, TrimastError
from ._types import CloneOptions, ClusterOptions, Duration, FaultOptions, StrPath

RECORD_SECONDS_MAX = 60
PROTOCOL_NAMES = {
    "early_suspicion": "earlySuspicion",
    "node_groups": "nodeGroups",
    "starts_at": "startsAt",
    "from_backup": "from",
    "lasts": "for",
}


def to_params(options: Mapping[str, object]) -> dict[str, object]:
    return {PROTOCOL_NAMES.get(name, name): value for name, value in options.items()}


def start_cluster(driver: Driver, **options: Unpack[ClusterOptions]) -> Cluster:
    """Starts a cluster that has only the default objects and those of `apply`."""
    return Cluster(driver, driver.call("startCluster", to_params(options)))


class Cluster:
    """A Kubernetes API and an etcd-compatible store in the driver's memory.

    The `target` of a fault is a master ("m2", "leader", "follower", "used" or "used:USER"), a hollow node
    ("node-1") or a zone ("zone=zone-a").
    """

    def __init__(self, driver: Driver, number: int) -> None:
        self._driver = driver
        self._number = number
        self._is_stopped = False

    def _call(self, method: str, /, **params: object) -> Any:
        __tracebackhide__ = True
        return self._driver.call(method, {**to_params(params), "cluster": self._number})

    def clone(self, **options: Unpack[CloneOptions]) -> Cluster:
        """Starts an independent cluster with a copy of this one's data."""
        return Cluster(self._driver, self._call("clone", **options))

    def stop(self) -> None:
        """Closes the cluster's ports and deletes its files. A second call does nothing."""
        if not self._is_stopped:
            self._is_stopped = True
            self._call("stopCluster")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def apply(self, manifests: str | Mapping[str, object]) -> None:
        """Applies YAML documents or one object as the administrator, and waits until CRDs are served."""
        self._call("apply", manifests=manifests if isinstance(manifests, str) else json.dumps(dict(manifests)))

    @cached_property
    def kubeconfig(self) -> Path:
        """The administrator's kubeconfig. It is deleted with the cluster, and so are other files in its folder."""
        return self.kubeconfig_for(None)

    def kubeconfig_for(self, user: str | None, groups: Sequence[str] | None = None, *, outages: bool = False) -> Path:
        """Writes a user's kubeconfig. Without `groups` the user may do everything, and with `[]` RBAC decides."""
        return Path(self._call("kubeconfigFile", user=user, groups=groups, outages=outages))

    def endpoints(
        self, user: str | None = None, *, master: str | None = None, outages: bool = False, count: int | None = None
    ) -> list[str]:
        """Returns the store's URLs, the leader's first. Calls without credentials count as calls of `user`."""
        return cast(list[str], self._call("grpc", user=user, master=master, outages=outages, endpoints=count))

    def env(
        self,
        user: str | None = None,
        groups: Sequence[str] | None = None,
        *,
        master: str | None = None,
        outages: bool = False,
        count: int | None = None,
    ) -> dict[str, str]:
        """Returns the whole environment for a child process, with KUBECONFIG and ETCD_ENDPOINTS."""
        changes = self._call("env", user=user, groups=groups, master=master, outages=outages, endpoints=count)
        inherited = {name: value for name, value in os.environ.items() if name not in changes["unset"]}
        return inherited | cast(dict[str, str], changes["set"])

    def leader(self) -> str | None:
        """Returns the name of the Raft leader, or None while there is none."""
        return cast(str | None, self._call("leader"))

    def serving(self) -> str | None:
        """Returns the name of the master that serves the API, or None while no master runs."""
        return cast(str | None, self._call("serving"))

    def raft(self) -> dict[str, Any]:
        """Returns what `trimast raft -o json` prints: `members`, `events` and `story`."""
        return cast(dict[str, Any], self._call("raft"))

    def kill(self, target: str) -> str:
        """Returns the target's name once the other masters serve, or immediately if they have no quorum."""
        return cast(str, self._call("kill", target=target))

    def start(self, target: str) -> None:
        """Restarts a killed master or node."""
        self._call("start", target=target)

    def pause(self, target: str) -> str:
        """Freezes the target as SIGSTOP would, and returns like `kill`."""
        return cast(str, self._call("pause", target=target))

    def resume(self, target: str) -> None:
        """Lets a paused master or node continue."""
        self._call("resume", target=target)

    def cut(self, target: str, lasts: Duration | None = None) -> str:
        """Isolates the target until `heal` or for the given time, and returns its name."""
        return cast(str, self._call("cut", target=target, lasts=lasts))

    def heal(self) -> None:
        """Ends all partitions, pauses and faults of clients."""
        self._call("heal")

    def fault(
        self, kind: str, user: str, *, kill: Callable[[], object] | None = None, **options: Unpack[FaultOptions]
    ) -> Fault:
        """Injects a fault into one user's requests.

        The kinds "kill" and "kill-before" call `kill` in another thread. It must terminate the client.
        """
        fault = Fault(self, self._call("fault", kind=kind, user=user, kill=kill is not None, **options))
        if kill is not None:
            threading.Thread(target=fault._kill_when_hit, args=[kill], daemon=True).start()
        return fault

    def clients(self) -> dict[str, Any]:
        """Reports each client's watches, lag and misuse of the API, since the first call or the first fault."""
        return cast(dict[str, Any], self._call("clients"))

    def now(self) -> datetime:
        """Returns the virtual time."""
        return datetime.fromisoformat(self._call("now"))

    def advance(self, by: Duration) -> None:
        """Advances the virtual time, and runs everything that falls due."""
        self._call("advance", by=by)

    def trace(self) -> str:
        """Returns a hash of all changes to the store of a cluster in virtual time."""
        return cast(str, self._call("trace"))

    def record(self, file: StrPath) -> None:
        """Writes the store's history to a file that `trimast replay` reads."""
        self._driver.call("record", {"cluster": self._number, "file": Path(file).absolute()}, RECORD_SECONDS_MAX)


class Fault:
    """A fault of one client. As a context manager, it ends with the block."""

    def __init__(self, cluster: Cluster, number: int) -> None:
        self._cluster = cluster
        self._number = number

    @property
    def hits(self) -> int:
        """The number of requests that the fault has affected."""
        return cast(int, self._cluster._call("faultHits", fault=self._number))

    def end(self) -> None:
        """Lets the client's requests pass again."""
        self._cluster._call("endFault", fault=self._number)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.end()

    def _kill_when_hit(self, kill: Callable[[], object]) -> None:
        params = {"cluster": self._cluster._number, "fault": self._number}
        try:
            if self._cluster._driver.call("waitForKill", params, timeout=None):
                try:
                    kill()
                finally:
                    self.end()
        except TrimastError:
            # The test may end, and stop its cluster, at any moment of this thread.
            if not self._cluster._is_stopped:
                raise
