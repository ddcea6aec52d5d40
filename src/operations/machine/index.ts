export { type OwnMaster, alreadySetUp, machineDirOf, type PlaceFlags, placeOf, refuseOtherPlace, refuseSettings, refuseTakenPorts, refuseUnfitMachine, refuseUninstalled, ownMaster, rememberSpec, atPresentAddress, checkSettings } from "./place.js";
export { finishFounding, launch, printInvitations, isNodeReady } from "./launch.js";
export { printSettled } from "./settled.js";
