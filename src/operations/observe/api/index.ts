export { findAdminClientOptions, getApiUrl, readAdminClientOptions } from "./admin.ts";
export { getNodeVersion, isReady, type NodeVersions, observeNodes, REAL_NODES_SELECTOR } from "./node-releases.ts";
export { withApiState } from "./probe.ts";
export { followSecrets } from "./secrets.ts";
