export { apiCertificateSource, validateApiDirectory } from "./api-directory.js";
export { validateNewlyReferencedFiles, validateReferencedFiles } from "./check-settings.js";
export {
  fullPlace,
  prepareUndo,
  readStoredCluster,
  throwIfDiskFull,
  throwIfForeignData,
  throwIfUnrelatedFiles,
} from "./data-directory.js";
export { throwIfCannotStartAgain } from "./next-start.js";
export { readSchedulerWarnings, syncSchedulerConfigCopy, writeSchedulerConfigCopy } from "./scheduler-config.js";
export { openStoreWarnings, storedSettingsWarnings } from "./stored-warnings.js";
