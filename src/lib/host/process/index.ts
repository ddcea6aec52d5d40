export { usableMemoryBytes } from "./memory.js";
export { activeResources, processFamilies } from "./process.js";
export {
  descendantsOf,
  formatRef,
  getProcessRef,
  identify,
  isAlive,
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
} from "./process-ref.js";
