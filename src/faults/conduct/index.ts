export { BackoffJudge, RETRIES_MAX } from "./backoff.js";
export { type ClientsView, type ClientView, type MasterReport, mergeFaults, summarizeClients, summarizeMisconduct } from "./clients.js";
export { MisconductDetector } from "./conduct.js";
export { FencingJudge } from "./fencing.js";
export type { Misconduct, MisconductRule } from "./misconduct.js";
export { judgeResumption, type ResumptionKind } from "./resume-point.js";
