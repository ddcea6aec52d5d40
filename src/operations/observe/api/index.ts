export { apiUrlOf, findAdminAccess, readAdminAccess } from "./admin.js";
export { isReady, listNodeReleases, type NodeReleases, REAL_NODES, releaseOf } from "./node-releases.js";
