import { asBuffer, type Bytes } from "../../../lib/base/index.ts";

// Finds the UID and the labels in the first bytes of a stored JSON object, so that the watch cache need not parse it.
// The patterns match field by field from the first character, so that a field of the same name elsewhere is never
// mistaken for metadata. JSON in an unexpected form does not match, and the caller then decodes the object instead.

const PLAIN_STRING = String.raw`"[^"\\]*"`;
const ESCAPED_STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
/** Matches a field whose value is a string, a number, a boolean or null. */
const SCALAR_FIELD = String.raw`${PLAIN_STRING}:(?:${ESCAPED_STRING}|[\w.-]+)`;
const UP_TO_METADATA = String.raw`\{(?:"(?:kind|apiVersion)":${PLAIN_STRING},)*"metadata":\{`;
const METADATA_OPENING = '"metadata":{';
const METADATA = new RegExp(UP_TO_METADATA, "y");
const UID = new RegExp(`${UP_TO_METADATA}(?:${SCALAR_FIELD},)*?"uid":${PLAIN_STRING}`, "y");
const LABELS = new RegExp(String.raw`${UP_TO_METADATA}(?:${SCALAR_FIELD},)*"labels":(\{(?:${PLAIN_STRING}:${PLAIN_STRING},?)*\})`, "y");
/** This is enough for the names, the UID and typical labels. */
const HEAD_BYTES_MAX = 2_048;

/** Decodes the first bytes as Latin-1, so that string offsets equal byte offsets. */
export const decodeFirstBytes = (value: Bytes): string => asBuffer(value).toString("latin1", 0, HEAD_BYTES_MAX);

function findMatchEnd(pattern: RegExp, json: string): number | undefined {
  pattern.lastIndex = 0;
  return pattern.test(json) ? pattern.lastIndex : undefined;
}
/** Returns the offset of the `metadata` field, if only kind and apiVersion precede it. */
export function metadataStart(json: string): number | undefined {
  const end = findMatchEnd(METADATA, json);
  return end && end - METADATA_OPENING.length;
}
/** Returns the offset just after the `metadata.uid` field. */
export const uidEnd = (json: string): number | undefined => findMatchEnd(UID, json);
/** Returns the JSON of `metadata.labels`, which has no escaped quotes. Returns undefined unless it is in the expected position. */
export function extractLabelsJson(json: string): string | undefined {
  LABELS.lastIndex = 0;
  return LABELS.exec(json)?.[1];
}
