export { createCopy } from "./copy.ts";
export { type InPlaceOptions, prepareInPlace, type RestoredInPlace, writeInPlace } from "./in-place.ts";
export type { RestoreDestination } from "./prepare.ts";
export { restoreRecording } from "./replay.ts";
export { importEtcdDirectory, type RestoredCluster, restoreSnapshot } from "./restore.ts";
export { discardVolumes } from "./staged-volumes.ts";
export { undoInterruptedRestore } from "./target.ts";
