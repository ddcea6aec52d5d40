export { COST, createPasswords } from "./auth/passwords.js";
export { openLoopbackPort } from "./client-ports/loopback.js";
export { openClientPorts, toServerOptions } from "./client-ports/ports.js";
export type { WatchedMember } from "./control.js";
export { type HandleHttp, type HttpResponse, notFound } from "./http.js";
export { failureOf, runMaster, startFailureOf } from "./main.js";
export { type MasterOptions, memberConfig, openMember, type RunningMaster, startMaster } from "./master.js";
export { Metrics } from "./metrics.js";
export { loadTlsConfig } from "./security.js";
export { checkSettingFiles } from "./settings-check.js";
export { clusterIdOf, listBootstrapMembers, memberIdOf, restoredClusterId, successorClusterId } from "./start/ids.js";

// The public types reach this module, and must not reach the following.

/** @internal */
export { runInspectedMaster } from "./main.js";
