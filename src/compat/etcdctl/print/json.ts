// Writes JSON as Go's encoding/json does for etcd's messages: bytes in base64, enums as numbers and 64-bit integers without quotes.
import { asBuffer, isRecord } from "../../../lib/base/index.ts";
import { JSON_MESSAGES } from "../../../lib/wire/gen/json.ts";
import { CommandFailure, EXIT } from "../failure.ts";
import { encodeText } from "../syntax/byte-string.ts";
import type { Output } from "./output.ts";

const isIterable = (value: unknown): value is Iterable<unknown> => typeof value === "object" && value !== null && Symbol.iterator in value;
const isEmpty = (value: unknown): boolean => !value || (isIterable(value) && "length" in value && value.length === 0);

/** The codecs read a counter beyond 2^53 as an infinity. A rounded number must never be printed. */
export function formatNumber(value: number | bigint): string {
  if (typeof value === "number" && !Number.isFinite(value)) throw new CommandFailure(EXIT.error, "the store sent a counter beyond 2^53");
  return String(value);
}

/** Returns a message with the field names of its .proto file, and without empty fields. Its lists are converted while they are written. */
export function toGoMessage(type: string, message: unknown): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  if (!isRecord(message)) return fields;
  for (const [protoName, name, kind] of JSON_MESSAGES[type] ?? []) {
    const value = message[name];
    if (isEmpty(value)) continue;
    const inner = kind.startsWith("message:") ? kind.slice("message:".length) : undefined;
    if (inner === undefined) fields[protoName] = value;
    else fields[protoName] = isIterable(value) ? toGoMessages(inner, value) : toGoMessage(inner, value);
  }
  // Go keeps the members of a oneof in a field of their own.
  return type === "ResponseOp" ? { Response: fields } : fields;
}

export function* toGoMessages(type: string, messages: Iterable<unknown>): Iterable<unknown> {
  for (const message of messages) yield toGoMessage(type, message);
}

const ESCAPED_FOR_HTML = /[<>&\u2028\u2029]/g;
const toUnicodeEscape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

export function writeJson(out: Output, value: unknown): void {
  let pending = "";
  const add = (item: unknown): void => {
    if (typeof item === "string") pending += encodeText(JSON.stringify(item).replace(ESCAPED_FOR_HTML, toUnicodeEscape));
    else if (typeof item === "number") pending += formatNumber(item);
    else if (item instanceof Uint8Array) pending += `"${asBuffer(item).toString("base64")}"`;
    else if (isIterable(item)) addList(item);
    else if (isRecord(item)) addObject(item);
    else pending += String(item);
  };
  const addList = (items: Iterable<unknown>): void => {
    let separator = "";
    pending += "[";
    for (const item of items) {
      out.text(pending);
      pending = separator;
      separator = ",";
      add(item);
    }
    pending += "]";
  };
  const addObject = (fields: Readonly<Record<string, unknown>>): void => {
    let separator = "";
    pending += "{";
    for (const name in fields) {
      pending += `${separator}"${name}":`;
      separator = ",";
      add(fields[name]);
    }
    pending += "}";
  };
  add(value);
  out.line(pending);
}
