export { runCleanupProcess, sendToParent } from "./cleanup-main.js";
export { CleanupProcess } from "./cleanup-process.js";
export { CommandNotStarted, exitCodeOf, exitCodeOfSignal, type RunningCommand, spawnCommand, startCommand } from "./command.js";
export { writeStoreCertificates } from "./store-certificates.js";
