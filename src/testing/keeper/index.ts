export { runCleanupProcess, sendToParent } from "./cleanup-main.js";
export { CleanupProcess } from "./cleanup-process.js";
export { CommandNotStarted, startCommand } from "./command.js";
