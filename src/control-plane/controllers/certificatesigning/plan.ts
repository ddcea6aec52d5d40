import type { CertificateSigningRequest } from "../../../kube/api/index.ts";
import { msOf } from "../../../kube/client/index.ts";
import { lookupTable, minOf } from "../../../lib/base/index.ts";
import type { CertificateAsk } from "../framework/types.ts";

type Action =
  | { readonly kind: "sign"; readonly fromMs: number; readonly toMs: number }
  /** The request can never be signed; `message` is for its condition. */
  | { readonly kind: "fail"; readonly message: string };

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Default validity in kube-controller-manager. */
const VALID_MS = 365 * 24 * HOUR_MS;
const VALID_MS_MIN = 10 * MINUTE_MS;
const BACKDATE_MS = 5 * MINUTE_MS;
/** For shorter certificates, only the start is backdated, not the end. */
const SHORT_MS = 8 * HOUR_MS;

const DIGITAL_SIGNATURE = "digital signature";
const KEY_ENCIPHERMENT = "key encipherment";
const CLIENT = "client auth";
const SERVER = "server auth";

/** Returns what is wrong with a request for this signer, with Kubernetes' text. */
type Rule = (asked: CertificateAsk, usages: readonly string[]) => string | undefined;
const SIGNERS: Readonly<Record<string, Rule>> = lookupTable({
  "kubernetes.io/kube-apiserver-client": (_, usages) => clientFault(usages),
  "kubernetes.io/kube-apiserver-client-kubelet": (asked, usages) =>
    groupFault(asked) ??
    (asked.dnsNames.length > 0 ? "DNS subjectAltNames are not allowed" : undefined) ??
    (asked.emails.length > 0 ? "Email subjectAltNames are not allowed" : undefined) ??
    (asked.ips.length > 0 ? "IP subjectAltNames are not allowed" : undefined) ??
    (asked.uris.length > 0 ? "URI subjectAltNames are not allowed" : undefined) ??
    nodeFault(asked) ??
    usagesFault(usages, CLIENT),
  "kubernetes.io/kubelet-serving": (asked, usages) =>
    groupFault(asked) ??
    (asked.dnsNames.length + asked.ips.length === 0 ? "DNS or IP subjectAltName is required" : undefined) ??
    (asked.emails.length > 0 ? "Email subjectAltNames are not allowed" : undefined) ??
    (asked.uris.length > 0 ? "URI subjectAltNames are not allowed" : undefined) ??
    usagesFault(usages, SERVER) ??
    nodeFault(asked),
  "kubernetes.io/legacy-unknown": () => undefined,
});

function clientFault(usages: readonly string[]): string | undefined {
  const other = usages.find((usage) => ![DIGITAL_SIGNATURE, KEY_ENCIPHERMENT, CLIENT].includes(usage));
  if (other !== undefined) return `invalid usage for client certificate: ${other}`;
  return usages.includes(CLIENT) ? undefined : `missing required usage for client certificate: ${CLIENT}`;
}
const groupFault = ({ organizations }: CertificateAsk): string | undefined =>
  organizations.length === 1 && organizations[0] === "system:nodes" ? undefined : "subject organization is not system:nodes";
const nodeFault = ({ commonName }: CertificateAsk): string | undefined =>
  commonName.startsWith("system:node:") ? undefined : "subject common name does not begin with system:node:";
/** Keys that are not RSA have no use for encipherment. */
function usagesFault(usages: readonly string[], purpose: string): string | undefined {
  const wanted = new Set([DIGITAL_SIGNATURE, KEY_ENCIPHERMENT, purpose]);
  const given = new Set([...usages, KEY_ENCIPHERMENT]);
  const fits = given.size === wanted.size && [...wanted].every((usage) => given.has(usage));
  return fits ? undefined : `usages did not match [${[...wanted].sort().join(" ")}]`;
}

const has = (request: CertificateSigningRequest, type: string): boolean =>
  request.status?.conditions?.some((c) => c.type === type && c.status === "True") ?? false;
/** Approved but not signed yet, neither denied nor failed, and for one of our signers. */
export const waits = (request: CertificateSigningRequest): boolean =>
  has(request, "Approved") &&
  !has(request, "Denied") &&
  !has(request, "Failed") &&
  !request.status?.certificate &&
  SIGNERS[request.spec.signerName] !== undefined;

/** What its signer has against it. */
export const whyNotSigned = ({ spec }: CertificateSigningRequest, asked: CertificateAsk): string | undefined =>
  SIGNERS[spec.signerName]?.(asked, spec.usages ?? []);

export function plan(request: CertificateSigningRequest, asked: CertificateAsk, nowMs: number): Action {
  const { spec } = request;
  const message = whyNotSigned(request, asked);
  if (message !== undefined) return { kind: "fail", message };
  const wantedMs = (spec.expirationSeconds ?? Number.POSITIVE_INFINITY) * 1_000;
  const validMs = Math.min(VALID_MS, Math.max(VALID_MS_MIN, wantedMs));
  return { kind: "sign", fromMs: nowMs - BACKDATE_MS, toMs: nowMs + validMs - (validMs < SHORT_MS ? 0 : BACKDATE_MS) };
}

/** Milliseconds until the request can be deleted: a day for pending requests, an hour for decided ones. */
export function leftMs(request: CertificateSigningRequest, nowMs: number): number {
  const { conditions = [], certificate } = request.status ?? {};
  const agesMs = conditions.flatMap(({ type, lastUpdateTime }) => {
    const at = msOf(lastUpdateTime);
    if (at === undefined) return [];
    return [at + (type === "Approved" && !certificate ? 24 * HOUR_MS : HOUR_MS) - nowMs];
  });
  const untouchedMs = (msOf(request.metadata.creationTimestamp) ?? nowMs) + 24 * HOUR_MS - nowMs;
  return Math.max(0, conditions.length === 0 ? untouchedMs : minOf([24 * HOUR_MS, ...agesMs]));
}
