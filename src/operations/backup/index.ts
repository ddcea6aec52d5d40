export { type SavedBackup, type SaveOptions, saveBackup } from "./save.ts";
export { throwVolumesError, volumePath } from "./volumes.ts";
