export { type ClientsView, type ClientView, latestCases, type MasterReport, mergeFaults, viewOfClients } from "./clients.js";
export { ConductJudge, type Misconduct, RETRIES_MAX, type Rule } from "./conduct.js";
