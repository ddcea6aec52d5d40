import {
  equalJson,
  forbiddenField,
  invalidObject,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
} from "../../../../kube/meta/index.ts";
import type { Soon } from "../../../../lib/host/index.ts";
import { hasPlainSubject, parseRequest, requestedNames } from "../../../../lib/pki/codec/index.ts";
import { matchResources } from "../chain.ts";
import { changesOnlyGcFields, refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";

const GROUP = "certificates.k8s.io";
const RESOURCE = "certificatesigningrequests";
/** Whether a user has permission for a signer, by its name or by "DOMAIN/*". */
export type AsksSigners = (request: Pick<AdmissionRequest, "user" | "work">, verb: SignerVerb, signer: string) => Soon<boolean>;
type SignerVerb = "approve" | "attest" | "sign";

const part = (object: KubeObject | undefined, field: string): JsonObject =>
  isObject(object?.[field] as Json) ? (object?.[field] as JsonObject) : {};

const signerOf = (object: KubeObject | undefined): string => String(part(object, "spec")["signerName"] ?? "");

async function isAuthorized(request: AdmissionRequest, mayUse: AsksSigners, verb: SignerVerb, signer: string): Promise<boolean> {
  const [domain = ""] = signer.split("/");
  return (await mayUse(request, verb, signer)) || mayUse(request, verb, `${domain}/*`);
}

async function checkSigner(request: AdmissionRequest, mayUse: AsksSigners, verb: SignerVerb): Promise<void> {
  // Use the stored object: the new one could name a signer for which the user has permission.
  const signer = signerOf(request.old);
  if (await isAuthorized(request, mayUse, verb, signer)) return;
  const why = `user not permitted to ${verb} requests with signerName ${JSON.stringify(signer)}`;
  throw refuse(request, why);
}

/** Approving a request needs two permissions: to write its approval, and to approve for its signer. */
export const certificateApproval = (mayUse: AsksSigners): AdmissionPlugin => ({
  name: "CertificateApproval",
  concerns: matchResources([`${GROUP}/${RESOURCE}`], { operations: ["UPDATE"], subresources: ["approval"] }),
  validate: (request) => checkSigner(request, mayUse, "approve"),
});

/** The same for signing, if the certificate or its conditions changed. */
export const certificateSigning = (mayUse: AsksSigners): AdmissionPlugin => ({
  name: "CertificateSigning",
  concerns: matchResources([`${GROUP}/${RESOURCE}`], { operations: ["UPDATE"], subresources: ["status"] }),
  validate: (request) => {
    const [old, status] = [part(request.old, "status"), part(request.object, "status")];
    const isSame = ["certificate", "conditions"].every((field) => equalJson(old[field] ?? [], status[field] ?? []));
    return isSame ? undefined : checkSigner(request, mayUse, "sign");
  },
});

/** Pods trust a signer's ClusterTrustBundles, so writing one needs the permission to attest for that signer. */
export const clusterTrustBundleAttest = (mayUse: AsksSigners): AdmissionPlugin => ({
  name: "ClusterTrustBundleAttest",
  concerns: matchResources([`${GROUP}/clustertrustbundles`], { operations: ["CREATE", "UPDATE"] }),
  validate: async (request) => {
    const { object, old } = request;
    const signer = signerOf(object);
    if (object === undefined || signer === "" || (old !== undefined && changesOnlyGcFields(object, old))) return;
    if (await isAuthorized(request, mayUse, "attest", signer)) return;
    throw refuse(request, `user not permitted to attest for signerName ${JSON.stringify(signer)}`);
  },
});

/** Changing a PodCertificateRequest's status needs the permission to sign. Kubernetes reports its lack as a validation error. */
export const podCertificateSigning = (mayUse: AsksSigners): AdmissionPlugin => ({
  name: "PodCertificateSigning",
  concerns: matchResources([`${GROUP}/podcertificaterequests`], { operations: ["UPDATE"], subresources: ["status"] }),
  validate: async (request) => {
    const signer = signerOf(request.old);
    if (equalJson(part(request.object, "status"), part(request.old, "status"))) return;
    if (await isAuthorized(request, mayUse, "sign", signer)) return;
    const detail = `User ${JSON.stringify(request.user.name)} is not permitted to "sign" for signer ${JSON.stringify(signer)}`;
    throw invalidObject({ group: GROUP, kind: "PodCertificateRequest" }, request.name, [forbiddenField("spec.signerName", detail)]);
  },
});

const API_CLIENTS = "kubernetes.io/kube-apiserver-client";
/** Refuses administrators' certificates from the signer for API clients. The request is read as the signer reads it. */
export const certificateSubject: AdmissionPlugin = {
  name: "CertificateSubjectRestriction",
  concerns: matchResources([`${GROUP}/${RESOURCE}`], { operations: ["CREATE"] }),
  validate: (request) => {
    const spec = part(request.object, "spec");
    if (spec["signerName"] !== API_CLIENTS) return;
    const fault = subjectFault(String(spec["request"] ?? ""));
    if (fault !== undefined) throw refuse(request, fault);
  },
};
function subjectFault(base64: string): string | undefined {
  const parsed = parseRequest(Buffer.from(base64, "base64").toString("latin1"));
  if (parsed.kind === "wrong") return `failed to parse CSR: ${parsed.why}`;
  // With wider string types or BER, the group could be misread here as a different one.
  if (!hasPlainSubject(parsed))
    return "the subject is not in DER, or has strings of another type than UTF8String, PrintableString, TeletexString and IA5String";
  if (!requestedNames(parsed).organizations.includes("system:masters")) return undefined;
  return `use of ${API_CLIENTS} signer with system:masters group is not allowed`;
}
