import { asBuffer, type Bytes } from "../../../lib/base/index.js";

// The beginning of stored JSON, read member by member from its first character: a name that stands elsewhere is never taken for the metadata's.
// What has another form than expected does not match, and its reader decodes the object instead.

const TEXT = String.raw`"[^"\\]*"`;
const ESCAPED_TEXT = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
/** A member with a text, a number, a boolean or null. */
const SCALAR = String.raw`${TEXT}:(?:${ESCAPED_TEXT}|[\w.-]+)`;
const TO_METADATA = String.raw`\{(?:"(?:kind|apiVersion)":${TEXT},)*"metadata":\{`;
const METADATA_NAME = '"metadata":{';
const METADATA = new RegExp(TO_METADATA, "y");
const UID = new RegExp(`${TO_METADATA}(?:${SCALAR},)*?"uid":${TEXT}`, "y");
const LABELS = new RegExp(String.raw`${TO_METADATA}(?:${SCALAR},)*"labels":(\{(?:${TEXT}:${TEXT},?)*\})`, "y");
/** Names, the uid and the usual labels fit in it. */
const HEAD_BYTES_MAX = 2_048;

/** The first bytes, a character each, so that a place in the text is the same place in the bytes. */
export const headOf = (value: Bytes): string => asBuffer(value).toString("latin1", 0, HEAD_BYTES_MAX);

function endOf(pattern: RegExp, json: string): number | undefined {
  pattern.lastIndex = 0;
  return pattern.test(json) ? pattern.lastIndex : undefined;
}
/** Where the member `metadata` begins, if nothing but kind and apiVersion stands before it. */
export function metadataStart(json: string): number | undefined {
  const end = endOf(METADATA, json);
  return end && end - METADATA_NAME.length;
}
/** The place behind the member `metadata.uid`. */
export const uidEnd = (json: string): number | undefined => endOf(UID, json);
/** The JSON of `metadata.labels`, in which each quotation mark begins or ends a text. undefined: there are none, or they stand elsewhere. */
export function labelsIn(json: string): string | undefined {
  LABELS.lastIndex = 0;
  return LABELS.exec(json)?.[1];
}
