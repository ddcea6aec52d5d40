export { type SavedBackup, type SaveOptions, saveBackup } from "./save.js";
export { throwVolumesError, volumePath } from "./volumes.js";
