export { type ClientsView, type ClientView, latestViolations, type MasterReport, mergeFaults, summarizeClients } from "./clients.js";
export { type Misconduct, MisuseDetector, RETRIES_MAX, type Rule } from "./conduct.js";
