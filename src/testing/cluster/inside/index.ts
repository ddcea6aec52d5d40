// These internals of the in-memory cluster are for `trimast try`. The parent index is the package's public API, and omits them.
export { type ClusterSnapshot, type StartedCluster, startInWorld } from "../cluster.js";
export { onFirstHit } from "../faults.js";
export { followStore } from "../follow-store.js";
export { SteadyClock } from "../steady-clock.js";
export { type Keys, realWorld, type World } from "../world.js";
