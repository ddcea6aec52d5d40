import { hexId, type MemberId, unreachable } from "../../../lib/base/index.ts";
import { adviseOnRetiredVoter, IDENTITY_FILE, REMOVED_FILE, StartRefused, type StartRejection } from "../decision/index.ts";
import { type AdviceContext, CannotRecover, createWipedDirectoryError, FORCED_FILE, WrongDirectory } from "../member/index.ts";
import type { GuardDeps, MessageContext } from "./dependencies.ts";

// Before a store member starts, safety checks make sure that it will neither lose data nor split its cluster. A failed check yields a
// `StartRejection`, which this module converts into an error for the operator. Each error states the problem and how to fix it.
//
// The usual fix is to add the member to its cluster again. The commands for that depend on how the cluster was set up, so the caller
// supplies that advice as the string `rejoinFix`. The messages say "master" for the control-plane process that contains the member.

/** Thrown if the data directory belongs to a member that was removed from its cluster. */
export class MemberRemoved extends Error {
  override readonly name = "MemberRemoved";
}

/** Thrown if another member of the configured cluster is a real etcd. */
export class EtcdAmongMembers extends Error {
  override readonly name = "EtcdAmongMembers";
}

/** Thrown if a joining member does not find itself in the cluster's member list. */
export class CannotJoin extends Error {
  override readonly name = "CannotJoin";
}

export const FORCE_FLAG = "--force-new-cluster";

type RejectionByRule<R extends StartRejection["rule"]> = Extract<StartRejection, { readonly rule: R }>;
interface ErrorContext {
  readonly flags: GuardDeps["flags"];
  /** Has the member's name, its data directory, `rejoinFix`, and `pathOf`, which returns the path of a file in the member's directory. */
  readonly messageContext: MessageContext;
}

/**
 * Converts a rejected startup to an error. `rejection.rule` identifies the safety check that failed. `lastPeerError` is the
 * error of the last request to a peer that got no response.
 */
export function createStartupError(rejection: StartRejection, context: ErrorContext, lastPeerError: string | undefined): Error {
  const { name, dataDir, rejoinFix, pathOf } = context.messageContext;
  switch (rejection.rule) {
    case "removed":
      return createRemovedError(context);
    // The identity file holds the member ID and cluster ID of a member that has joined a running cluster or was restored from a backup.
    case "identityUnknown":
      return new Error(
        `${IDENTITY_FILE} is damaged, and there is no log with this member's ID: move its data directory away, then remove the member and add it again`,
      );
    case "flagsChangedSinceRestore":
      return new WrongDirectory(
        `the data directory belongs to member ${hexId(rejection.storedIds.id)} of cluster ${hexId(rejection.storedIds.clusterId)}, which was restored with a different list of masters: use another data directory, or the configuration with which this directory was created`,
      );
    case "etcdAmongMembers": {
      const { foundAt: peer, version } = rejection;
      return new EtcdAmongMembers(
        `${peer.name} at ${peer.url} runs etcd ${version}, and ${name} runs Trimast: they cannot be members of one cluster. Start all members with the same program`,
      );
    }
    case "directoryWiped":
      return lostDataError(rejection, context);
    case "otherClusterExists":
      return otherClusterError(rejection, context);
    // The member is joining an existing cluster, but no peer confirms that it has been added.
    case "notAdded":
      return cannotJoinError(rejection, context, lastPeerError);
    case "logAbsent":
      return new CannotRecover("logAbsent", "the log is missing", describeMember(rejection.id, context));
    // Another member on this host (the sibling) was restored from a backup, but this member was not.
    case "predatesRestore": {
      const { ownIds, sibling } = rejection;
      const what = `${dataDir} holds data of cluster ${hexId(ownIds.clusterId)}, from before a restore or from elsewhere; ${sibling.directory} belongs to cluster ${hexId(sibling.clusterId)}`;
      return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix });
    }
    // --force-new-cluster takes effect only once. The marker file FORCED_FILE records that the flag has been used.
    case "forceAlreadyUsed": {
      const fix = `start without ${FORCE_FLAG}; to force a second time, delete ${pathOf(FORCED_FILE)}`;
      return new StartRefused({
        reason: "force",
        what: `${FORCE_FLAG} has already taken effect, and the cluster has other members again`,
        fix,
      });
    }
    case "quorumNotLost":
      return quorumNotLostError(rejection, context.messageContext);
    // A new cluster, created by --force-new-cluster or `trimast recover`, has replaced this member's cluster.
    case "replaced": {
      const { id: newClusterId, reason } = rejection.marker;
      return replacedError(context.messageContext, newClusterId, reason || `the cluster was replaced by a new cluster without ${name}`);
    }
    default:
      return unreachable(rejection);
  }
}

const describeMember = (id: MemberId, { flags, messageContext }: ErrorContext): AdviceContext => ({
  ...messageContext,
  id,
  advertisePeerUrls: flags.peerUrls,
});

/** Builds the error for a member whose data is gone. `evidenceSource` says how it is known that the member once had data. */
function lostDataError({ id, evidenceSource }: RejectionByRule<"directoryWiped">, context: ErrorContext): Error {
  const { name, dataDir, rejoinFix } = context.messageContext;
  // A file outside the member's directory shows that the member has run on this machine.
  if (evidenceSource === "machineRecord") return context.messageContext.createMissingDataError();

  // A peer detected the loss during an earlier run, and this member saved the peer's report.
  if (evidenceSource === "storedPeerReport") return createWipedDirectoryError(describeMember(id, context));

  // A peer's member list shows that this member has started before. The message begins like etcd's for the same case.
  if (evidenceSource === "peer") {
    const what = `member ${hexId(id)} has already been bootstrapped, but ${dataDir} holds no data`;
    return new StartRefused({ reason: "lostData", what, fix: `mount its disk or put its directory back, or: ${rejoinFix}` });
  }

  // In the remaining case, the identity file shows that a backup was restored into this directory.
  const fix = context.flags.members.length > 1 ? rejoinFix : `move ${dataDir} away and restore the backup again`;
  return new StartRefused({ reason: "lostData", what: `${name} was restored into ${dataDir}, but its log is gone`, fix });
}

/**
 * Builds the error for a member that would bootstrap a cluster although one already exists. `other` is where the existing cluster was
 * found: at a running peer, or in the data directory of another member on this host.
 */
function otherClusterError(
  { foundAt: other, clusterId }: RejectionByRule<"otherClusterExists">,
  { flags, messageContext: { name, rejoinFix } }: ErrorContext,
): Error {
  const isRunningPeer = "url" in other;
  if (isRunningPeer) {
    const what = `${other.name} at ${other.url} is a member of cluster ${hexId(clusterId)} already: ${name} would bootstrap a second one. If a new cluster is intended, stop all old members first`;
    return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix });
  }

  const what = `${other.directory} belongs to cluster ${hexId(clusterId)}, not ${hexId(flags.clusterId)}, which ${name} would bootstrap`;
  // A member that has no identity file derives the cluster ID from its configuration, as in etcd. The two cluster IDs differ, so the two
  // members must have been given different configurations.
  if (!other.hasIdentityFile)
    return new WrongDirectory(`${what}: use the configuration with which that directory was created; to add a master: ${rejoinFix}`);
  const fix = `restore the same backup with --name ${name} too; or, while the other masters are running: ${rejoinFix}`;
  return new StartRefused({ reason: "otherCluster", what, fix });
}

/**
 * Builds the error for a joining member that is not in its peers' member lists. A list is "current" if it came from a linearizable read,
 * and "stale" if the peers could return only their local copies.
 */
function cannotJoinError(
  { listFreshness }: RejectionByRule<"notAdded">,
  { flags, messageContext: { name } }: ErrorContext,
  lastPeerError: string | undefined,
): Error {
  const urls = flags.peerUrls.join();
  const add = `add it first (trimast etcdctl member add ${name} --peer-urls=${urls} --endpoints=OTHER_MEMBER)`;
  if (listFreshness === "current") return new CannotJoin(`the cluster has no member at ${urls}: ${add}`);
  if (listFreshness === "stale")
    return new CannotJoin(
      `the reachable members have no quorum, and cannot confirm that a member was added at ${urls}: start the other members, or ${add}`,
    );
  return new CannotJoin(
    `no member of the cluster responds, so ${name} cannot join (${lastPeerError}): start the members, or correct their addresses`,
  );
}

/** Builds the error for --force-new-cluster on a member whose cluster still has a leader, or could elect one. */
function quorumNotLostError({ finding, peerNames }: RejectionByRule<"quorumNotLost">, { name, rejoinFix, pathOf }: MessageContext): Error {
  if (finding === "runsWithoutThisMember")
    return new StartRefused({
      reason: "force",
      what: `${FORCE_FLAG}: the quorum is not lost: the cluster is running without ${name} (reported by ${peerNames})`,
      fix: `remove the flag; ${rejoinFix}. To force a new cluster anyway, stop the other masters and delete ${pathOf(FORCED_FILE)}`,
    });
  const why = finding === "canElect" ? "the quorum is not lost, a majority can be reached" : "the cluster has a leader";
  const forceAnyway = "To force a new cluster anyway, stop the other masters first";
  const fix = `start without ${FORCE_FLAG}; if this master cannot start that way: ${rejoinFix}. ${forceAnyway}`;
  return new StartRefused({ reason: "force", what: `${FORCE_FLAG}: ${why} (${peerNames})`, fix });
}

/**
 * Builds the error for a member whose cluster has been replaced by a new one. The operator can choose to keep the old cluster instead,
 * by creating the file `overruled-<newClusterId>` in the member's directory.
 */
export function replacedError({ rejoinFix, pathOf }: MessageContext, newClusterId: string, what: string): StartRefused {
  return new StartRefused({
    reason: "otherCluster",
    what: `${what}. This member's data belongs to the old cluster, and has not been deleted`,
    fix: `${rejoinFix}. To continue with this data instead, stop the other cluster, and before the next start: touch ${pathOf(`overruled-${newClusterId}`)}`,
  });
}

function createRemovedError({ flags, messageContext: { name, rejoinFix, pathOf } }: ErrorContext): MemberRemoved {
  const message = `${name} has been permanently removed from the cluster. To bring it back: ${rejoinFix}`;
  if (!flags.forceNewCluster) return new MemberRemoved(`${message}. ${adviseOnRetiredVoter(pathOf(REMOVED_FILE))}`);
  return new MemberRemoved(
    `${message}. Only if the other members will never run again: keep its directory, delete ${pathOf(REMOVED_FILE)} and any ${pathOf(FORCED_FILE)}, and repeat ${FORCE_FLAG}. All writes since the removal are then lost`,
  );
}
