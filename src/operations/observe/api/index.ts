export { findAdminClientOptions, getApiUrl, readAdminClientOptions } from "./admin.js";
export { getNodeVersion, isReady, listNodeVersions, type NodeVersions, REAL_NODES_SELECTOR } from "./node-releases.js";
export { withApiState } from "./probe.js";
export { followSecrets } from "./secrets.js";
