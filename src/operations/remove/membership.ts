import { isHealthy } from "../../cluster/control/index.js";
import type { ClusterView, MemberView } from "../../cluster/members/index.js";
import { majority, omitUndefined } from "../../lib/base/index.js";
import { retryStoreRequest } from "../../master/machine/index.js";
import type { CallContext, Member } from "../../store/etcd/api/index.js";
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.js";
import { OperationError } from "../base/index.js";
import { tlsFor } from "../store-tls/index.js";

// Each master (control-plane process) runs one member of the etcd-compatible store. These steps of `trimast remove` take that member out
// of the Raft cluster without losing the quorum.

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

type ConnectToMembers = (members: readonly MemberView[]) => RemoteEtcd;

/** Runs `work` with a function that opens store clients, and closes all of them afterwards. */
export async function withStoreClients<T>(
  dataDir: string,
  { file }: ClusterView,
  work: (connectTo: ConnectToMembers) => Promise<T>,
): Promise<T> {
  const clients: RemoteEtcd[] = [];
  const connectTo: ConnectToMembers = (members) => {
    const respondingVoters = members.filter(isRespondingVoter);
    // Prefer voters, because a learner rejects membership changes. If only a learner is left, it is about to be
    // promoted.
    const endpoints = (respondingVoters.length > 0 ? respondingVoters : members).map((m) => m.clientUrl || m.peerUrl);
    const tls = tlsFor(/* flags */ {}, endpoints, { dataDir, file });
    const client = new RemoteEtcd({ endpoints, ignoreProxy: true, ...omitUndefined({ tls }) });
    clients.push(client);
    return client;
  };
  return work(connectTo).finally(() => {
    for (const client of clients) client.close();
  });
}

/**
 * Removes the store member. If it is the only voter, a learner is promoted first. A removed leader transfers its
 * leadership itself.
 */
export async function removeMember({ members, quorum }: ClusterView, leaving: MemberView, connectTo: ConnectToMembers): Promise<void> {
  const remaining = members.filter((m) => m !== leaving);
  const isOnlyVoter = quorum.members === 1 && isRespondingVoter(leaving);
  const learnerToPromote = isOnlyVoter ? remaining.find((m) => isHealthy(m.status)) : undefined;
  const remainingClient = connectTo(remaining);
  const leavingClient = connectTo([leaving]);

  await retryStoreRequest(async (context) => {
    // The promotion is sent to the leaving member, because no other voter exists yet.
    const learnerEntry = learnerToPromote && (await findInMemberList(context, leavingClient, learnerToPromote));
    if (learnerEntry?.isLearner) await leavingClient.memberPromote(context, learnerEntry.id);

    const leavingEntry = await findInMemberList(context, remainingClient, leaving);
    if (leavingEntry !== undefined) await remainingClient.memberRemove(context, leavingEntry.id);
  });
}

async function findInMemberList(context: CallContext, client: RemoteEtcd, { name, peerUrl }: MemberView): Promise<Member | undefined> {
  const { members } = await client.memberList(context, { linearizable: true });
  return members.find((m) => m.name === name || m.peerUrls.includes(peerUrl));
}
