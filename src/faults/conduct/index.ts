export { type ClientsView, type ClientView, latestViolations, type MasterReport, mergeFaults, summarizeClients } from "./clients.js";
export { ConductJudge, type Misconduct, RETRIES_MAX, type Rule } from "./conduct.js";
