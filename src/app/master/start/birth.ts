import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { hexId } from "../../../lib/base/index.js";
import { WrongDirectory } from "../../../store/etcd/member/index.js";
import { IDENTITY_FILE, lostDataRefusal, readClusterFile, StartRefused } from "../../cluster/index.js";
import { refuseEtcdMembers } from "./foreign.js";
import { askPeers, hasStarted, listsMember, type PeerAnswer } from "./peer-answers.js";
import { siblingLogs } from "./siblings.js";
import { configuredPeers, rejoinFix, type StartContext, startRecordOf } from "./start-context.js";

/**
 * Before a member's log is first made. A member that lost its log would vote again in terms in which it has voted, and elect a leader that
 * lacks acknowledged writes; a founder beside a running cluster would begin a second one. Without evidence of either, it may go ahead.
 */
export async function refuseBirth(start: StartContext): Promise<void> {
  const { cluster, spec, identity, security } = start;
  refuseEarlierLife(start);
  if (identity.founder) await refuseFoundingBesideSibling(start);
  const [answers] = await Promise.all([
    askPeers(configuredPeers(start), { security: security.peer }),
    identity.founder && refuseEtcdMembers(cluster, spec, security.peer),
  ]);
  const ours = answers.filter((answer) => answer.clusterId === identity.clusterId);
  for (const { members } of ours) refuseStartedMember(start, members);
  if (!identity.founder) return;
  const other = answers.find((answer) => answer.clusterId !== identity.clusterId || !listsMember(answer, identity.id));
  if (other !== undefined) throw foundingRefusal(start, other);
}

/** Evidence on this machine, which needs no peer to answer. */
export function refuseEarlierLife(start: StartContext): void {
  const { identity, dataDir, cluster, spec } = start;
  const record = startRecordOf(start);
  if (record !== undefined && (identity.founder || record.id === hexId(identity.id))) {
    // `trimast etcd` and `open` may be given a master's directory, and know nothing of the cluster around it.
    const clusterDir = dirname(resolve(dataDir));
    const around = start.clusterDir === undefined ? readClusterFile(clusterDir)?.spec : undefined;
    throw lostDataRefusal(clusterDir, around ?? cluster, basename(resolve(dataDir)), start.advice?.config);
  }
  if (!identity.isRestored) return;
  const fix = cluster.masters.length > 1 ? rejoinFix(start) : `move ${dataDir} away and restore the backup again`;
  throw new StartRefused({ reason: "lostData", what: `${spec.name} was restored into ${dataDir}, but its log is gone`, fix });
}

/** The first words are etcd's. */
export function refuseStartedMember(
  start: StartContext,
  members: readonly { readonly id: bigint; readonly clientUrls: readonly string[] }[],
): void {
  const { id } = start.identity;
  if (!hasStarted(members.find((m) => m.id === id))) return;
  const what = `member ${hexId(id)} has already been bootstrapped, but ${start.dataDir} holds no data`;
  throw new StartRefused({ reason: "lostData", what, fix: rejoinFix(start) });
}

async function refuseFoundingBesideSibling(start: StartContext): Promise<void> {
  const { identity, spec } = start;
  const other = (await siblingLogs(start)).find(({ clusterId }) => clusterId !== identity.clusterId);
  if (other === undefined) return;
  const what = `${other.directory} belongs to cluster ${hexId(other.clusterId)}, not ${hexId(identity.clusterId)}, which ${spec.name} would found`;
  // Without that file its id came from a configuration, so this start has another one.
  if (!existsSync(join(other.directory, IDENTITY_FILE)))
    throw new WrongDirectory(`${what}: use the configuration it was made with; to add a master: ${rejoinFix(start)}`);
  throw new StartRefused({ reason: "otherCluster", what, fix: restoreOrRejoin(start) });
}

function foundingRefusal(start: StartContext, { peer, url, clusterId }: PeerAnswer): StartRefused {
  const what = `${peer.name} at ${url} is a member of cluster ${hexId(clusterId)} already: ${start.spec.name} would found a second one`;
  return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix(start) });
}

const restoreOrRejoin = (start: StartContext): string =>
  `restore the same backup with --name ${start.spec.name} too; or, while the others run: ${rejoinFix(start)}`;
