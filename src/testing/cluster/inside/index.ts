// These internals of the in-memory cluster are for `trimast try`. The parent index is the package's public API, and omits them.

export { type StartedCluster, startInWorld } from "../cluster.ts";
export { onFirstHit } from "../faults.ts";
export { followStore } from "../follow-store.ts";
export { resolveSourceSnapshot } from "../from-backup.ts";
export type { ClusterSnapshot } from "../snapshot.ts";
export { SteadyClock } from "../steady-clock.ts";
export { type Keys, realWorld, type World } from "../world.ts";
