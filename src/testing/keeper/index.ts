export { CommandNotStarted, startCommand } from "./command.js";
export { runCleanupProcess, sendToParent } from "./keep.js";
export { CleanupProcess } from "./keeper.js";
