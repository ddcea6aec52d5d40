import { type ClusterFile, DirectoryLocked, detectClusterKind } from "../../cluster/directory/index.ts";
import { advise, type ClusterSpec, type MasterSpec } from "../../cluster/settings/index.ts";
import { hexId, omitUndefined } from "../../lib/base/index.ts";
import { JoinRejectedError } from "../../master/machine/index.ts";
import type { Credentials } from "../../store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import { OperationError } from "../base/index.ts";
import { isQuorumLost, toStoreOperationError } from "../observe/remote/index.ts";
import { clusterClientOptions, type TlsFlags, tlsFor } from "../store-tls/index.ts";

// `trimast rejoin` replaces the store member of a stopped master (control-plane process). It sends that membership change to one of the
// other members. This module connects to them, chooses one, and explains a failed request.

/** The master that is to rejoin its cluster. */
export interface RejoinTarget {
  readonly dataDir: string;
  readonly spec: ClusterSpec;
  readonly master: MasterSpec;
  /** True if all masters run from this directory, as with `trimast up`. This command then starts them itself. */
  readonly isLocalCluster: boolean;
  readonly timeoutMs: number;
}

export interface MemberClient {
  readonly endpoint: string;
  readonly api: RemoteEtcd;
  readonly options: Omit<RemoteOptions, "endpoints">;
}

export interface ConnectionOptions {
  /** The endpoints of other members. They default to the other masters in the spec. */
  readonly endpoints: readonly string[] | undefined;
  readonly tls: TlsFlags;
  readonly user: Credentials | undefined;
}

export function createClients(
  { dataDir, spec, master, isLocalCluster }: RejoinTarget,
  { endpoints: explicitEndpoints, tls, user }: ConnectionOptions,
): readonly MemberClient[] {
  const endpoints = explicitEndpoints ?? spec.masters.flatMap((m) => (m === master ? [] : m.advertiseClientUrls.slice(0, 1)));
  // `tlsFor` takes a cluster file but reads only its spec, so the other fields are placeholders.
  const file: ClusterFile = { formatVersion: 1, spec, origin: "", masters: [] };
  const connection =
    explicitEndpoints === undefined && isLocalCluster
      ? clusterClientOptions({ dataDir, file }, endpoints, tls)
      : omitUndefined({ tls: tlsFor(tls, endpoints, { dataDir, file }), ignoreProxy: explicitEndpoints === undefined });
  const options = { ...connection, ...omitUndefined({ user }) };
  return endpoints.map((endpoint) => ({ endpoint, options, api: new RemoteEtcd({ ...options, endpoints: [endpoint] }) }));
}

/**
 * Chooses the member to send the membership changes to, preferably one with a quorum. Each endpoint is queried
 * separately, to detect whether they belong to different clusters.
 */
export async function chooseHealthyClient(target: RejoinTarget, clients: readonly MemberClient[]): Promise<MemberClient> {
  let failure: unknown;
  // Only a member with a quorum can serve a linearizable read, so try that first.
  for (const linearizable of [true, false]) {
    const context = { deadlineMonotonicMs: performance.now() + target.timeoutMs };
    const outcomes = await Promise.allSettled(
      clients.map(async (client) => ({ client, ...(await client.api.memberList(context, { linearizable })) })),
    );
    const responses = outcomes.flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []));
    throwIfClustersDiffer(responses);
    if (responses[0] !== undefined) return responses[0].client;
    failure = outcomes.find((outcome) => outcome.status === "rejected")?.reason;
  }
  const endpoints = clients.map(({ endpoint }) => endpoint);
  throw await toRejoinError(target, clients, toStoreOperationError(failure, endpoints, target.timeoutMs));
}

type MemberListResponse = Awaited<ReturnType<RemoteEtcd["memberList"]>> & { readonly client: MemberClient };

function throwIfClustersDiffer(responses: readonly MemberListResponse[]): void {
  const clusters = new Set(responses.map(({ header, members }) => [header.clusterId, ...members.map((m) => m.id)].join()));
  if (clusters.size <= 1) return;
  const descriptions = responses.map(
    ({ client, header, members }) => `${client.endpoint}: ${hexId(header.clusterId)} with ${members.length} members`,
  );
  throw new OperationError("clusterMismatch", `the other masters do not all belong to the same cluster (${descriptions.join("; ")})`, {
    fix: "repeat the command with --endpoints and a master of the correct cluster",
  });
}

/** Adds advice to the errors that the operator can act on, and returns any other error unchanged. */
export async function toRejoinError(
  { dataDir, master, timeoutMs }: RejoinTarget,
  clients: readonly MemberClient[],
  error: unknown,
): Promise<unknown> {
  if (error instanceof DirectoryLocked)
    return new OperationError("locked", error.message, { fix: `stop ${master.name}, then repeat the command`, cause: error });
  // This usually means that the cluster has a member with the same name at another address. The message then identifies that member.
  if (error instanceof JoinRejectedError)
    return new OperationError("wrongMasterState", error.message, {
      fix: "if that member is permanently lost: trimast etcdctl member remove ID, then repeat the command",
      cause: error,
    });
  if (!(error instanceof OperationError)) return error;
  const isStoreUnavailable = error.reason === "unavailable" || error.reason === "noEndpoint";
  if (!isStoreUnavailable) return error;

  const endpoints = clients.map(({ endpoint }) => endpoint);
  // Suggest forcing a new cluster only if the loss of quorum is confirmed. After a mere timeout, the other masters may still
  // have a quorum.
  const isLossConfirmed = await isQuorumLost(endpoints, (urls) => ({ ...clients[0]?.options, endpoints: urls }), timeoutMs);
  if (!isLossConfirmed)
    return new OperationError(error.reason, `${error.message}: whether the other masters have a quorum is unknown from here`, {
      fix: "start them, or run trimast status on their machines; then repeat the command",
      cause: error,
    });

  // The advice depends on the command that set up the cluster. Assume `trimast master` if that cannot be detected.
  const forceNewClusterAdvice = advise("majorityLost", detectClusterKind(dataDir, "master"), { dataDir });
  const rejoinAdvice = advise("memberLost", "master", { name: master.name, dataDir });
  return new OperationError("noQuorum", `the other masters have no quorum: ${error.message}`, {
    fix: `start them. If a majority is permanently lost, ${forceNewClusterAdvice} for the master with the newest data, then ${rejoinAdvice}`,
    cause: error,
  });
}
