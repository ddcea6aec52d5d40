export { hasSegments, readIdentity } from "./identity.ts";
export { createWal, openWal, rewriteWal } from "./open.ts";
export { salvageWal } from "./salvage.ts";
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
} from "./types.ts";
export { WalCorrupt, WalTooNew } from "./types.ts";
