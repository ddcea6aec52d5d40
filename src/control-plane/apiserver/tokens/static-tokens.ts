import { createHash } from "node:crypto";
import { userOf } from "../chain/index.ts";
import { forApiServerAudience, type TokenSource } from "./sources.ts";

/** A line of kube-apiserver's --token-auth-file. */
export interface StaticToken {
  readonly token: string;
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
}

/** Tokens are looked up by digest, so that the time of a lookup reveals nothing about them. */
const hashToken = (token: string): string => createHash("sha256").update(token).digest("base64");

/** Authenticates the bearer tokens of --token-auth-file. If a token is listed twice, the last line counts, as in Kubernetes. */
export function staticTokens(lines: readonly StaticToken[]): TokenSource {
  const usersByDigest = new Map(lines.map(({ token, name, uid, groups }) => [hashToken(token), userOf(name, groups, { uid })]));
  // A static token names no audience, so it is valid only for the API server's own audiences.
  return forApiServerAudience(async (token) => {
    const user = usersByDigest.get(hashToken(token));
    return user && { kind: "user", user };
  });
}
