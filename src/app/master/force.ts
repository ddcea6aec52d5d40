import { existsSync } from "node:fs";
import { join } from "node:path";
import { openLevelBackend } from "../../store/backend/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import { ClusterMembers, FORCED_FILE, hasForceActed } from "../../store/etcd/member/index.js";
import { masterDirectory, quoted, REMOVED_FILE, readStartRecord, StartRefused } from "../cluster/index.js";
import { askForQuorum, askPeers, hasMajorityWithout, namesOf, type Peer, type PeerAnswer } from "./peer-answers.js";
import { markRemoved } from "./removal.js";
import { configuredPeers, enclosingCluster, rejoinFix, type StartContext } from "./start-context.js";

const FLAG = "--force-new-cluster";

/** Whether a start with --force-new-cluster removes the other members. Throws StartRefused if that would split a cluster that works. */
export async function decideForce(start: StartContext): Promise<boolean> {
  const { identity, security, disk } = start;
  const stored = (await storedMembers(start)).filter((m) => m.id !== identity.id);
  if (await hasForceActed(disk)) {
    const fix = `start without ${FLAG}; to force a second time, delete ${quoted(join(start.dataDir, FORCED_FILE))}`;
    const what = `${FLAG} has acted already, and the cluster has other members again`;
    // etcd's flags get a warning, from the member, where Trimast's own are refused.
    if (stored.length > 0 && enclosingCluster(start) !== undefined) throw new StartRefused({ reason: "force", what, fix });
    return false;
  }
  const answers = await askPeers(withConfigured(start, stored), { security: security.peer });
  const ours = answers.filter((answer) => answer.clusterId === identity.clusterId && answer.memberId !== identity.id);
  const fix = `start without ${FLAG}; if this master cannot: ${rejoinFix(start)}. To go on alone all the same, stop them first`;
  if (ours.some((answer) => hasMajority(answer, [identity.id, ...ours.map((other) => other.memberId)])))
    throw new StartRefused({ reason: "force", what: `${FLAG}: the quorum is not lost, a majority can be reached (${namesOf(ours)})`, fix });
  const led = await askForQuorum(ours, security.peer);
  if (led.length > 0) throw new StartRefused({ reason: "force", what: `${FLAG}: the cluster has a leader (${namesOf(led)})`, fix });
  return true;
}

/** By the peer's own list, which may be newer than this master's. */
function hasMajority({ members }: PeerAnswer, present: readonly bigint[]): boolean {
  const voters = members.filter((m) => !m.isLearner);
  return hasMajorityWithout(voters.length, voters.filter((m) => !present.includes(m.id)).length);
}

/** The checkpoint may lack the newest members, and the configuration may lack any. */
function withConfigured(start: StartContext, stored: readonly Member[]): readonly Peer[] {
  const urls = new Set(stored.flatMap((m) => m.peerUrls));
  return [...stored, ...configuredPeers(start).filter(({ peerUrls }) => !peerUrls.every((url) => urls.has(url)))];
}

async function storedMembers({ dataDir, disk, log }: StartContext): Promise<readonly Member[]> {
  const nativeDirectory = join(dataDir, "backend");
  if (!existsSync(nativeDirectory)) return [];
  try {
    const backend = await openLevelBackend({ log, disk, directory: "backend", nativeDirectory });
    const state = backend.checkpointed?.state;
    await backend.close();
    return state === undefined ? [] : ClusterMembers.decode(state).list();
  } catch (error) {
    // The member meets the same error when it opens, and decides what follows from it.
    log.warn("the stored members are unknown; asking the configured ones only", { why: String(error) });
    return [];
  }
}

/** After the member has removed the others. */
export async function rememberForce(start: StartContext): Promise<void> {
  await start.disk.remove(REMOVED_FILE);
  const clusterDir = enclosingCluster(start);
  if (clusterDir === undefined) return;
  // `up` would start the other masters of this directory, and they could go on as the old cluster.
  for (const directory of configuredPeers(start).map(({ name }) => masterDirectory(clusterDir, name)))
    if (existsSync(directory) || readStartRecord(directory) !== undefined) markRemoved(directory);
}
