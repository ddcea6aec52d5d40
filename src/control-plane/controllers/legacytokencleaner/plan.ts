import type { Pod, Secret, ServiceAccount } from "../../../kube/api/index.ts";
import { parseTimeMs } from "../../../kube/meta/index.ts";
import { accountOf, isMeant } from "../serviceaccounttoken/plan.ts";

export const LAST_USED = "kubernetes.io/legacy-token-last-used";
export const INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";
const DAY_MS = 86_400_000;
const DATE = /^\d{4}-\d\d-\d\d$/;

/** "2026-12-31", in UTC: dates compare as their texts do. */
export const dateText = (ms: number): string => new Date(ms).toISOString().slice(0, "2026-12-31".length);
const isDate = (text: string): boolean => DATE.test(text) && parseTimeMs(`${text}T00:00:00Z`) !== undefined;

interface Facts {
  readonly nowMs: number;
  /** How long a token must be unused, and then how long invalid. */
  readonly unusedMs: number;
  readonly accounts: (namespace: string) => readonly ServiceAccount[];
  readonly pods: (namespace: string) => readonly Pod[];
}
export type TokenStep = { readonly kind: "invalidate" | "delete"; readonly secret: Secret };

/** When unused tokens can be told from others: the whole period is recorded. Undefined: no date. */
export function recordedSinceMs(since: string | undefined): number | undefined {
  // Uses on the first day may have come before the record began.
  return since !== undefined && isDate(since) ? Date.parse(since) + DAY_MS : undefined;
}

/** What happens to tokens that controllers of older releases made for accounts, and that are not used: first invalid, later deleted. */
export function plan(secrets: readonly Secret[], facts: Facts): readonly TokenStep[] {
  const mounted = new Map<string, ReadonlySet<string>>();
  const isMounted = ({ metadata: { name, namespace = "" } }: Secret): boolean => {
    const names = mounted.get(namespace) ?? new Set(facts.pods(namespace).flatMap((pod) => secretsIn(pod.spec)));
    mounted.set(namespace, names);
    return names.has(name);
  };
  const oldest = dateText(facts.nowMs - facts.unusedMs);
  return secrets.flatMap((secret): readonly TokenStep[] => {
    if (!isUnused(secret, facts) || !isListed(secret, facts) || isMounted(secret)) return [];
    const invalidSince = secret.metadata.labels?.[INVALID_SINCE] ?? "";
    if (!isDate(invalidSince)) return [{ kind: "invalidate", secret }];
    return invalidSince >= oldest ? [] : [{ kind: "delete", secret }];
  });
}

function isUnused(secret: Secret, { nowMs, unusedMs }: Facts): boolean {
  const { creationTimestamp = "", deletionTimestamp, labels } = secret.metadata;
  if (accountOf(secret) === undefined || deletionTimestamp !== undefined) return false;
  if (!(Date.parse(creationTimestamp) < nowMs - unusedMs)) return false;
  const lastUsed = labels?.[LAST_USED];
  // Without the label it was not used since the record began. A date that cannot be read says nothing.
  return lastUsed === undefined || (isDate(lastUsed) && lastUsed < dateText(nowMs - unusedMs));
}
/** An account lists the secrets that were made for it; those that people made are theirs to delete. */
function isListed(secret: Secret, { accounts }: Facts): boolean {
  const wanted = accountOf(secret);
  const account = wanted && accounts(secret.metadata.namespace ?? "").find((each) => isMeant(each, wanted));
  return account?.secrets?.some(({ name }) => name === secret.metadata.name) === true;
}

/** Fields that refer to a secret by an object with its name. */
const REFERENCE = /^(?:secret|secretRef|secretKeyRef|nodePublishSecretRef|imagePullSecrets)$/;
/** Names of all secrets that a pod's specification refers to, wherever that is. */
export function secretsIn(value: unknown, field = ""): readonly string[] {
  if (typeof value === "string") return field === "secretName" ? [value] : [];
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((each) => secretsIn(each, field));
  const named = (value as { readonly name?: unknown }).name;
  return [
    ...(REFERENCE.test(field) && typeof named === "string" ? [named] : []),
    ...Object.entries(value).flatMap(([inner, each]) => secretsIn(each, inner)),
  ];
}
