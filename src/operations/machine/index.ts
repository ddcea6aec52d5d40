export { bootstrapCluster, MasterStartError } from "./founding.ts";
export { isNodeReady, type LaunchEvent, launchService } from "./launch.ts";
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
} from "./place.ts";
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
} from "./settings.ts";
export { waitForVoters } from "./settled.ts";
export { inTemporaryDirectory } from "./temporary.ts";
