export type { RestoreDestination } from "./prepare.js";
export { restoreRecording } from "./replay.js";
export { importEtcdDirectory, type RestoredCluster, restoreSnapshot } from "./restore.js";
export { discardVolumes } from "./staged-volumes.js";
