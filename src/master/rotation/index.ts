export { KeyRotationAgent } from "./agent.ts";
export * as ROTATION_LIMITS from "./limits.ts";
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
} from "./phases.ts";
export { KEYS_PREFIX, type NewKeys, peekRotation, type Rotation, type RotationState, RotationStore } from "./record.ts";
export { seal } from "./sealed.ts";
