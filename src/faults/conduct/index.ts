export { type ClientsView, type ClientView, latestViolations, type MasterReport, mergeFaults, summarizeClients } from "./clients.js";
export { type Misconduct, MisconductDetector, RETRIES_MAX, type Rule } from "./conduct.js";
