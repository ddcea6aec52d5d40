import type { Secret } from "../../../kube/api/index.ts";
import { parseTimeMs } from "../../../kube/meta/index.ts";

export const TOKEN_NAMESPACE = "kube-system";
const TOKEN_TYPE = "bootstrap.kubernetes.io/token";

/** Milliseconds until a token expires; 0: it has; undefined: it never does, or the secret is none. */
export function leftMs({ type, metadata, data }: Secret, nowMs: number): number | undefined {
  if (type !== TOKEN_TYPE || metadata.namespace !== TOKEN_NAMESPACE || metadata.deletionTimestamp !== undefined) return undefined;
  const expiration = Buffer.from(data?.["expiration"] ?? "", "base64").toString("utf8");
  if (expiration === "") return undefined;
  // A time that cannot be read ends the token, as it does in Kubernetes.
  return Math.max(0, (parseTimeMs(expiration) ?? 0) - nowMs);
}
