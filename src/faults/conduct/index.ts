export { BackoffJudge, RETRIES_MAX } from "./backoff.ts";
export { type ClientsView, type ClientView, type MasterReport, mergeFaults, summarizeClients, summarizeMisconduct } from "./clients.ts";
export { MisconductDetector } from "./conduct.ts";
export { FencingJudge } from "./fencing.ts";
export type { Misconduct, MisconductRule } from "./misconduct.ts";
export { judgeResumption, type ResumptionKind } from "./resume-point.ts";
