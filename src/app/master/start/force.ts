import { existsSync } from "node:fs";
import { join } from "node:path";
import { openLevelBackend } from "../../../store/backend/index.js";
import type { Member } from "../../../store/etcd/api/index.js";
import { ClusterMembers, FORCED_FILE, hasForceActed, planOpen, recordForce, surveyMember } from "../../../store/etcd/member/index.js";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../../store/mvcc/index.js";
import { openWal } from "../../../store/wal/index.js";
import { masterDirectory, quoted, REMOVED_FILE, readStartRecord, StartRefused } from "../../cluster/index.js";
import { WAL_DIRECTORY } from "./identity-file.js";
import { askForQuorum, askPeers, hasMajorityWithout, listsMember, namesOf, type Peer, type PeerAnswer } from "./peer-answers.js";
import { markRemoved } from "./removal.js";
import { askStanding, type Loss } from "./standing.js";
import { configuredPeers, enclosingCluster, rejoinFix, type StartContext } from "./start-context.js";
import { listMarks, writeMark } from "./succession-marks.js";
import { canElect, lossOf } from "./succession-rules.js";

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
  await refuseLeftBehind(start, ours);
  const fix = `start without ${FLAG}; if this master cannot: ${rejoinFix(start)}. To go on alone all the same, stop them first`;
  if (await canElectWith(start, ours))
    throw new StartRefused({ reason: "force", what: `${FLAG}: the quorum is not lost, a majority can be reached (${namesOf(ours)})`, fix });
  const led = await askForQuorum(ours, security.peer);
  if (led.length > 0) throw new StartRefused({ reason: "force", what: `${FLAG}: the cluster has a leader (${namesOf(led)})`, fix });
  if (stored.length > 0) warnOfLoss(start, stored, ours);
  return true;
}

/** The flag may be in every unit. It is spent here, or a restart would found a second cluster as soon as the forced one is away. */
async function refuseLeftBehind(start: StartContext, answers: readonly PeerAnswer[]): Promise<void> {
  const { identity, security, disk, spec } = start;
  const isDenial = (answer: PeerAnswer): boolean => !listsMember(answer, identity.id);
  const names = namesOf((await askForQuorum(answers.filter(isDenial), security.peer)).filter(isDenial));
  if (names === "") return;
  await recordForce(disk, { isAsked: true, hasActed: false });
  throw new StartRefused({
    reason: "force",
    what: `${FLAG}: the quorum is not lost, the cluster goes on without ${spec.name} (${names})`,
    fix: `remove the flag; ${rejoinFix(start)}. To go on alone all the same, stop them and delete ${quoted(join(start.dataDir, FORCED_FILE))}`,
  });
}

function warnOfLoss({ log, spec }: StartContext, others: readonly Member[], answers: readonly PeerAnswer[]): void {
  const list = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
  const silent = list(others.filter(({ id }) => !answers.some(({ memberId }) => memberId === id)));
  const fix = `if ${silent} can still be started, keep their data: it may have the only copy of those writes`;
  log.warn(`${FLAG}: writes that reached ${list(others)} and are missing on ${spec.name} are lost`, silent === "" ? {} : { silent, fix });
}

/** A majority that answers is not enough: members that have lost entries cannot vouch for a leader. */
async function canElectWith(start: StartContext, answers: readonly PeerAnswer[]): Promise<boolean> {
  const { identity, security } = start;
  const lists = answers.filter((answer) => hasMajority(answer, [identity.id, ...answers.map((other) => other.memberId)]));
  if (lists.length === 0) return false;
  // A peer that does not say counts as whole, which refuses.
  const ask = async ({ memberId, url }: PeerAnswer) => [memberId, (await askStanding(url, security.peer))?.loss ?? "none"] as const;
  const losses = new Map<bigint, Loss | "absent">([...(await Promise.all(answers.map(ask))), [identity.id, await ownLoss(start)]]);
  return lists.some(({ members }) => canElect(members.filter((m) => !m.isLearner).map(({ id }) => losses.get(id) ?? "absent")));
}

/** What an ordinary start would find. Trying one would vote, which retires the original if this directory is a copy. */
async function ownLoss({ cluster, identity, dataDir, disk, log }: StartContext): Promise<Loss | "absent"> {
  const { id, clusterId, members: seeds, founder } = identity;
  const { findings, wal, store } = await surveyMember(
    {
      host: { disk, log },
      config: { ...cluster.store, id, clusterId, seeds, initialMembers: founder ? seeds : [], forceNewCluster: false },
      walDirectory: WAL_DIRECTORY,
      openWal,
      openBackend: () => openLevelBackend({ log, disk, directory: "backend", nativeDirectory: join(dataDir, "backend") }),
      discardBackend: () => Promise.reject(new Error("a survey discards nothing")),
      beginLoad,
      mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    },
    { hooks: { onQuotaExceeded: () => {} } },
  );
  await Promise.all([wal?.close(), store.close()]);
  const plan = planOpen(findings);
  return plan.kind === "resume" && findings.log.kind !== "absent" ? lossOf(plan.state !== "snapshot", plan.floor) : "absent";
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
  for (const id of listMarks(start.dataDir, "replaced")) writeMark(start, `overruled-${id}`, [`${FLAG} was used here`]);
  const clusterDir = enclosingCluster(start);
  if (clusterDir === undefined) return;
  // `up` would start the other masters of this directory, and they could go on as the old cluster.
  for (const directory of configuredPeers(start).map(({ name }) => masterDirectory(clusterDir, name)))
    if (existsSync(directory) || readStartRecord(directory) !== undefined) markRemoved(directory);
}
