export { abandonedDirectories, makeDirectory, removeDirectory, showInUse } from "./directory.js";
export { CLUSTER_FOLDER, type CleanupEvent, type CleanupRequest, type Guarded } from "./messages.js";
export { CleanupProcess } from "./keeper.js";
