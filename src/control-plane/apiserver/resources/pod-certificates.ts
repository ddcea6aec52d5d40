import { type FieldError, invalidWithoutValue, type KubeObject } from "../../../kube/meta/index.ts";
import { parseDerRequest } from "../../../lib/pki/codec/index.ts";
import { signatureFault } from "../../../lib/pki/index.ts";
import { podCertificateStatusErrors, readStub, rulesOf, STUB_PATH } from "../validation/index.ts";
import { part, status, withStatus } from "./strategies.ts";

const rules = rulesOf("certificates.k8s.io", "PodCertificateRequest");

/** The signature of the stub request proves that the node has the private key. */
function validateRequest(request: KubeObject): readonly FieldError[] {
  const errors = rules?.create(request) ?? [];
  if (errors.some(({ path }) => path === STUB_PATH)) return errors;
  const stub = parseDerRequest(readStub(request));
  const isForged = stub.kind === "request" && signatureFault(stub) !== undefined;
  return isForged ? [...errors, invalidWithoutValue(STUB_PATH, "invalid signature")] : errors;
}

export const podCertificateRequest = withStatus({ generationOf: "none", conditionalUpdate: true, validate: validateRequest });
export const podCertificateStatus = part("status", {
  ...status({ keepsMeta: true }).strategy,
  validateUpdate: (request, old, { nowMs }) => podCertificateStatusErrors(request, old, nowMs),
});
