export { isMemberInUse, lockStoreFolder, whileLocked } from "./member-lock.js";
export { listMastersInOtherContainers, RunsInOtherContainer, throwIfInOtherContainer } from "./other-container.js";
