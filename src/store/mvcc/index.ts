export { hasDeferredParts, openDeferredParts } from "./deferred-range.ts";
export * as mvccLimits from "./limits.ts";
export { StoreContradiction } from "./load.ts";
export { beginLoad, createMvcc } from "./mvcc.ts";
export { RangeOvertaken } from "./range-records.ts";
export { encodeRecord, hasKeyPrefix, isTombstone, keyValuesIn, StoredKeyValue } from "./record.ts";
export {
  decodeNumber,
  encodeNumbers,
  idBytes,
  idOf,
  LEASE_BUCKET,
  META_ALARM,
  META_COMPACT,
  MVCC_FROM,
  MVCC_TO,
  recordKey,
  recordRevision,
} from "./space-keys.ts";
export type * from "./types.ts";
export { validateDelete, validatePut, validateRange, validateRangeStream, validateTxn } from "./validate.ts";
