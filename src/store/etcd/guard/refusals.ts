import { hexId, type MemberId, unreachable } from "../../../lib/base/index.js";
import { IDENTITY_FILE, type Refusal, StartRefused } from "../decision/index.js";
import { type Advised, CannotRecover, createEmptiedDirectoryError, FORCED_FILE, WrongDirectory } from "../member/index.js";
import type { GuardParts, MessageContext } from "./ports.js";

// Builds the errors that an operator sees when a member cannot start safely. Each describes the problem (`what`) and
// how to fix it. In messages, a "master" is a control-plane process, which contains one store member.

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

type RefusalByRule<R extends Refusal["rule"]> = Extract<Refusal, { readonly rule: R }>;
interface Parts {
  readonly flags: GuardParts["flags"];
  readonly wording: MessageContext;
}

/** Converts a rejected startup to an error. `lastPeerError` is the error of the last request to a peer that got no response. */
export function createRefusalError(refusal: Refusal, parts: Parts, lastPeerError: string | undefined): Error {
  const { name, dataDir, rejoinFix, pathOf } = parts.wording;
  switch (refusal.rule) {
    case "removed":
      return new MemberRemoved(`${name} has been permanently removed from the cluster. To bring it back: ${rejoinFix}`);
    case "identityUnknown":
      return new Error(
        `${IDENTITY_FILE} is damaged, and there is no log with this member's ID: move its data directory away, then remove the member and add it again`,
      );
    case "otherConfiguration":
      return new WrongDirectory(
        `the data directory belongs to member ${hexId(refusal.stored.id)} of cluster ${hexId(refusal.stored.clusterId)}, which was restored with other masters: use another data directory, or the configuration it was made with`,
      );
    case "etcdAmongMembers":
      return new EtcdAmongMembers(
        `${refusal.at.name} at ${refusal.at.url} is an etcd ${refusal.version}, and ${name} is a Trimast: they cannot be members of one cluster. Start all members with the same program`,
      );
    case "ranBefore":
      return ranBeforeError(refusal, parts);
    case "otherClusterExists":
      return otherClusterError(refusal, parts);
    case "notAdded":
      return notAddedError(refusal, parts, lastPeerError);
    case "logAbsent":
      return new CannotRecover("logAbsent", "the log is missing", adviceContext(refusal.id, parts));
    case "olderDirectory": {
      const { own, sibling } = refusal;
      const what = `${dataDir} holds data of cluster ${hexId(own.clusterId)}, from before a restore or from elsewhere; ${sibling.directory} belongs to cluster ${hexId(sibling.clusterId)}`;
      return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix });
    }
    case "forceSpent": {
      const fix = `start without ${FORCE_FLAG}; to force a second time, delete ${pathOf(FORCED_FILE)}`;
      return new StartRefused({
        reason: "force",
        what: `${FORCE_FLAG} has already taken effect, and the cluster has other members again`,
        fix,
      });
    }
    case "quorumNotLost":
      return quorumNotLostError(refusal, parts.wording);
    case "replaced":
      return replacedError(parts.wording, refusal.mark.id, refusal.mark.what || `the cluster went on without ${name}`);
    default:
      return unreachable(refusal);
  }
}

const adviceContext = (id: MemberId, { flags, wording }: Parts): Advised => ({ ...wording, id, advertisePeerUrls: flags.peerUrls });

/**
 * The member has run before, but its data is gone. The message depends on whether the host, the directory, a peer or a
 * restore shows that.
 */
function ranBeforeError({ id, says }: RefusalByRule<"ranBefore">, parts: Parts): Error {
  const { name, dataDir, rejoinFix } = parts.wording;
  if (says === "machine") return parts.wording.ranBefore();
  if (says === "directory") return createEmptiedDirectoryError(adviceContext(id, parts));
  if (says === "peer") {
    // The message starts like etcd's.
    const what = `member ${hexId(id)} has already been bootstrapped, but ${dataDir} holds no data`;
    return new StartRefused({ reason: "lostData", what, fix: `mount its disk or put its directory back, or: ${rejoinFix}` });
  }
  const fix = parts.flags.members.length > 1 ? rejoinFix : `move ${dataDir} away and restore the backup again`;
  return new StartRefused({ reason: "lostData", what: `${name} was restored into ${dataDir}, but its log is gone`, fix });
}

/** The member would bootstrap a cluster, but a peer or another data directory on this host already belongs to a different one. */
function otherClusterError({ at, clusterId }: RefusalByRule<"otherClusterExists">, { flags, wording: { name, rejoinFix } }: Parts): Error {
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

function notAddedError(
  { lists }: RefusalByRule<"notAdded">,
  { flags, wording: { name } }: Parts,
  lastPeerError: string | undefined,
): Error {
  const urls = flags.peerUrls.join();
  const add = `add it first (etcdctl member add ${name} --peer-urls=${urls})`;
  if (lists === "current") return new CannotJoin(`the cluster has no member at ${urls}: ${add}`);
  if (lists === "stale")
    return new CannotJoin(`the reachable members have no quorum, and do not agree on a new member at ${urls}: start the others, or ${add}`);
  return new CannotJoin(
    `no member of the cluster answers, so ${name} cannot join (${lastPeerError}): start them, or correct their addresses`,
  );
}

function quorumNotLostError({ finding, names }: RefusalByRule<"quorumNotLost">, { name, rejoinFix, pathOf }: MessageContext): Error {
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

export function replacedError({ rejoinFix, pathOf }: MessageContext, id: string, what: string): StartRefused {
  return new StartRefused({
    reason: "otherCluster",
    what: `${what}. This member's data is older, and has been kept`,
    fix: `${rejoinFix}. To continue with this data instead, stop the other cluster, and before the next start: touch ${pathOf(`overruled-${id}`)}`,
  });
}
