export { apiCertificateSource, refuseForeignApiDirectory } from "./api-directory.js";
export { checkNewSettings } from "./check-settings.js";
export { fullPlace, prepareUndo, refuseForeignFiles, refuseForeignMember, refuseFullDisk, rememberedCluster } from "./data-directory.js";
export { keepSchedulerConfig, placeSchedulerConfig, readSchedulerWarnings } from "./scheduler-config.js";
export { storedWarnings } from "./stored-warnings.js";
