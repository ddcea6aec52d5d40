export { apiCertificateSource, validateApiDirectory } from "./api-directory.js";
export { checkNewSettings } from "./check-settings.js";
export { fullPlace, prepareUndo, refuseForeignFiles, refuseForeignMember, refuseFullDisk, rememberedCluster } from "./data-directory.js";
export { keepSchedulerConfig, readSchedulerWarnings, writeSchedulerConfigCopy } from "./scheduler-config.js";
export { storedSettingsWarnings } from "./stored-warnings.js";
