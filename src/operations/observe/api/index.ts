export { adminOf, apiUrlOf, readAdmin } from "./admin.js";
export { isReady, listNodeReleases, type NodeReleases, REAL_NODES, releaseOf } from "./node-releases.js";
