export { apiUrlOf, findAdminAccess, readAdminAccess } from "./admin.js";
export { isReady, listNodeReleases, type NodeReleases, nodeRelease, REAL_NODES_SELECTOR } from "./node-releases.js";
