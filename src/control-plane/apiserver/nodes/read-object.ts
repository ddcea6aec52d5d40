import {
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type PodCertificateRequest,
  RESOURCES,
  type ResourceSlice,
  type ServiceAccount,
  type VolumeAttachment,
} from "../../../kube/api/index.ts";
import type { ObjectReader } from "../resources/index.ts";

interface ObjectTypes {
  readonly persistentVolumes: PersistentVolume;
  readonly persistentVolumeClaims: PersistentVolumeClaim;
  readonly nodes: Node;
  readonly pods: Pod;
  readonly podCertificateRequests: PodCertificateRequest;
  readonly serviceAccounts: ServiceAccount;
  readonly resourceSlices: ResourceSlice;
  readonly volumeAttachments: VolumeAttachment;
}

/** Reads a stored object as its resource's type, so that a misspelt field in an authorization rule does not compile. */
export async function readObject<R extends keyof ObjectTypes>(
  reader: ObjectReader,
  resource: R,
  { namespace, name }: { readonly namespace: string; readonly name: string },
): Promise<ObjectTypes[R] | undefined> {
  const { group, resource: plural } = RESOURCES[resource];
  // Stored objects were validated and defaulted when they were written.
  return (await reader.get(group, plural, namespace, name)) as ObjectTypes[R] | undefined;
}
