export { finishFounding, MasterNotStarted } from "./founding.js";
export { isNodeReady, type LaunchEvent, launch } from "./launch.js";
export {
  alreadySetUp,
  atPresentAddress,
  choosePlace,
  type PlaceOptions,
  refuseOtherPlace,
  refuseTakenPorts,
  refuseUnfitMachine,
  refuseUninstalled,
  type UnitCommand,
} from "./place.js";
export {
  checkNextStart,
  checkSettings,
  frontSettings,
  guardSettings,
  lastSpec,
  type OwnMaster,
  ownMaster,
  refuseSettings,
  rememberSpec,
} from "./settings.js";
export { waitForVoters } from "./settled.js";
export { inTemporaryDirectory } from "./temporary.js";
