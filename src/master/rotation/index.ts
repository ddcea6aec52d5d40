export { KeyFollower } from "./follower.js";
export * as ROTATION_LIMITS from "./limits.js";
export { type Decision, decide, KINDS, type Kind, type Pending, PHASES, type Phase, type Progress, STEPS } from "./phases.js";
export { KEYS_PREFIX, KeyRecord, type NewKeys, peekRotation, type Recorded, type Rotation } from "./record.js";
export { seal } from "./sealed.js";
