import {
  equalJson,
  type FieldError,
  invalid,
  invalidWithoutValue,
  type JsonObject,
  type KubeObject,
  notSupported,
  required,
  tooLong,
} from "../../../../kube/meta/index.ts";
import { equalBytes } from "../../../../lib/base/index.ts";
import { type ParsedCertificate, type PemBlock, parseCertificate, parseDerRequest, pemBlocks } from "../../../../lib/pki/codec/index.ts";
import { byteLength } from "../formats/text.ts";
import { conditionErrors } from "../shared/conditions.ts";
import { has, objects, text, whole } from "../shared/read.ts";
import { type Errors, NONE, oneOf } from "../shared/rules.ts";
import { specOf, statusOf } from "../shared/sections.ts";
import { CERTIFICATE_CHAIN_BYTES_MAX, CLOCK_SKEW_MS_MAX, POD_CERTIFICATE_SECONDS_MIN, REFRESH_MARGIN_MS } from "./limits.ts";
import { MALFORMED_STUB, readStub } from "./pod-certificate-request.ts";

const OUTCOMES = ["Issued", "Denied", "Failed"];
const CHAIN_PATH = "status.certificateChain";
const conditionsOf = (request: KubeObject): readonly JsonObject[] => objects(statusOf(request), "conditions");

function outcomeErrors(conditions: readonly JsonObject[]): Errors {
  const first = conditions.findIndex((condition) => OUTCOMES.includes(text(condition, "type")));
  return conditions.flatMap((condition, i) => {
    // Kubernetes writes a dot before the index here.
    const [path, type] = [`status.conditions.[${i}]`, text(condition, "type")];
    if (!OUTCOMES.includes(type)) return [notSupported(`${path}.type`, type, OUTCOMES)];
    return [
      ...(i > first
        ? [invalid(`${path}.type`, type, 'There may be at most one condition with type "Issued", "Denied", or "Failed"')]
        : NONE),
      ...oneOf(`${path}.status`, text(condition, "status"), ["True"]),
    ];
  });
}

const ATOM = /^[\w!#$%&'*+/=?^`{|}~-]+$/;
const isDotAtom = (part: string): boolean => part.split(".").every((atom) => ATOM.test(atom));
/** Accepts an address of RFC 5322, alone or in angle brackets after a name. */
function isEmailAddress(email: string): boolean {
  const address = email.endsWith(">") && email.includes("<") ? email.slice(email.lastIndexOf("<") + 1, -1) : email.trim();
  const at = address.lastIndexOf("@");
  const [local, domain] = [address.slice(0, at), address.slice(at + 1)];
  const isQuoted = local.length > 2 && local.startsWith('"') && local.endsWith('"');
  const isLiteral = domain.startsWith("[") && domain.endsWith("]");
  return at > 0 && (isQuoted || isDotAtom(local)) && (isLiteral || isDotAtom(domain));
}

function nameErrors({ dnsNames, emails }: ParsedCertificate): Errors {
  const errors: FieldError[] = [];
  for (const name of dnsNames) {
    if (name === "") errors.push(invalid(CHAIN_PATH, name, "leaf certificate should not contain empty DNSName"));
    if (name.includes("..")) errors.push(invalid(CHAIN_PATH, name, "leaf certificate's DNSName should not contain '..'"));
    if (name.startsWith(".") || name.endsWith("."))
      errors.push(invalid(CHAIN_PATH, name, "leaf certificate's DNSName should not start or end with '.'"));
  }
  for (const email of emails) {
    if (!isEmailAddress(email)) errors.push(invalid(CHAIN_PATH, email, "leaf certificate should not contain invalid EmailAddress"));
  }
  return errors;
}

function missingTimeErrors(status: JsonObject): Errors {
  const consistent = "must be present and consistent with the issued certificate";
  const details = {
    notBefore: consistent,
    notAfter: consistent,
    beginRefreshAt: "must be present and in the range [notbefore+10min, notafter-10min]",
  };
  return Object.entries(details).flatMap(([name, detail]) => (has(status, name) ? NONE : [required(`status.${name}`, detail)]));
}

function findTimeError(request: KubeObject, { notBeforeMs, notAfterMs }: ParsedCertificate, nowMs: number): FieldError | undefined {
  const status = statusOf(request);
  const readMs = (name: string): number => Date.parse(text(status, name));
  const timeError = (name: string, detail: string): FieldError => invalid(`status.${name}`, text(status, name), detail);
  const lifetimeMs = notAfterMs - notBeforeMs;
  // Go prints a duration in nanoseconds.
  const lifetimeError = (limit: string): FieldError =>
    invalid(CHAIN_PATH, BigInt(lifetimeMs) * 1_000_000n, `leaf certificate lifetime must be ${limit}`);
  const maxSeconds = Number(whole(specOf(request), "maxExpirationSeconds"));
  if (readMs("notBefore") !== notBeforeMs)
    return timeError("notBefore", "must be set to the NotBefore time encoded in the leaf certificate");
  if (Math.abs(notBeforeMs - nowMs) >= CLOCK_SKEW_MS_MAX)
    return timeError("notBefore", "must be set to within 5 minutes of kube-apiserver's current time");
  if (readMs("notAfter") !== notAfterMs) return timeError("notAfter", "must be set to the NotAfter time encoded in the leaf certificate");
  if (lifetimeMs < POD_CERTIFICATE_SECONDS_MIN * 1_000) return lifetimeError(">= 1 hour");
  if (lifetimeMs > maxSeconds * 1_000) return lifetimeError(`<= spec.maxExpirationSeconds (${maxSeconds})`);
  if (readMs("beginRefreshAt") < notBeforeMs + REFRESH_MARGIN_MS)
    return timeError("beginRefreshAt", "must be at least 10 minutes after status.notBefore");
  if (readMs("beginRefreshAt") > notAfterMs - REFRESH_MARGIN_MS)
    return timeError("beginRefreshAt", "must be at least 10 minutes before status.notAfter");
  return undefined;
}

function findIntermediateFault({ type, bytes }: PemBlock): string | undefined {
  // The misspelling is Kubernetes' own.
  if (type !== "CERTIFICATE") return "issued certificate chain must consist entirely of CERTFICATE PEM blocks";
  return parseCertificate(bytes) === undefined ? "intermediate certificate does not parse as valid X.509" : undefined;
}

function issuedErrors(request: KubeObject, nowMs: number): Errors {
  const chain = text(statusOf(request), "certificateChain");
  const chainErrors = (detail: string | undefined): Errors => (detail === undefined ? NONE : [invalid(CHAIN_PATH, chain, detail)]);
  if (byteLength(chain) > CERTIFICATE_CHAIN_BYTES_MAX) return [tooLong(CHAIN_PATH, CERTIFICATE_CHAIN_BYTES_MAX)];
  const [leafBlock, ...intermediates] = pemBlocks(chain);
  if (leafBlock === undefined) return chainErrors("issued certificate chain must contain at least one certificate");
  if (leafBlock.type !== "CERTIFICATE") return chainErrors("issued certificate chain must consist entirely of CERTIFICATE PEM blocks");
  const leaf = parseCertificate(leafBlock.bytes);
  if (leaf === undefined) return chainErrors("leaf certificate does not parse as valid X.509");
  const stub = parseDerRequest(readStub(request));
  if (stub.kind === "wrong") return [...nameErrors(leaf), MALFORMED_STUB];
  if (!equalBytes(stub.publicKey, leaf.publicKey))
    return [...nameErrors(leaf), ...chainErrors("leaf certificate was not issued to the requested public key")];
  const errors = [...nameErrors(leaf), ...missingTimeErrors(statusOf(request))];
  if (errors.length > 0) return errors;
  const timeError = findTimeError(request, leaf, nowMs);
  return timeError === undefined ? chainErrors(intermediates.map(findIntermediateFault).find((fault) => fault !== undefined)) : [timeError];
}

/** A PodCertificateRequest's status is written once, when the signer issues, denies or fails it. */
export function podCertificateStatusErrors(request: KubeObject, old: KubeObject, nowMs: number): Errors {
  const conditions = conditionsOf(request);
  const errors = [...outcomeErrors(conditions), ...conditionErrors(conditions, "status.conditions")];
  if (errors.length > 0) return errors;
  const requireStatus = (expected: JsonObject, detail: string): Errors =>
    equalJson(statusOf(request), expected) ? NONE : [invalidWithoutValue("status", detail)];
  if (conditionsOf(old).length > 0)
    return requireStatus(statusOf(old), "immutable after PodCertificateRequest is issued, denied, or failed");
  if (conditions.length === 0)
    return requireStatus(statusOf(old), 'status is immutable unless transitioning to "Issued", "Denied", or "Failed"');
  if (text(conditions[0], "type") === "Issued") return issuedErrors(request, nowMs);
  return requireStatus(
    { conditions: [...conditions] },
    "non-condition status fields must be empty when denying or failing the PodCertificateRequest",
  );
}
