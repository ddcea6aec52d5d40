export { assertDefined, Bug, check, unreachable, verify } from "./assert.ts";
export { backoffMs, nextBackoffMs } from "./backoff.ts";
export type { Brand, ClusterId, Index, LeaseId, MemberId, Revision, Term } from "./brand.ts";
export { clusterId, hexId, index, leaseId, memberId, NO_LEASE, NO_MEMBER, revision, term } from "./brand.ts";
export {
  borrowBuffer,
  borrowExactly,
  holdFreeBuffers,
  overwriteReleasedBuffers,
  POOLED_BYTES_MIN,
  releaseBuffer,
} from "./buffer-pool.ts";
export { ByteCollector } from "./byte-collector.ts";
export type { Bytes } from "./bytes.ts";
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
} from "./bytes.ts";
export { crc32c, crc32cOfLatin1 } from "./crc32c/index.ts";
export { type Duration, formatDuration, parseDuration, toMilliseconds } from "./duration.ts";
export type { Family, Labels, MetricType } from "./exposition.ts";
export { counter, counters, EXPOSITION_TYPE, familiesText, gauge, sampleLine } from "./exposition.ts";
export { noteGarbage, setYoungCollector } from "./garbage.ts";
export { Heap } from "./heap.ts";
export * from "./json/index.ts";
export { keptBytes, keptRoom } from "./kept.ts";
export { listKey } from "./list-key.ts";
export { maxOf, minOf, pushAll } from "./long-lists.ts";
export { lookupTable } from "./lookup-table.ts";
export { majority } from "./majority.ts";
export { CounterVec, DURATION_SECONDS, doubling, exponential, Histogram, HistogramVec, histograms } from "./measures.ts";
export { nearest } from "./nearest.ts";
export { NumberMap } from "./number-map.ts";
export { omitUndefined } from "./omit-undefined.ts";
export type { Random } from "./random.ts";
export { seededRandom } from "./random.ts";
export { isRecord } from "./record.ts";
export { Slots } from "./slots.ts";
export { withoutStackTraces } from "./stack-traces.ts";
export { runAll, runIfShort, type Steps, WorkMeter } from "./steps.ts";
export { escapeControls, NotText, textOf, toOneLine } from "./text.ts";
export { trimEndOf, trimOf } from "./trim.ts";
export { tlsTrustOptions, trustWholeBundle } from "./trust.ts";
export { parseHostAndPort } from "./url.ts";
export { zoneOffsetMs } from "./zone-offset.ts";
