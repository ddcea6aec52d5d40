import { type ConfigMap, type Node, RESOURCES } from "../../kube/api/index.ts";
import { isNotFound, type RestClient } from "../../kube/client/index.ts";
import {
  CA_BUNDLE_CONFIG_MAP,
  isHollowNode,
  ROTATION_ANNOTATION,
  ROTATION_PROBLEM_ANNOTATION,
  type RotationRequest,
} from "../../kube/meta/index.ts";
import type { PendingTarget, Rotation } from "../../master/rotation/index.ts";

// `trimast rotate` replaces the cluster's CA or token signing key in several phases, and this module takes the nodes through them. It
// publishes the current phase in an annotation on the ConfigMap with the CA bundle, which all nodes watch. Each node confirms the
// phase in an annotation on its Node. A simulated node, which runs no containers, is called a hollow node, as in Kubemark.

const configMapClient = (client: RestClient) => client.resource<ConfigMap>(RESOURCES.configMaps, CA_BUNDLE_CONFIG_MAP.namespace);

export interface NodeRotationStatus {
  readonly pending: readonly PendingTarget[];
  readonly count: number;
  /** True if any of the nodes is real rather than simulated. */
  readonly hasRealNodes: boolean;
}
interface NodeRotationOptions {
  readonly rotation: Rotation;
  readonly nodeScope: "real" | "all";
  readonly skipped: readonly string[];
  /** The CA bundle as PEM. It is used to create the ConfigMap if no controller has done so. */
  readonly ca: string;
}

/** Publishes the phase, and returns the nodes that have not confirmed it yet. */
export async function requestNodeRotation(
  client: RestClient,
  { rotation, nodeScope, skipped, ca }: NodeRotationOptions,
): Promise<NodeRotationStatus> {
  const { id, phase, next: newKeyHashes } = rotation;
  // `authority` identifies the new CA by the hash of its key. There is no new CA if only the token signing key is rotated.
  const request: RotationRequest = {
    step: `${id}/${phase}`,
    phase,
    ...(newKeyHashes.ca === undefined ? {} : { authority: newKeyHashes.ca }),
  };
  await publishRequest(client, request, ca);

  const { items } = await client.resource<Node>(RESOURCES.nodes).listAll();
  const nodes = items.filter((node) => (nodeScope === "all" || !isHollowNode(node)) && !skipped.includes(node.metadata.name));
  const pending = nodes
    .filter(({ metadata }) => metadata.annotations?.[ROTATION_ANNOTATION] !== request.step)
    .map(({ metadata }) => ({ name: metadata.name, problem: metadata.annotations?.[ROTATION_PROBLEM_ANNOTATION] }));
  return { pending, count: nodes.length, hasRealNodes: nodes.some((node) => !isHollowNode(node)) };
}

async function publishRequest(client: RestClient, request: RotationRequest, ca: string): Promise<void> {
  const annotations = { [ROTATION_ANNOTATION]: JSON.stringify(request) };
  const configMaps = configMapClient(client);
  const existing = await configMaps.get(CA_BUNDLE_CONFIG_MAP.name).catch(ignoreNotFound);
  if (existing === undefined) await configMaps.create({ metadata: { ...CA_BUNDLE_CONFIG_MAP, annotations }, data: { "ca.crt": ca } });
  else if (existing.metadata.annotations?.[ROTATION_ANNOTATION] !== annotations[ROTATION_ANNOTATION])
    await configMaps.patch(CA_BUNDLE_CONFIG_MAP.name, "merge", { metadata: { annotations } });
}

export async function clearNodeRotationRequest(client: RestClient): Promise<void> {
  await configMapClient(client)
    .patch(CA_BUNDLE_CONFIG_MAP.name, "merge", { metadata: { annotations: { [ROTATION_ANNOTATION]: null } } })
    .catch(ignoreNotFound);
}

export function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
  return undefined;
}
