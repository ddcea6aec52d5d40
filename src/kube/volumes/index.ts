export {
  BIND_COMPLETED,
  BOUND_BY_CONTROLLER,
  boundVolume,
  classOf,
  hasClass,
  isBound,
  isFor,
  PROVISIONED_BY,
  SELECTED_NODE,
  unboundVolume,
} from "./binding.ts";
export { bestVolume, type Candidates, candidatesFor, hasOtherMode, whyUnfit } from "./match.ts";
