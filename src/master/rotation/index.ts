export { KeyFollower } from "./follower.js";
export * as ROTATION_LIMITS from "./limits.js";
export {
  type Decision,
  decideNextAction,
  KEYS_BY_ROTATION_KIND,
  type PendingTarget,
  PHASES,
  type Phase,
  type Progress,
  type RotationKind,
  STEPS,
} from "./phases.js";
export { KEYS_PREFIX, type NewKeys, peekRotation, type Rotation, type RotationState, RotationStore } from "./record.js";
export { seal } from "./sealed.js";
