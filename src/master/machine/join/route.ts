import { type MasterSettings, readClusterFile, readMachineFile } from "../../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import { sharedKeys } from "../../../cluster/pki/index.ts";
import type { Links } from "../../../cluster/processes/index.ts";
import { type Node, RESOURCES } from "../../../kube/api/index.ts";
import type { RestClient } from "../../../kube/client/index.ts";
import { badRequest, failure } from "../../../kube/meta/index.ts";
import { hexId, omitUndefined, utf8Text } from "../../../lib/base/index.ts";
import type { Log } from "../../../lib/host/index.ts";
import { type EtcdApi, EtcdError } from "../../../store/etcd/api/index.ts";
import { httpsUrl } from "../address.ts";
import { deriveMasterSettings, readSettingsText } from "../settings.ts";
import { addJoiningMember, JoinRejectedError } from "./add-member.ts";
import { consumeToken, NEW_TOKEN_ADVICE, verifyMasterToken } from "./master-token.ts";
import { ignoreNotFound, isNameBound } from "./node-names.ts";
import {
  type JoinRequest,
  type MasterJoinRequest,
  type MasterJoinResponse,
  parseJoinRequest,
  type WorkerJoinResponse,
} from "./protocol.ts";
import type { TokenSecret } from "./token.ts";

// This is the server side of `trimast join`, which runs on an existing master (control-plane process). The joining machine authenticates
// with a Kubernetes bootstrap token, and asks for one of two roles:
// - A worker only needs a name that is not in use. It receives the node settings.
// - A master also needs a single-use master token. It is added to the store as a learner, and receives the cluster's settings and keys.

export interface JoinDependencies {
  readonly dataDir: string;
  readonly etcd: Pick<EtcdApi, "memberList" | "memberAdd" | "memberRemove" | "status">;
  /** A client with administrator permissions. */
  readonly client: RestClient;
  /** The state of this master's peer connections. */
  readonly links: Pick<Links, "isDown">;
  readonly log: Log;
}

/** The user name of a bootstrap token is this prefix, followed by the token's ID. */
const BOOTSTRAP_USER = "system:bootstrap:";

/** Handles a request to JOIN_PATH that the API has authenticated and authorized. Throws StatusError. */
export async function handleJoin(deps: JoinDependencies, user: string, body: Uint8Array): Promise<MasterJoinResponse | WorkerJoinResponse> {
  const request = parseJoinRequest(parseJson(body));
  if (request === undefined) throw badRequest("the request to join is malformed");
  if (!user.startsWith(BOOTSTRAP_USER)) throw failure("Forbidden", `joining requires a token: ${NEW_TOKEN_ADVICE}`);
  if (request.role === "worker") return admitWorker(deps, request);

  const tokenId = user.slice(BOOTSTRAP_USER.length);
  const secret = await verifyMasterToken(deps, tokenId, request);
  const settings = readMachineFile(deps.dataDir)?.settings ?? settingsFromClusterFile(deps.dataDir);
  const membership = await admitMaster(deps, { request, secret, peerUrl: httpsUrl(request.address, settings.ports.peer) });

  // The new master receives the configuration in three forms:
  // - `settings` are those with which the cluster was created.
  // - `settingsFile` is the text of settings.yaml, in which the operator can override them.
  // - `specInForce` is what this master is running with. It lacks any edits to settings.yaml since the master started.
  const settingsFile = readSettingsText(deps.dataDir);
  const specInForce = readClusterFile(deps.dataDir)?.spec;
  return { ...membership, settings, ...omitUndefined({ settingsFile, specInForce }), keys: sharedKeys(deps.dataDir) };
}

function parseJson(body: Uint8Array): unknown {
  try {
    return JSON.parse(utf8Text(body));
  } catch {
    return undefined;
  }
}

/** Derives the settings from cluster.json, for a cluster that was not set up with `trimast init`. */
function settingsFromClusterFile(dataDir: string): MasterSettings {
  const spec = readClusterFile(dataDir)?.spec;
  const settingsOrReason = spec === undefined ? "its cluster.json is missing" : deriveMasterSettings(spec);
  if (typeof settingsOrReason === "string") throw failure("Conflict", `this cluster does not accept more masters: ${settingsOrReason}`);
  return settingsOrReason;
}

async function admitWorker(deps: JoinDependencies, request: JoinRequest): Promise<WorkerJoinResponse> {
  const { name } = request;
  const { members } = await deps.etcd.memberList({}, { linearizable: false });
  if (members.some((m) => m.name === name))
    throw failure("Conflict", `${name} is a master: choose another --name, or run trimast remove ${name} first`);
  await throwIfNodeIsRunning(deps, request);
  const { seccompDefault, podLogsDir, containerLogsDir } = readClusterFile(deps.dataDir)?.spec ?? {};
  return omitUndefined({ seccompDefault, podLogsDir, containerLogsDir });
}

/** Rejects a name that a running node already uses. This is common, because cloned machines share a host name. */
async function throwIfNodeIsRunning(deps: JoinDependencies, { name, address }: JoinRequest): Promise<void> {
  const node = await deps.client.resource<Node>(RESOURCES.nodes).get(name).catch(ignoreNotFound);
  if (node === undefined) return;
  const isReady = node.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") === true;
  const nodeAddresses = node.status?.addresses?.filter(({ type }) => type === "InternalIP").map((nodeAddress) => nodeAddress.address) ?? [];
  const isSameMachine = nodeAddresses.includes(address);
  if (!isReady || isSameMachine) return;
  if (await isStaleAfterRecovery(deps, node)) return;
  throw failure("Conflict", `a node named ${name} is running at ${nodeAddresses.join()}: choose another --name`);
}

/**
 * Returns true if the Node is Ready only because `trimast recover` has restored its old status. A recovery raises the store's revision
 * by at least RESTORE_REVISION_BUMP. If the node's Lease is at least that many revisions old, the node has sent no heartbeat since the recovery.
 */
async function isStaleAfterRecovery({ client, etcd }: JoinDependencies, node: Node): Promise<boolean> {
  const lease = await client.resource(RESOURCES.leases, "kube-node-lease").get(node.metadata.name).catch(ignoreNotFound);
  const { header } = await etcd.status({});
  const lastHeartbeatRevision = Number((lease ?? node).metadata.resourceVersion);
  return header.revision - lastHeartbeatRevision >= CLUSTER_LIMITS.RESTORE_REVISION_BUMP;
}

async function throwIfNameIsWorker(deps: JoinDependencies, request: MasterJoinRequest): Promise<void> {
  const { name } = request;
  // A name is bound to a worker's key when the worker joins, even if its Node object does not exist.
  if (await isNameBound(deps.client, name))
    throw failure("Conflict", `${name} is a worker: choose another --name, or run trimast remove ${name} first`);
  await throwIfNodeIsRunning(deps, request);
}

interface MasterAdmission {
  readonly request: MasterJoinRequest;
  readonly secret: TokenSecret;
  readonly peerUrl: string;
}
type AdmissionResult = Pick<MasterJoinResponse, "isMember" | "hasReplaced" | "memberId" | "clusterId" | "masters">;

async function admitMaster(deps: JoinDependencies, { request, secret, peerUrl }: MasterAdmission): Promise<AdmissionResult> {
  const { etcd, links, log } = deps;
  let isTokenConsumed = false;
  // `addJoiningMember` calls this before each attempt to change the membership. A name is new if no existing member is kept or replaced.
  const approve = async (isNewName: boolean): Promise<void> => {
    if (isNewName) await throwIfNameIsWorker(deps, request);
    if (!isTokenConsumed) await consumeToken(deps.client, secret, request);
    isTokenConsumed = true;
  };
  const addition = addJoiningMember({ ...request, peerUrls: [peerUrl] }, { etcd, approve, isDisconnected: (name) => links.isDown(name) });
  const { id, clusterId, members, replacedMember } = await addition.catch(rethrowAsConflict);

  // A machine that has a member's data sends that member's ID. If the cluster still lists it, nothing was added.
  const wasAlreadyMember = hexId(id) === request.memberId;
  const hasReplaced = replacedMember !== undefined;
  if (!wasAlreadyMember)
    log.info("a master joins as a learner", { name: request.name, url: peerUrl, id: hexId(id), replaces: hasReplaced });
  const masters = members.map(({ name, peerUrls, clientUrls }) => ({ name, peerUrls, clientUrls }));
  return { isMember: wasAlreadyMember, hasReplaced, masters, memberId: hexId(id), clusterId: hexId(clusterId) };
}

function rethrowAsConflict(error: unknown): never {
  if (error instanceof JoinRejectedError) throw failure("Conflict", error.message);
  if (!(error instanceof EtcdError)) throw error;
  const why = error.code === "unhealthy" ? "a voting master is down: start it, or run trimast remove NAME first" : error.message;
  throw failure("Conflict", `the cluster cannot add a master now: ${why}`);
}
