export { KeyRotationAgent } from "./agent.js";
export * as ROTATION_LIMITS from "./limits.js";
export {
  decideNextAction,
  KEYS_BY_ROTATION_KIND,
  type NextAction,
  type PendingTarget,
  PHASES,
  type Phase,
  type RotationKind,
  type RotationProgress,
  TASKS_BY_PHASE,
} from "./phases.js";
export { KEYS_PREFIX, type NewKeys, peekRotation, type Rotation, type RotationState, RotationStore } from "./record.js";
export { seal } from "./sealed.js";
