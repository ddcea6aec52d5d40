export { assertDefined, Bug, check, unreachable, verify } from "./assert.js";
export { backoffMs, nextBackoffMs } from "./backoff.js";
export type { Brand, ClusterId, Index, LeaseId, MemberId, Revision, Term } from "./brand.js";
export { clusterId, hexId, index, leaseId, memberId, NO_LEASE, NO_MEMBER, revision, term } from "./brand.js";
export {
  borrowBuffer,
  borrowExactly,
  holdFreeBuffers,
  overwriteReleasedBuffers,
  POOLED_BYTES_MIN,
  releaseBuffer,
} from "./buffer-pool.js";
export { ByteCollector } from "./byte-collector.js";
export type { Bytes } from "./bytes.js";
export {
  asBuffer,
  asciiText,
  compareBytes,
  concatBytes,
  copyBytes,
  equalBytes,
  fromLatin1,
  latin1,
  NO_BYTES,
  utf8,
  utf8Text,
} from "./bytes.js";
export { crc32c, crc32cOfLatin1 } from "./crc32c.js";
export { formatDuration, parseDuration } from "./duration.js";
export type { Family, Labels, MetricType } from "./exposition.js";
export { counter, counters, EXPOSITION_TYPE, familiesText, gauge, sampleLine } from "./exposition.js";
export { noteGarbage, setYoungCollector } from "./garbage.js";
export { Heap } from "./heap.js";
export * from "./json/index.js";
export { keptBytes, keptRoom } from "./kept.js";
export { listKey } from "./list-key.js";
export { maxOf, minOf, pushAll } from "./long-lists.js";
export { lookupTable } from "./lookup-table.js";
export { majority } from "./majority.js";
export { CounterVec, DURATION_SECONDS, doubling, exponential, Histogram, HistogramVec, histograms } from "./measures.js";
export { nearest } from "./nearest.js";
export { NumberMap } from "./number-map.js";
export { omitUndefined } from "./omit-undefined.js";
export type { Random } from "./random.js";
export { seededRandom } from "./random.js";
export { isRecord } from "./record.js";
export { Slots } from "./slots.js";
export { runAll, runIfShort, type Steps, WorkMeter } from "./steps.js";
export { escapeControls, NotText, textOf, toOneLine } from "./text.js";
export { trimEndOf, trimOf } from "./trim.js";
export { tlsTrustOptions, trustWholeBundle } from "./trust.js";
export { parseHostAndPort } from "./url.js";
