import { encodeJson } from "../../../lib/base/json/index.ts";
import type { Value } from "../../server/history/index.ts";

const CHARS_MAX = 60;
/** A value in a line of text. */
export function shortValue(value: Value | undefined): string {
  if (value === undefined) return "nothing";
  const text = typeof value === "string" ? value : encodeJson(value);
  return text.length > CHARS_MAX ? `${text.slice(0, CHARS_MAX)}…` : text === "" ? '""' : text;
}
