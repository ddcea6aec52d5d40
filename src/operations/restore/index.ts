export { createCopy } from "./copy.ts";
export type { RestoreDestination } from "./prepare.ts";
export { restoreRecording } from "./replay.ts";
export { importEtcdDirectory, type RestoredCluster, restoreSnapshot } from "./restore.ts";
export { discardVolumes } from "./staged-volumes.ts";
