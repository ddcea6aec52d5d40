export { adminOf, apiUrlOf, readAdmin } from "./admin.js";
export { isReady, REAL_NODES, releaseOf, type NodeReleases } from "./node-releases.js";
