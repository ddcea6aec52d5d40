export { hasSegments, readIdentity } from "./identity.js";
export { createWal, openWal, rewriteWal } from "./open.js";
export { salvageWal } from "./salvage.js";
export type {
  CreateWal,
  OpenWal,
  SalvagedWal,
  Wal,
  WalBatch,
  WalContents,
  WalEntry,
  WalHardState,
  WalIdentity,
  WalOptions,
  WalPosition,
  WalRun,
  WalStart,
} from "./types.js";
export { WalCorrupt, WalTooNew } from "./types.js";
