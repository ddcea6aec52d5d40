"""Clusters in memory for tests. The fixtures are in `trimast.plugin`, which pytest loads by itself."""

from ._cluster import Cluster, Fault, start_cluster
from ._driver import Driver, TrimastError
from ._types import CloneOptions, ClusterOptions, Duration, FaultOptions, NodeGroup

__all__ = [
    "CloneOptions",
    "Cluster",
    "ClusterOptions",
    "Driver",
    "Duration",
    "Fault",
    "FaultOptions",
    "NodeGroup",
    "TrimastError",
    "start_cluster",
]
