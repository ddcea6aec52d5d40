export { flockDirectory, isFlocked, LOCK_RETRY_MS, LOCK_TRIES, tryFlock } from "./flock.ts";
export { listDaemons, markCommand, OWN_MARK_PREFIX, signalIfAllowed, signalMarked } from "./marks.ts";
export { usableMemoryBytes } from "./memory.ts";
export { activeResources, processFamilies } from "./process.ts";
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
} from "./process-ref.ts";
export { listWindowsProcesses, selectWindowsTree } from "./windows-tree.ts";
