import { timingSafeEqual } from "node:crypto";

import { parseTimeMs } from "../../../kube/meta/index.ts";
import { userOf } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import { forApiServerAudience, type TokenSource } from "./sources.ts";

const TOKEN = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const NAMESPACE = "kube-system";
const TYPE = "bootstrap.kubernetes.io/token";
const GROUP = "system:bootstrappers";
const EXTRA_GROUP = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

const isEqual = (a: string, b: string): boolean => a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b));

function isOver(expiration: string | undefined, nowMs: number): boolean {
  if (!expiration) return false;
  // A time that cannot be read ends the token, as it does in Kubernetes.
  return (parseTimeMs(expiration) ?? 0) <= nowMs;
}

/** Groups of a token, or undefined when one of them is not for machines that join. */
function groupsOf(extra: string | undefined): readonly string[] | undefined {
  const more = (extra ?? "").split(",").filter((group) => group !== "");
  return more.every((group) => EXTRA_GROUP.test(group)) ? [...new Set([GROUP, ...more])].sort() : undefined;
}

/** Tokens with which machines join: a secret in kube-system each. They may ask for a certificate, and that is a kubelet's credential. */
export const bootstrapTokens = (reader: ObjectReader, nowMs: () => number): TokenSource =>
  forApiServerAudience(async (token) => {
    const [, id, secret] = TOKEN.exec(token) ?? [];
    if (id === undefined || secret === undefined) return undefined;
    const kept = await reader.get("", "secrets", NAMESPACE, `bootstrap-token-${id}`);
    if (kept === undefined || kept.metadata.deletionTimestamp !== undefined || kept["type"] !== TYPE) return undefined;
    const data = (kept["data"] ?? {}) as Readonly<Record<string, string>>;
    const text = (key: string): string | undefined =>
      data[key] === undefined ? undefined : Buffer.from(data[key], "base64").toString("utf8");
    const isRight = text("token-id") === id && isEqual(text("token-secret") ?? "", secret);
    if (!isRight || isOver(text("expiration"), nowMs()) || text("usage-bootstrap-authentication") !== "true") return undefined;
    const groups = groupsOf(text("auth-extra-groups"));
    return groups && { kind: "user", user: userOf(`system:bootstrap:${id}`, groups) };
  });
