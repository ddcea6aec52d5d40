import { controlPost, isHealthy } from "../../cluster/control/index.js";
import { DRAIN_MS_MAX, HAND_OVER_MS_MAX } from "../../cluster/limits/index.js";
import { type ClusterView, type MemberView, pause } from "../../cluster/members/index.js";
import { majority, omitUndefined } from "../../lib/base/index.js";
import { retryStoreRequest } from "../../master/machine/index.js";
import { type CallContext, EtcdError, type Member } from "../../store/etcd/api/index.js";
import { RemoteAdmin, RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { OperationError } from "../base/index.js";
import { clusterClientOptions, type TlsFlags } from "../store-tls/index.js";

// Each master (control-plane process) runs one member of the etcd-compatible store. These steps of `trimast remove` and `resize`
// take that member out of the Raft cluster without losing the quorum.

const isRespondingVoter = ({ status }: MemberView): boolean => status !== undefined && status.role !== "learner";

export function throwIfQuorumWouldBeLost({ members, quorum }: ClusterView, leaving: MemberView): void {
  if (!isRespondingVoter(leaving)) return;
  const healthy = members.filter((m) => m !== leaving && isHealthy(m.status));
  const voterCount = quorum.members;
  if (voterCount === 1) {
    // The only voter may leave if a healthy learner can be promoted in its place.
    if (healthy.length > 0) return;
    throw new OperationError("machineNeeded", `${leaving.name} is the only master that could keep the cluster running`, {
      fix: "to delete the whole cluster, run: trimast uninstall",
    });
  }

  const keepsQuorum = healthy.filter(isRespondingVoter).length >= majority(voterCount - 1);
  if (keepsQuorum) return;
  const down = members.filter((m) => m.state !== "removed" && !isHealthy(m.status)).map((m) => m.name);
  throw new OperationError(
    "machineNeeded",
    `without ${leaving.name} there would be no quorum, because these masters are unhealthy: ${down.join(", ")}`,
    {
      fix: `first start the unhealthy masters, or remove them: trimast remove ${down[0] ?? "NAME"}`,
    },
  );
}

/** These are needed if the store has authentication, or client certificates that the data directory lacks. */
export interface StoreAccess {
  readonly tls: TlsFlags;
  readonly user: RemoteOptions["user"];
}
const DEFAULT_ACCESS: StoreAccess = { tls: {}, user: undefined };

export interface StoreClients {
  connectTo(members: readonly MemberView[]): RemoteEtcd;
  connectToAdmin(member: MemberView): RemoteAdmin;
}

/** Runs `work` with functions that open store clients, and closes all of them afterwards. */
export async function withStoreClients<T>(
  dataDir: string,
  { file }: ClusterView,
  work: (clients: StoreClients) => Promise<T>,
  access = DEFAULT_ACCESS,
): Promise<T> {
  const opened: { close(): void }[] = [];
  const open = <Client extends { close(): void }>(kind: new (options: RemoteOptions) => Client, members: readonly MemberView[]): Client => {
    const endpoints = members.map((m) => m.clientUrl || m.peerUrl);
    const client = new kind({ ...clusterClientOptions({ dataDir, file }, endpoints, access.tls), ...omitUndefined({ user: access.user }) });
    opened.push(client);
    return client;
  };
  const connectTo = (members: readonly MemberView[]): RemoteEtcd => {
    // Prefer voters, because a learner rejects membership changes. If only a learner is left, it is about to be
    // promoted.
    const servingVoters = members.filter((m) => isRespondingVoter(m) && !m.status?.hasLeft);
    return open(RemoteEtcd, servingVoters.length > 0 ? servingVoters : members);
  };
  return work({ connectTo, connectToAdmin: (member) => open(RemoteAdmin, [member]) }).finally(() => {
    for (const client of opened) client.close();
  });
}

/**
 * Removes the store member, after its master has moved its clients to the others. If it is the only voter, a learner is promoted first.
 * A removed leader transfers its leadership itself.
 */
export async function removeMember({ members, quorum }: ClusterView, leaving: MemberView, clients: StoreClients): Promise<void> {
  const remaining = members.filter((m) => m !== leaving);
  const isOnlyVoter = quorum.members === 1 && isRespondingVoter(leaving);
  const learnerToPromote = isOnlyVoter ? remaining.find((m) => isHealthy(m.status)) : undefined;
  // The promotion is sent to the leaving member, because no other voter exists yet.
  if (learnerToPromote !== undefined) await promoteMember(clients.connectTo([leaving]), learnerToPromote);
  await moveClientsAway(leaving, clients);

  const remainingClient = clients.connectTo(remaining);
  await retryStoreRequest(async (context) => {
    const leavingEntry = await findInMemberList(context, remainingClient, leaving);
    if (leavingEntry !== undefined) await remainingClient.memberRemove(context, leavingEntry.id);
  });
}

/** Makes a learner a voter as soon as it has caught up, unless it has promoted itself by then. */
export function promoteMember(client: RemoteEtcd, learner: MemberView): Promise<void> {
  return retryStoreRequest(async (context) => {
    const entry = await findInMemberList(context, client, learner);
    if (entry?.isLearner) await client.memberPromote(context, entry.id);
  }).catch((error: unknown) => {
    if (!(error instanceof EtcdError && error.code === "notLearner")) throw error;
  });
}

/** A master's departure ends within `HAND_OVER_MS_MAX`, and the rest is for a busy machine. */
const LEAVE_MS_MAX = 2 * HAND_OVER_MS_MAX;

/**
 * Asks a running master to finish its calls, because it can complete none after its removal. A master that cannot do that is removed
 * nevertheless: it may have just crashed.
 */
async function moveClientsAway(leaving: MemberView, clients: StoreClients): Promise<void> {
  if (leaving.status === undefined) return;
  if (leaving.process !== undefined) {
    await controlPost(leaving.process.socket, "/leave", {}, { timeoutMs: LEAVE_MS_MAX }).catch(() => {});
    return;
  }
  const admin = clients.connectToAdmin(leaving);
  const hasBegun = await admin.leave({ deadlineMonotonicMs: performance.now() + LEAVE_MS_MAX }).then(
    () => true,
    () => false,
  );
  admin.close();
  // A master on another machine cannot report the end of its departure, because its client port is closed by then.
  if (hasBegun) await pause(DRAIN_MS_MAX);
}

async function findInMemberList(context: CallContext, client: RemoteEtcd, { name, peerUrl }: MemberView): Promise<Member | undefined> {
  const { members } = await client.memberList(context, { linearizable: true });
  return members.find((m) => m.name === name || m.peerUrls.includes(peerUrl));
}
