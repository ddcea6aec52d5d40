import {
  encodeJson,
  equalJson,
  invalid,
  invalidWithoutValue,
  type JsonObject,
  type KubeObject,
  required,
  tooLong,
} from "../../../../kube/meta/index.ts";
import { type Bytes, fromLatin1 } from "../../../../lib/base/index.ts";
import { parseDerRequest, readKeyParameters } from "../../../../lib/pki/codec/index.ts";
import { bytesText } from "../formats/base64.ts";
import { byteLength } from "../formats/text.ts";
import { ANNOTATION_BYTES_MAX } from "../limits.ts";
import { field, optionalWhole, text, textEntries } from "../shared/read.ts";
import { type Errors, IMMUTABLE, NONE, qualified, subdomain } from "../shared/rules.ts";
import { specOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";
import {
  KUBERNETES_POD_CERTIFICATE_SECONDS_MAX,
  POD_CERTIFICATE_SECONDS_MAX,
  POD_CERTIFICATE_SECONDS_MIN,
  STUB_REQUEST_BYTES_MAX,
  UID_BYTES_MAX,
} from "./limits.ts";
import { signerNameErrors } from "./signer-name.ts";

export const STUB_PATH = "spec.stubPKCS10Request";
export const MALFORMED_STUB = invalidWithoutValue(STUB_PATH, "must be a valid PKCS#10 CSR");
export const readStub = (request: KubeObject): Bytes => fromLatin1(bytesText(text(specOf(request), "stubPKCS10Request")));

export function maxLifetimeSeconds(signerName: string): number {
  const [domain = ""] = signerName.split("/");
  const isKubernetes = domain === "kubernetes.io" || domain.endsWith(".kubernetes.io");
  return isKubernetes ? KUBERNETES_POD_CERTIFICATE_SECONDS_MAX : POD_CERTIFICATE_SECONDS_MAX;
}

function prefixedKeyErrors(path: string, key: string): Errors {
  if (key === "") return [required(path)];
  const errors = qualified(path, key);
  return errors.length > 0 || key.includes("/") ? errors : [invalid(path, key, 'must be a domain-prefixed key (such as "acme.io/foo")')];
}
/** Checks the annotations that a pod passes to its signer. */
export function userAnnotationErrors(path: string, annotations: readonly (readonly [string, string])[]): Errors {
  const bytes = annotations.reduce((sum, [key, value]) => sum + byteLength(key) + byteLength(value), 0);
  return [
    ...annotations.flatMap(([key]) => prefixedKeyErrors(path, key.toLowerCase())),
    ...(bytes > ANNOTATION_BYTES_MAX ? [tooLong(path, ANNOTATION_BYTES_MAX)] : NONE),
  ];
}

function referenceErrors(spec: JsonObject, object: string): Errors {
  const [uidPath, uid] = [`spec.${object}UID`, text(spec, `${object}UID`)];
  return [
    ...subdomain(`spec.${object}Name`, text(spec, `${object}Name`)),
    ...(uid === "" ? [invalid(uidPath, uid, "must not be empty")] : NONE),
    ...(byteLength(uid) > UID_BYTES_MAX ? [tooLong(uidPath, UID_BYTES_MAX)] : NONE),
  ];
}

function lifetimeErrors(spec: JsonObject): Errors {
  const [path, seconds] = ["spec.maxExpirationSeconds", optionalWhole(spec, "maxExpirationSeconds")];
  if (seconds === undefined) return [required(path, "must be set")];
  const max = maxLifetimeSeconds(text(spec, "signerName"));
  const isInRange = seconds >= POD_CERTIFICATE_SECONDS_MIN && seconds <= max;
  return isInRange ? NONE : [invalid(path, seconds, `must be in the range [${POD_CERTIFICATE_SECONDS_MIN}, ${max}]`)];
}

/** The strategy verifies the signature, because that needs node:crypto. */
function stubErrors(stub: Bytes): Errors {
  if (stub.length === 0)
    return [invalidWithoutValue("spec", "exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set")];
  if (stub.length > STUB_REQUEST_BYTES_MAX) return [tooLong(STUB_PATH, STUB_REQUEST_BYTES_MAX)];
  const request = parseDerRequest(stub);
  const key = request.kind === "request" ? readKeyParameters(request.publicKey) : undefined;
  switch (key?.kind) {
    case undefined:
      return [MALFORMED_STUB];
    case "unknown":
      return [invalidWithoutValue(STUB_PATH, "unknown public key type; supported types are Ed25519, ECDSA, and RSA")];
    case "ecdsa":
      return key.curve === "P-224"
        ? [invalid(STUB_PATH, `curve ${key.curve}`, "elliptic public keys must use curve P256, P384, or P521")]
        : NONE;
    case "rsa":
      return key.bits === 3072 || key.bits === 4096
        ? NONE
        : [invalid(STUB_PATH, `${key.bits}-bit modulus`, "RSA keys must have modulus size 3072 or 4096")];
    case "ed25519":
      return NONE;
  }
}

/** The error prints the spec as Kubernetes' internal type has it. */
function changedSpecErrors(spec: JsonObject): Errors {
  const annotations = textEntries(spec, "unverifiedUserAnnotations");
  const internal = {
    SignerName: text(spec, "signerName"),
    PodName: text(spec, "podName"),
    PodUID: text(spec, "podUID"),
    ServiceAccountName: text(spec, "serviceAccountName"),
    ServiceAccountUID: text(spec, "serviceAccountUID"),
    NodeName: text(spec, "nodeName"),
    NodeUID: text(spec, "nodeUID"),
    MaxExpirationSeconds: field(spec, "maxExpirationSeconds") ?? null,
    PKIXPublicKey: null,
    ProofOfPossession: null,
    StubPKCS10Request: field(spec, "stubPKCS10Request") ?? null,
    UnverifiedUserAnnotations: annotations.length === 0 ? null : Object.fromEntries(annotations),
  };
  return [{ ...invalid("spec", null, IMMUTABLE), value: encodeJson(internal) }];
}

/** The rules of the status need the current time, so the strategy calls them (`pod-certificate-status.ts`). */
export const POD_CERTIFICATE_REQUEST: KindRules = {
  create: (request) => {
    const spec = specOf(request);
    return [
      ...signerNameErrors("spec.signerName", text(spec, "signerName")),
      ...userAnnotationErrors("spec.unverifiedUserAnnotations", textEntries(spec, "unverifiedUserAnnotations")),
      ...["pod", "serviceAccount", "node"].flatMap((object) => referenceErrors(spec, object)),
      ...lifetimeErrors(spec),
      ...stubErrors(readStub(request)),
    ];
  },
  update: (request, old) => (equalJson(specOf(request), specOf(old)) ? NONE : changedSpecErrors(specOf(request))),
};
