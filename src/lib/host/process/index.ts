export { activeResources, processFamilies } from "./process.js";
export {
  descendantsOf,
  formatRef,
  identify,
  isAlive,
  isRunnable,
  type ProcessRef,
  type ProcessState,
  parseRef,
  refOf,
  reviveRef,
  rssBytesOf,
  signal,
  signalGroup,
  signalPid,
  startedWith,
  stateOf,
} from "./process-ref.js";
