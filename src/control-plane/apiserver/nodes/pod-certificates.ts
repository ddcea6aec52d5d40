import type { Pod, PodCertificateRequest } from "../../../kube/api/index.ts";
import { quote, StatusError } from "../../../kube/meta/index.ts";
import type { AdmissionRequest } from "../admission/index.ts";
import type { RestrictionParts } from "./node-permission.ts";
import { readObject } from "./read-object.ts";
import { isMirror } from "./references.ts";

const mountsSigner = ({ spec }: Pod, signerName: string): boolean =>
  (spec.volumes ?? []).some((volume) => volume.projected?.sources?.some((source) => source.podCertificate?.signerName === signerName));

/** A missing object or another UID may be the cache's lag, so the node gets an error that it retries instead of a refusal. */
function rejectForNow(message: string): never {
  throw new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
}
const rejectMissing = (kind: string, name: string, namespace?: string): never =>
  rejectForNow(
    `while retrieving ${kind} ${quote(namespace === undefined ? name : `${namespace}/${name}`)} named in the PodCertificateRequest: ${kind.replace(" ", "")} ${quote(name)} not found`,
  );

/**
 * Returns why a node may not create this PodCertificateRequest, or undefined if it may. Signers rely on the pod, service account and node
 * that a request names, so each must be the stored one.
 */
export async function podCertificateFault(
  nodeName: string,
  { operation, subresource, namespace, object, user, work }: AdmissionRequest,
  { reader, isAuthorized }: RestrictionParts,
): Promise<string | undefined> {
  if (operation !== "CREATE") return `unexpected operation ${operation}`;
  if (subresource !== "") return `unexpected subresource ${subresource}`;
  const { spec } = object as unknown as PodCertificateRequest;
  const podName = quote(`${namespace}/${spec.podName}`);
  const checkUid = (named: string, stored: string, mismatch: string): void => {
    if (named !== stored) rejectForNow(`PodCertificateRequest for pod ${podName} ${mismatch}`);
  };

  if (spec.nodeName !== nodeName)
    return `PodCertificateRequest.Spec.NodeName=${quote(spec.nodeName)}, which is not the requesting node ${quote(nodeName)}`;
  const node = (await readObject(reader, "nodes", { namespace: "", name: nodeName })) ?? rejectMissing("node", nodeName);
  checkUid(
    spec.nodeUID,
    node.metadata.uid,
    `names node UID ${quote(spec.nodeUID)}, inconsistent with the running node (${quote(node.metadata.uid)})`,
  );

  const pod = (await readObject(reader, "pods", { namespace, name: spec.podName })) ?? rejectMissing("pod", spec.podName, namespace);
  checkUid(
    spec.podUID,
    pod.metadata.uid,
    `contains pod UID (${quote(spec.podUID)}) which differs from running pod ${quote(pod.metadata.uid)}`,
  );
  if (pod.spec.nodeName !== nodeName) return `pod ${podName} is not running on node ${quote(nodeName)} named in the PodCertificateRequest`;
  if (isMirror(pod)) return `pod ${podName} is a mirror pod`;

  const { serviceAccountName: name, serviceAccountUID: uid, signerName } = spec;
  const podAccount = pod.spec.serviceAccountName ?? "";
  if (name !== podAccount)
    return `PodCertificateRequest for pod ${podName} contains serviceAccountName (${quote(name)}) that differs from running pod (${quote(podAccount)})`;
  const account = (await readObject(reader, "serviceAccounts", { namespace, name })) ?? rejectMissing("service account", name, namespace);
  checkUid(
    uid,
    account.metadata.uid,
    `names service account UID ${quote(uid)}, which differs from the running service account (${quote(account.metadata.uid)})`,
  );

  if (mountsSigner(pod, signerName)) return undefined;
  // RBAC would read a slash in the resource as the start of a subresource.
  const signer = { group: "certificates.k8s.io", resource: signerName.replaceAll("/", ":") };
  if (await isAuthorized({ ...signer, verb: "request-serviceaccounts-podcertificate-signer", user, namespace, name, work }))
    return undefined;
  return `pod ${podName} does not mount a podCertificate projected volume for signer ${quote(signerName)}`;
}
