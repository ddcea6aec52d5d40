export { deleteObject } from "./delete.ts";
export { checkPreconditions } from "./deletion.ts";
export { keyOf, prefixOf } from "./keys.ts";
export { randomSuffix, SYSTEM_IDENTIFIERS } from "./names.ts";
export {
  canServeStoredBytes,
  convertedAhead,
  decodeAndConvert,
  fromStored,
  getStorageCodec,
  ordered,
  storedObject,
  toStored,
} from "./objects.ts";
export { unknownVersion } from "./other-versions.ts";
export { quotaCharger } from "./quota.ts";
export { cachedReader } from "./reader.ts";
export { groupResource } from "./refusals.ts";
export { type NewObject, Registry } from "./registry.ts";
export type { Deleted, Reservation, RowHooks, Saved, Target, Writer } from "./types.ts";
export { deleteUndecodable } from "./unsafe-delete.ts";
export type { Admit, Change } from "./write.ts";
