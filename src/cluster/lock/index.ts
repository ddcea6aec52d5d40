export { isMemberInUse, lockStoreFolder, whileLocked } from "./member-lock.ts";
export { listMastersInOtherContainers, RunsInOtherContainer, throwIfInOtherContainer } from "./other-container.ts";
