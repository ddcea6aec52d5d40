import { hexId, type MemberId, unreachable } from "../../../lib/base/index.js";
import { IDENTITY_FILE, StartRefused, type StartRejection } from "../decision/index.js";
import { type AdviceContext, CannotRecover, createWipedDirectoryError, FORCED_FILE, WrongDirectory } from "../member/index.js";
import type { GuardDeps, MessageContext } from "./dependencies.js";

// Builds the errors that an operator sees when a member cannot start safely. Each describes the problem (`what`) and
// how to fix it. In messages, a "master" is a control-plane process, which contains one store member. `rejoinFix` is the
// advice on how to add this member to its cluster again.

/** Thrown if the data directory belongs to a member that was removed from its cluster. */
export class MemberRemoved extends Error {
  override readonly name = "MemberRemoved";
}

/** Thrown if another member of the configured cluster is a real etcd. */
export class EtcdAmongMembers extends Error {
  override readonly name = "EtcdAmongMembers";
}

/** Thrown if a new member does not find its entry in the cluster. */
export class CannotJoin extends Error {
  override readonly name = "CannotJoin";
}

export const FORCE_FLAG = "--force-new-cluster";

type RejectionByRule<R extends StartRejection["rule"]> = Extract<StartRejection, { readonly rule: R }>;
interface ErrorContext {
  readonly flags: GuardDeps["flags"];
  readonly messageContext: MessageContext;
}

/** Converts a rejected startup to an error. `lastPeerError` is the error of the last request to a peer that got no response. */
export function createStartupError(rejection: StartRejection, context: ErrorContext, lastPeerError: string | undefined): Error {
  const { name, dataDir, rejoinFix, pathOf } = context.messageContext;
  switch (rejection.rule) {
    case "removed":
      return new MemberRemoved(`${name} has been permanently removed from the cluster. To bring it back: ${rejoinFix}`);
    case "identityUnknown":
      return new Error(
        `${IDENTITY_FILE} is damaged, and there is no log with this member's ID: move its data directory away, then remove the member and add it again`,
      );
    // The flags differ from those with which the member was restored.
    case "otherConfiguration":
      return new WrongDirectory(
        `the data directory belongs to member ${hexId(rejection.stored.id)} of cluster ${hexId(rejection.stored.clusterId)}, which was restored with other masters: use another data directory, or the configuration it was made with`,
      );
    case "etcdAmongMembers":
      return new EtcdAmongMembers(
        `${rejection.at.name} at ${rejection.at.url} is an etcd ${rejection.version}, and ${name} is a Trimast: they cannot be members of one cluster. Start all members with the same program`,
      );
    case "ranBefore":
      return lostDataError(rejection, context);
    case "otherClusterExists":
      return otherClusterError(rejection, context);
    case "notAdded":
      return cannotJoinError(rejection, context, lastPeerError);
    case "logAbsent":
      return new CannotRecover("logAbsent", "the log is missing", adviceContext(rejection.id, context));
    case "olderDirectory": {
      const { own, sibling } = rejection;
      const what = `${dataDir} holds data of cluster ${hexId(own.clusterId)}, from before a restore or from elsewhere; ${sibling.directory} belongs to cluster ${hexId(sibling.clusterId)}`;
      return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix });
    }
    // FORCED_FILE records that the flag has been used, so that it takes effect only once.
    case "forceSpent": {
      const fix = `start without ${FORCE_FLAG}; to force a second time, delete ${pathOf(FORCED_FILE)}`;
      return new StartRefused({
        reason: "force",
        what: `${FORCE_FLAG} has already taken effect, and the cluster has other members again`,
        fix,
      });
    }
    case "quorumNotLost":
      return quorumNotLostError(rejection, context.messageContext);
    case "replaced":
      return replacedError(context.messageContext, rejection.mark.id, rejection.mark.what || `the cluster went on without ${name}`);
    default:
      return unreachable(rejection);
  }
}

const adviceContext = (id: MemberId, { flags, messageContext }: ErrorContext): AdviceContext => ({
  ...messageContext,
  id,
  advertisePeerUrls: flags.peerUrls,
});

/**
 * The member has run before, but its data is gone. The message depends on whether the host, the directory, a peer or a
 * restore shows that.
 */
function lostDataError({ id, says: evidenceSource }: RejectionByRule<"ranBefore">, context: ErrorContext): Error {
  const { name, dataDir, rejoinFix } = context.messageContext;
  if (evidenceSource === "machine") return context.messageContext.ranBefore();
  if (evidenceSource === "directory") return createWipedDirectoryError(adviceContext(id, context));
  if (evidenceSource === "peer") {
    // The message starts like etcd's.
    const what = `member ${hexId(id)} has already been bootstrapped, but ${dataDir} holds no data`;
    return new StartRefused({ reason: "lostData", what, fix: `mount its disk or put its directory back, or: ${rejoinFix}` });
  }
  const fix = context.flags.members.length > 1 ? rejoinFix : `move ${dataDir} away and restore the backup again`;
  return new StartRefused({ reason: "lostData", what: `${name} was restored into ${dataDir}, but its log is gone`, fix });
}

/** The member would bootstrap a cluster, but a peer or another data directory on this host already belongs to a different one. */
function otherClusterError(
  { at, clusterId }: RejectionByRule<"otherClusterExists">,
  { flags, messageContext: { name, rejoinFix } }: ErrorContext,
): Error {
  if ("url" in at) {
    const what = `${at.name} at ${at.url} is a member of cluster ${hexId(clusterId)} already: ${name} would bootstrap a second one`;
    return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix });
  }
  const what = `${at.directory} belongs to cluster ${hexId(clusterId)}, not ${hexId(flags.clusterId)}, which ${name} would bootstrap`;
  // Without an identity file, the other member's IDs were derived from its configuration, so this member must be using a different one.
  if (!at.hasIdentityFile) return new WrongDirectory(`${what}: use the configuration it was made with; to add a master: ${rejoinFix}`);
  const fix = `restore the same backup with --name ${name} too; or, while the others run: ${rejoinFix}`;
  return new StartRefused({ reason: "otherCluster", what, fix });
}

function cannotJoinError(
  { lists: memberListFreshness }: RejectionByRule<"notAdded">,
  { flags, messageContext: { name } }: ErrorContext,
  lastPeerError: string | undefined,
): Error {
  const urls = flags.peerUrls.join();
  const add = `add it first (etcdctl member add ${name} --peer-urls=${urls})`;
  if (memberListFreshness === "current") return new CannotJoin(`the cluster has no member at ${urls}: ${add}`);
  if (memberListFreshness === "stale")
    return new CannotJoin(`the reachable members have no quorum, and do not agree on a new member at ${urls}: start the others, or ${add}`);
  return new CannotJoin(
    `no member of the cluster answers, so ${name} cannot join (${lastPeerError}): start them, or correct their addresses`,
  );
}

function quorumNotLostError({ finding, names }: RejectionByRule<"quorumNotLost">, { name, rejoinFix, pathOf }: MessageContext): Error {
  if (finding === "goesOnWithout")
    return new StartRefused({
      reason: "force",
      what: `${FORCE_FLAG}: the quorum is not lost, the cluster goes on without ${name} (${names})`,
      fix: `remove the flag; ${rejoinFix}. To force a new cluster anyway, stop them and delete ${pathOf(FORCED_FILE)}`,
    });
  const why = finding === "canElect" ? "the quorum is not lost, a majority can be reached" : "the cluster has a leader";
  const fix = `start without ${FORCE_FLAG}; if this master cannot: ${rejoinFix}. To force a new cluster anyway, stop them first`;
  return new StartRefused({ reason: "force", what: `${FORCE_FLAG}: ${why} (${names})`, fix });
}

/** The cluster `id` was created to replace this member's cluster. The file `overruled-<id>` lets the member start anyway. */
export function replacedError({ rejoinFix, pathOf }: MessageContext, id: string, what: string): StartRefused {
  return new StartRefused({
    reason: "otherCluster",
    what: `${what}. This member's data is older, and has been kept`,
    fix: `${rejoinFix}. To continue with this data instead, stop the other cluster, and before the next start: touch ${pathOf(`overruled-${id}`)}`,
  });
}
