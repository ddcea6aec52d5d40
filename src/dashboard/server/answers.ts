import { encodeJson, utf8 } from "../../lib/base/index.ts";
import type { HttpResponse } from "../../lib/http/types.ts";

/** Browsers may neither guess another type, nor show the page in a frame of another one, nor keep what belongs to a session. */
const ALWAYS: readonly (readonly [string, string])[] = [
  ["x-content-type-options", "nosniff"],
  ["x-frame-options", "DENY"],
  ["referrer-policy", "no-referrer"],
];

export const answer = (code: number, type: string, body: Uint8Array, more: readonly (readonly [string, string])[] = []): HttpResponse => ({
  kind: "bytes",
  code,
  headers: new Map([["content-type", type], ["cache-control", "no-store"], ...ALWAYS, ...more]),
  body: [body],
});
export const jsonAnswer = (code: number, value: object, more: readonly (readonly [string, string])[] = []): HttpResponse =>
  answer(code, "application/json", utf8(encodeJson(value)), more);
export const refusal = (code: number, message: string): HttpResponse => jsonAnswer(code, { code, message });
