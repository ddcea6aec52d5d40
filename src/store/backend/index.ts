export { withBackendCopy } from "./copy.ts";
export type { LevelBackend } from "./level.ts";
export { listLockFilesIfOpen } from "./lock-files.ts";
export { createMemoryBackend, createMemoryStore, type MemoryBackendOptions, type MemoryStore } from "./memory.ts";
export { loadLevel } from "./native.ts";
export { openLevelBackend } from "./open.ts";
export type {
  Backend,
  BackendOptions,
  BackendSnapshot,
  CheckpointMeta,
  Replacement,
  Space,
  SpaceKey,
} from "./types.ts";
export { BackendDamaged, BackendTooNew } from "./types.ts";
