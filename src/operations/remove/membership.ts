import { controlPost } from "../../cluster/control/index.ts";
import { HAND_OVER_MS_MAX, SHUTDOWN_DELAY_MS_MAX } from "../../cluster/limits/index.ts";
import { type ClusterView, isSameMember, listMemberHealth, type MemberView } from "../../cluster/members/index.ts";
import { decideRemoval, promote, remove, retryStoreRequest } from "../../cluster/membership/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { RemoteAdmin, RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import { OperationError } from "../base/index.ts";
import { clusterClientOptions, type TlsFlags } from "../store-tls/index.ts";

// Each master (control-plane process) runs one member of the etcd-compatible store. These steps of `trimast remove` and `resize`
// take that member out of the Raft cluster without losing the quorum.

export function throwIfQuorumWouldBeLost({ members }: ClusterView, { name, status }: MemberView): void {
  // A master that does not respond has no vote that the others could miss.
  if (status === undefined) return;
  const decision = decideRemoval(listMemberHealth(members), name);
  if (decision.kind === "onlyMaster")
    throw new OperationError("machineNeeded", `${name} is the only master that could keep the cluster running`, {
      fix: "to delete the whole cluster, run: trimast uninstall",
    });
  if (decision.kind !== "losesQuorum") return;
  const { unhealthy } = decision;
  throw new OperationError(
    "machineNeeded",
    `without ${name} there would be no quorum, because these masters are unhealthy: ${unhealthy.join(", ")}`,
    {
      fix: `first start the unhealthy masters, or remove them: trimast remove ${unhealthy[0] ?? "NAME"}`,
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
  { file, members: allMembers }: ClusterView,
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
  const voters = listMemberHealth(allMembers).flatMap(({ name, isLearner }) => (isLearner ? [] : [name]));
  const connectTo = (members: readonly MemberView[]): RemoteEtcd => {
    // Prefer voters, because a learner rejects membership changes. If only a learner is left, it is about to be
    // promoted.
    const servingVoters = members.filter(
      (m) => voters.includes(m.name) && m.status !== undefined && !m.status.hasLeft && !m.status.isWaiting,
    );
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
export async function removeMember({ members }: ClusterView, leaving: MemberView, clients: StoreClients): Promise<void> {
  const remaining = members.filter((m) => m !== leaving);
  const decision = decideRemoval(listMemberHealth(members), leaving.name);
  const successor = remaining.find(({ name }) => decision.kind === "promoteFirst" && name === decision.learner);
  // The promotion is sent to the leaving member, because no other voter exists yet.
  if (successor !== undefined) await promoteMember(clients.connectTo([leaving]), successor);
  await moveClientsAway(leaving, clients);

  const client = clients.connectTo(remaining);
  await retryStoreRequest((context) => remove(client, context, (member) => isSameMember(leaving, member)));
}

/** Makes a learner a voter as soon as it has caught up. */
export const promoteMember = (client: RemoteEtcd, learner: MemberView): Promise<void> =>
  retryStoreRequest((context) => promote(client, context, (member) => isSameMember(learner, member)));

/** A master's departure ends within its shutdown delay and `HAND_OVER_MS_MAX`, and the rest is for a busy machine. */
const LEAVE_MS_MAX = SHUTDOWN_DELAY_MS_MAX + 2 * HAND_OVER_MS_MAX;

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
  await admin.leave({ deadlineMonotonicMs: performance.now() + LEAVE_MS_MAX }).catch(() => {});
  admin.close();
}
