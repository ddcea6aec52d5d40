export { type AdmissionFile, parseAdmission } from "./config.ts";
export { admissionSettings } from "./settings.ts";
