export { apiCertificateSource, validateApiDirectory } from "./api-directory.ts";
export { validateNewlyReferencedFiles, validateReferencedFiles } from "./check-settings.ts";
export {
  fullPlace,
  prepareUndo,
  readStoredCluster,
  throwIfDiskFull,
  throwIfForeignData,
  throwIfUnrelatedFiles,
} from "./data-directory.ts";
export { throwIfCannotStartAgain } from "./next-start.ts";
export { readSchedulerWarnings, syncSchedulerConfigCopy, writeSchedulerConfigCopy } from "./scheduler-config.ts";
export { openStoreWarnings, storedSettingsWarnings } from "./stored-warnings.ts";
