export { CommandNotStarted, startCommand } from "./command.js";
export { keepDirectory, tellParent } from "./keep.js";
export { CleanupProcess } from "./keeper.js";
