export { hasDeferredParts, openDeferredParts } from "./deferred-range.js";
export * as mvccLimits from "./limits.js";
export { StoreContradiction } from "./load.js";
export { beginLoad, createMvcc } from "./mvcc.js";
export { RangeOvertaken } from "./range-records.js";
export { encodeRecord, hasKeyPrefix, isTombstone, keyValuesIn, StoredKeyValue } from "./record.js";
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
} from "./space-keys.js";
export type * from "./types.js";
export { validateDelete, validatePut, validateRange, validateRangeStream, validateTxn } from "./validate.js";
