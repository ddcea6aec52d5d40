export { finishFounding, MasterNotStarted } from "./founding.js";
export { isNodeReady, type LaunchEvent, launch } from "./launch.js";
export {
  alreadySetUpError,
  chooseMachineSetup,
  type MachineSetupOptions,
  refuseChangedSetup,
  refuseTakenPorts,
  refuseUnfitMachine,
  refuseUninstalled,
  type UnitCommand,
  withCurrentAddress,
} from "./place.js";
export {
  checkNextStart,
  checkSettings,
  frontSettings,
  guardSettings,
  lastSpec,
  type OwnMaster,
  readOwnMaster,
  recordSpec,
  refuseUnusableSettings,
} from "./settings.js";
export { waitForVoters } from "./settled.js";
export { inTemporaryDirectory } from "./temporary.js";
