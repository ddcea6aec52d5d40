export { runCleanupProcess, sendToParent } from "./cleanup-main.ts";
export { CleanupProcess } from "./cleanup-process.ts";
export { CommandNotStarted, exitCodeOf, exitCodeOfSignal, type RunningCommand, spawnCommand, startCommand } from "./command.ts";
export { writeStoreCertificates } from "./store-certificates.ts";
