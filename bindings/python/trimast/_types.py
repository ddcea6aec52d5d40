"""The options of clusters and faults. They are those of `trimast/testing`, in snake case."""

from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from os import PathLike
from typing import Literal, Required, TypedDict

type StrPath = str | PathLike[str]
type Duration = timedelta | str
"""A string is written as "90s" or "1h30m"."""


class NodeGroup(TypedDict, total=False):
    """Hollow nodes of one size."""

    count: Required[int]
    cpu: str | float
    memory: str | int
    pods: int
    resources: Mapping[str, str | int]
    labels: Mapping[str, str]
    taints: Sequence[str]
    zone: str


class CloneOptions(TypedDict, total=False):
    """A clone inherits its original's data, but runs only the loops and nodes that these options name."""

    early_suspicion: bool
    loops: bool | Sequence[Literal["controllers", "scheduler", "registry"]]
    nodes: int
    node_groups: Sequence[NodeGroup]
    stages: StrPath
    apply: Sequence[StrPath]


class ClusterOptions(CloneOptions, total=False):
    """The options of a new cluster."""

    masters: Literal[1, 3, 5]
    addresses: Literal["per-master"]
    kubernetes: str
    from_backup: StrPath
    time: Literal["virtual"]
    seed: int
    starts_at: datetime


class FaultOptions(TypedDict, total=False):
    """These are the flags of `trimast fault`. `lasts` stands for `--for`."""

    target: str
    verb: str
    subresource: str
    object: str
    skip: int
    times: int
    revision: int
    store: bool
    delay: Duration
    lasts: Duration
