export { restoreInto } from "./target.js";
export { lostSettings, planRestore, type RestoreFlags, type RestorePlan, restoredLines, withSchedulerConfig } from "./plan.js";
export { NO_VOLUMES, type StagedVolumes, stageVolumes, discardVolumes } from "./staged-volumes.js";
