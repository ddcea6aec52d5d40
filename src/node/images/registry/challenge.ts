import { CHALLENGE_CHARS_MAX } from "./limits.ts";

// This module parses the `WWW-Authenticate` header with which an image registry responds to an unauthenticated request.

export interface BearerChallenge {
  readonly kind: "bearer";
  /** The URL of the token service. */
  readonly realm: string;
  readonly service: string;
  /** Scopes, separated by spaces. */
  readonly scope: string;
  /** Why the request's token was rejected, such as `insufficient_scope`. */
  readonly error: string | undefined;
}
/** The authentication that a `WWW-Authenticate` header demands. */
export type Challenge = { readonly kind: "basic" } | BearerChallenge;

/** Matches a scheme, or a parameter with its quoted or plain value. Commas separate both, so only the equals sign tells them apart. */
const SCHEME_OR_PARAMETER = /[\s,]*([^\s,="]+)(?:=(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*)))?/gy;

/** Node.js joins several headers with commas. As in containerd, Bearer is preferred: a token may be available without a login. */
export function parseChallenge(header: string | undefined): Challenge | undefined {
  const schemes = parseSchemes((header ?? "").slice(0, CHALLENGE_CHARS_MAX));
  const bearer = schemes.get("bearer");
  if (bearer === undefined) return schemes.has("basic") ? { kind: "basic" } : undefined;
  const realm = bearer.get("realm");
  if (realm === undefined) return undefined;
  return { kind: "bearer", realm, service: bearer.get("service") ?? "", scope: bearer.get("scope") ?? "", error: bearer.get("error") };
}

/** Returns the parameters of the first challenge of each scheme. */
function parseSchemes(header: string): ReadonlyMap<string, ReadonlyMap<string, string>> {
  const schemes = new Map<string, Map<string, string>>();
  let parameters = new Map<string, string>();
  for (const [, word = "", quoted, plain] of header.matchAll(SCHEME_OR_PARAMETER)) {
    const name = word.toLowerCase();
    const value = quoted?.replace(/\\(.)/g, "$1") ?? plain;
    if (value !== undefined) parameters.set(name, value);
    else {
      parameters = new Map();
      if (!schemes.has(name)) schemes.set(name, parameters);
    }
  }
  return schemes;
}
