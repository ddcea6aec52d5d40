export { deleteObject } from "./delete.js";
export { checkPreconditions } from "./deletion.js";
export { keyOf, prefixOf } from "./keys.js";
export { randomSuffix, SYSTEM_IDENTIFIERS } from "./names.js";
export {
  canServeStoredBytes,
  convertedAhead,
  decodeAndConvert,
  fromStored,
  getStorageCodec,
  ordered,
  storedObject,
  toStored,
} from "./objects.js";
export { unknownVersion } from "./other-versions.js";
export { quotaCharger } from "./quota.js";
export { cachedReader } from "./reader.js";
export { groupResource } from "./refusals.js";
export { type NewObject, Registry } from "./registry.js";
export type { Deleted, Reservation, RowHooks, Saved, Target, Writer } from "./types.js";
export type { Admit, Change } from "./write.js";
