export { type ClientsView, type ClientView, type MasterReport, mergeFaults, summarizeClients, summarizeMisconduct } from "./clients.js";
export { MisconductDetector, RETRIES_MAX } from "./conduct.js";
export type { Misconduct, MisconductRule } from "./misconduct.js";
