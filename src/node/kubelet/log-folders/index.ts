export { LogFolders, type LoggedRun, logName, type PodNames, removeLogFolders } from "./folders.ts";
export { type LogChoices, OFF } from "./places.ts";
