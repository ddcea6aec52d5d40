import { encodeJson } from "../meta/index.ts";

/** Encodes a request's body. JSON would turn NaN, Infinity and an invalid Date into null, which in a patch deletes the field. */
export function encodeBody(body: unknown): string {
  const text = encodeJson(body);
  if (text.includes("null")) refuseAccidentalNulls(body, []);
  return text;
}

function refuseAccidentalNulls(value: unknown, path: string[]): void {
  const number = value instanceof Date ? value.getTime() : value;
  if (typeof number === "number" && !Number.isFinite(number))
    throw new TypeError(`${path.join(".") || "the body"} is ${String(value)}, which JSON cannot represent`);
  if (typeof value !== "object" || value === null || typeof (value as { toJSON?: unknown }).toJSON === "function") return;
  for (const [key, inner] of Object.entries(value)) {
    path.push(key);
    refuseAccidentalNulls(inner, path);
    path.pop();
  }
}
