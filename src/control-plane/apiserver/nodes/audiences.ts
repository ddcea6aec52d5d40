import type { PersistentVolume, PersistentVolumeClaim, Pod, Volume } from "../../../kube/api/index.ts";
import { volumeInPod, volumeOfDriver } from "../../../kube/csi/translation/index.ts";
import type { AdmissionRequest } from "../admission/index.ts";
import type { RestrictionParts } from "./node-permission.ts";
import { claimOf } from "./references.ts";

async function driverOf(pod: Pod, volume: Volume, { reader }: RestrictionParts): Promise<string | undefined> {
  if (volume.csi !== undefined) return volume.csi.driver;
  const name = claimOf(pod, volume);
  const { namespace = "" } = pod.metadata;
  if (name === undefined) return volumeInPod(volume, namespace)?.csi?.driver;
  const claim = await reader.get("", "persistentvolumeclaims", namespace, name);
  const volumeName = (claim as unknown as PersistentVolumeClaim | undefined)?.spec.volumeName ?? "";
  const persistent = volumeName === "" ? undefined : await reader.get("", "persistentvolumes", "", volumeName);
  return persistent && volumeOfDriver(persistent as unknown as PersistentVolume).spec.csi?.driver;
}

/** A pod's volume, or the CSI driver behind it, asks for tokens of this audience. */
async function isNamedBy(pod: Pod, audience: string, parts: RestrictionParts): Promise<boolean> {
  for (const volume of pod.spec.volumes ?? []) {
    const sources = volume.projected?.sources ?? [];
    if (sources.some((s) => s.serviceAccountToken !== undefined && (s.serviceAccountToken.audience ?? "") === audience)) return true;
    const driver = await driverOf(pod, volume, parts);
    const stored = driver === undefined ? undefined : await parts.reader.get("storage.k8s.io", "csidrivers", "", driver);
    const { tokenRequests = [] } = (stored?.["spec"] ?? {}) as { readonly tokenRequests?: readonly { readonly audience: string }[] };
    if (tokenRequests.some((request) => request.audience === audience)) return true;
  }
  return false;
}

/** Why a node may not have a token for these audiences; undefined when it may. */
export async function audienceFault(
  audiences: readonly string[],
  pod: Pod,
  { user, namespace, name, work }: AdmissionRequest,
  parts: RestrictionParts,
): Promise<string | undefined> {
  const [audience = "", ...others] = audiences;
  if (others.length > 0) return "node may only request 0 or 1 audiences";
  if (await isNamedBy(pod, audience, parts)) return undefined;
  const verb = "request-serviceaccounts-token-audience";
  if (await parts.isAuthorized({ user, verb, group: "", resource: audience, namespace, name, work })) return undefined;
  return `${user.name} is not authorized to request tokens for audience ${JSON.stringify(audience)}`;
}
