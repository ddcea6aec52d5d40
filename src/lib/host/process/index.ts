export { FLOCK_RETRY_MS, FLOCK_TRIES, type FlockResult, flock, flockDirectory, isFlocked } from "./flock.js";
export { usableMemoryBytes } from "./memory.js";
export { activeResources, processFamilies } from "./process.js";
export {
  descendantsOf,
  formatRef,
  getProcessRef,
  identify,
  isAlive,
  isBackgroundJob,
  isRunnable,
  type ProcessRef,
  type ProcessState,
  parseRef,
  reviveRef,
  rssBytesOf,
  signal,
  signalGroup,
  signalPid,
  startedWith,
  stateOf,
  withPrefetchedStates,
} from "./process-ref.js";
export { listWindowsProcesses, selectWindowsTree } from "./windows-tree.js";
