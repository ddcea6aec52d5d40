export { bootstrapCluster, MasterStartError } from "./founding.js";
export { isNodeReady, type LaunchEvent, launchService } from "./launch.js";
export {
  alreadySetUpError,
  chooseMachineSetup,
  type MachineSetupOptions,
  runPreflightChecks,
  throwIfPortsInUse,
  throwIfSetupDiffers,
  throwIfUninstalling,
  type UnitCommand,
  withCurrentAddress,
} from "./place.js";
export {
  checkCanRestart,
  type LocalMaster,
  readLastSpec,
  readLocalMaster,
  recordSpec,
  resolveCheckedSettings,
  throwIfSettingsUnusable,
  validateMachineSettingsFile,
  virtualIpSettings,
} from "./settings.js";
export { waitForVoters } from "./settled.js";
export { inTemporaryDirectory } from "./temporary.js";
