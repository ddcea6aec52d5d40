export { withBackendCopy } from "./copy.js";
export type { LevelBackend } from "./level.js";
export { listLockFilesIfOpen } from "./lock-files.js";
export { createMemoryBackend, createMemoryStore, type MemoryBackendOptions, type MemoryStore } from "./memory.js";
export { loadLevel } from "./native.js";
export { openLevelBackend } from "./open.js";
export type {
  Backend,
  BackendOptions,
  BackendSnapshot,
  CheckpointMeta,
  Replacement,
  Space,
  SpaceKey,
} from "./types.js";
export { BackendDamaged, BackendTooNew } from "./types.js";
