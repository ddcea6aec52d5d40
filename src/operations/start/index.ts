export { apiCertificateSource, validateApiDirectory } from "./api-directory.js";
export { checkNewSettings } from "./check-settings.js";
export {
  fullPlace,
  prepareUndo,
  readStoredCluster,
  refuseForeignMember,
  throwIfDiskFull,
  throwIfUnrelatedFiles,
} from "./data-directory.js";
export { readSchedulerWarnings, syncSchedulerConfigCopy, writeSchedulerConfigCopy } from "./scheduler-config.js";
export { storedSettingsWarnings } from "./stored-warnings.js";
