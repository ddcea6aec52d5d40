import { encodeJson } from "../../../lib/base/json/index.ts";
import { isReadableText } from "../../server/feed/index.ts";
import type { ShownDifference, Value } from "../../server/history/index.ts";

const CHARS_MAX = 60;
/** This much of the shared beginning of two long values stays in front of their first difference. */
const CONTEXT_CHARS = 15;

const toText = (value: Value | undefined): string =>
  value === undefined ? "nothing" : typeof value === "string" && value !== "" && isReadableText(value) ? value : encodeJson(value);

/** Puts both sides of a difference on one line. Long ones begin near the first character that differs. */
export function summarizeSides({ before, after }: ShownDifference): string {
  const looksEqual = typeof before !== typeof after && toText(before) === toText(after);
  const [old = "", now = ""] = [before, after].map((value) => (looksEqual && value !== undefined ? encodeJson(value) : toText(value)));
  let shared = 0;
  while (shared < old.length && old[shared] === now[shared]) shared++;
  const from = shared > CHARS_MAX - CONTEXT_CHARS ? shared - CONTEXT_CHARS : 0;
  const cut = (text: string): string =>
    `${from > 0 ? "…" : ""}${text.slice(from, from + CHARS_MAX)}${text.length > from + CHARS_MAX ? "…" : ""}`;
  return `${cut(old)} → ${cut(now)}`;
}
