export { type ClientsView, type ClientView, type MasterReport, mergeFaults, viewOfClients } from "./clients.js";
export { ConductJudge, type Misconduct, RETRIES_MAX, type Rule } from "./conduct.js";
