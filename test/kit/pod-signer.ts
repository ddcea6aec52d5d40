import { type PodCertificateRequest, RESOURCES } from "../../src/kube/api/index.ts";
import type { RestClient } from "../../src/kube/client/index.ts";
import { secondsText } from "../../src/kube/meta/index.ts";
import { writePem } from "../../src/lib/pki/codec/index.ts";
import { type Issued, readRequest, signRequest } from "../../src/lib/pki/index.ts";

export const HOUR_MS = 3_600_000;

export const outcomeStatus = (type: string, nowMs: number) => ({
  conditions: [{ type, status: "True", reason: "Policy", message: "by the test", lastTransitionTime: secondsText(nowMs) }],
});

/** Returns the status with which a signer issues a certificate for an hour, to be renewed after half of it. */
export function issuedStatus(ca: Issued, { spec }: Pick<PodCertificateRequest, "spec">, nowMs: number) {
  const stub = readRequest(writePem("CERTIFICATE REQUEST", Buffer.from(spec.stubPKCS10Request ?? "", "base64")));
  if (stub === undefined) throw new Error("the stub request cannot be read");
  const fromMs = Date.parse(secondsText(nowMs));
  return {
    ...outcomeStatus("Issued", nowMs),
    certificateChain: signRequest(ca, stub, { usages: ["client auth"], from: new Date(fromMs), to: new Date(fromMs + HOUR_MS) }),
    notBefore: secondsText(fromMs),
    beginRefreshAt: secondsText(fromMs + HOUR_MS / 2),
    notAfter: secondsText(fromMs + HOUR_MS),
  };
}

export const answerRequest = (client: RestClient, { metadata }: PodCertificateRequest, status: object): Promise<PodCertificateRequest> =>
  client
    .resource<PodCertificateRequest>(RESOURCES.podCertificateRequests, metadata.namespace)
    .patch(metadata.name, "merge", { status }, { subresource: "status" });
