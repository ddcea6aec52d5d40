import type { Bytes } from "../../base/index.ts";

/** A JSON Web Token (RFC 7519), whose signature is not verified yet. */
export interface ReadJwt {
  readonly header: JwtPart;
  /** The text that the signature covers. */
  readonly signed: string;
  readonly signature: Bytes;
  /** Undefined if they are no JSON object. Verify the signature first. */
  claims(): JwtPart | undefined;
}
export type JwtPart = Readonly<Record<string, unknown>>;

/** The part of a token that is signed. */
export const jwtText = (header: object, claims: object): string => `${encode(header)}.${encode(claims)}`;
export const signedJwt = (text: string, signature: Bytes): string => `${text}.${base64url(signature)}`;

/**
 * Undefined if the text is no token. With `spelling: "canonical"`, each signature has exactly one text: the decoder ignores invalid
 * characters and the unused bits of the last one, so one token would otherwise have many spellings.
 */
export function readJwt(token: string, { spelling }: { readonly spelling: "canonical" | "any" }): ReadJwt | undefined {
  const parts = token.split(".");
  if (parts.length !== 3) return undefined;
  const [head, body, end] = parts as [string, string, string];
  const header = decode(head);
  const signature = Buffer.from(end, "base64url");
  if (header === undefined || (spelling === "canonical" && base64url(signature) !== end)) return undefined;
  return { header, signed: `${head}.${body}`, signature, claims: () => decode(body) };
}

const base64url = (bytes: Bytes): string => Buffer.from(bytes).toString("base64url");
const encode = (value: object): string => base64url(Buffer.from(JSON.stringify(value)));
function decode(part: string): JwtPart | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, "base64url").toString("utf8"));
    return typeof value === "object" && value !== null ? (value as JwtPart) : undefined;
  } catch {
    return undefined;
  }
}
