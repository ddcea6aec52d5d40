import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  detectClusterKind,
  hasRemoteMasters,
  hasSeparateWalDir,
  IDENTITY_FILE,
  StartRefused,
  throwIfDataLost,
  throwIfRestoreUnfinished,
} from "../../cluster/directory/index.js";
import { advise, type ClusterSpec, DEFAULT_STORE, type MasterSpec, type Problem } from "../../cluster/settings/index.js";
import { type ClusterId, clusterId, hexId, type MemberId, memberId } from "../../lib/base/index.js";
import { type Disk, SILENT } from "../../lib/host/index.js";
import { createNodeDisk } from "../../lib/host/node/index.js";
import { clusterIdOf, memberIdOf } from "../../master/process/index.js";
import { BackendTooNew } from "../../store/backend/index.js";
import { listQuarantined } from "../../store/disposal/index.js";
import type { HashKvResult, Member } from "../../store/etcd/api/index.js";
import { MEMBER_LIMITS, type MemberScan, readMemberIdentity, scanMemberStorage, WrongDirectory } from "../../store/etcd/member/index.js";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../store/mvcc/index.js";
import { openWal, WalCorrupt, WalTooNew } from "../../store/wal/index.js";
import { damagedFinding, type Finding, unknownFinding, unreadableFinding } from "./checks.js";
import type { Replica } from "./compare.js";
import { type AdviceTarget, alarmFinding, describeMemberScan, noDataFinding } from "./findings.js";
import { type BackendCopies, modificationStamp, readOnlyDisk } from "./read-only.js";

// This is the part of `trimast verify` that inspects the directory of a stopped member. It reads the WAL, the backend
// and the stored Raft term and vote as startup would, but without writing.

export interface MemberDirectory {
  readonly name: string;
  readonly directory: string;
  /** The member's configuration, or undefined if its directory is verified on its own, without cluster.json. */
  readonly configured?: { readonly cluster: ClusterSpec; readonly master: MasterSpec } | undefined;
}

interface Ids {
  readonly id: MemberId;
  readonly clusterId: ClusterId;
}

export interface StoppedMember {
  readonly name: string;
  readonly findings: readonly Finding[];
  readonly ids?: Ids;
  /** Set only if the backend is intact. */
  readonly loaded?: { readonly replica: Replica; readonly members: readonly Member[] };
}

const WAL_DIRECTORY = "wal";
type LoadedState = NonNullable<MemberScan["state"]>;

/** Inspects a member's directory without modifying it. The resulting replica can be hashed until `copies` is closed. */
export async function inspectStopped(memberDir: MemberDirectory, copies: BackendCopies): Promise<StoppedMember> {
  const { name, directory } = memberDir;
  const stampBefore = await modificationStamp(directory);
  const inspected = await inspect(memberDir, copies).catch((error: unknown) => ({ name, findings: [failureFinding(error)] }));
  if ((await modificationStamp(directory)) === stampBefore) return inspected;
  const fix = "stop the member that uses it, or ask it: trimast verify --endpoints URL";
  return { name, findings: [unknownFinding("directory", `${directory} changed while it was read`, fix)] };
}

function failureFinding(error: unknown): Finding {
  if (error instanceof StartRefused) return damagedFinding("start", `the next startup will fail: ${error.refusal.what}`, error.refusal.fix);
  if (error instanceof WrongDirectory) return damagedFinding("start", `the next startup will fail: ${error.message}`);
  if (error instanceof WalTooNew || error instanceof BackendTooNew)
    return unknownFinding("directory", error.message, "verify it with the Trimast version that wrote it");
  return unreadableFinding("directory", error);
}

async function inspect(memberDir: MemberDirectory, copies: BackendCopies): Promise<StoppedMember> {
  const { name, directory, configured } = memberDir;
  throwIfRestoreUnfinished(directory);
  if (configured !== undefined) throwIfDataLost(dirname(directory), configured.cluster, [name]);
  // Opening a disk would create the directory.
  if (statSync(directory, { throwIfNoEntry: false }) === undefined)
    return { name, findings: [noDataFinding(toAdviceTarget(memberDir, configuredIds(memberDir)?.id ?? memberId(0n)))] };
  const disk = readOnlyDisk(await createNodeDisk(directory));
  const ids = await resolveIds(memberDir, disk);
  if (ids === undefined) return { name, findings: [damagedFinding("directory", UNKNOWN_MEMBER_DETAIL, UNKNOWN_MEMBER_FIX)] };
  const scan = await readMemberDirectory(memberDir, { disk, ids, copies });
  await scan.wal?.close();
  const { state } = scan;
  const member = toAdviceTarget(memberDir, ids.id, state?.members.get(ids.id));
  const findings = [
    ...describeMemberScan(scan, { member, isConfigured: configured !== undefined, hasLogDisk: hasSeparateWalDir(directory) }),
    ...(await unfinishedRepairFindings(disk)),
    ...(state === undefined ? [] : alarmFindings(state)),
  ];
  const loaded = state && { replica: toReplica({ ...memberDir, name: member.name }, state), members: state.members.list() };
  return { name: member.name, findings, ids, ...(loaded === undefined ? {} : { loaded }) };
}

/** The "promise record" is the stored Raft term and vote, which is kept in the files promise.1 and promise.2. */
const UNKNOWN_MEMBER_DETAIL = "neither a promise record nor a log says which member this is";
const UNKNOWN_MEMBER_FIX = "with other members: remove this one, move its directory away and add it again. Without: restore a snapshot";

function toAdviceTarget({ name, directory, configured }: MemberDirectory, id: MemberId, stored?: Member): AdviceTarget {
  const advertisePeerUrls = configured?.master.advertisePeerUrls ?? stored?.peerUrls ?? ["PEER-URL"];
  if (configured === undefined) return { id, name: stored?.name || name, advertisePeerUrls };
  const dataDir = dirname(directory);
  const fixFor = (problem: Problem): string => advise(problem, detectClusterKind(dataDir), { name, dataDir });
  return { id, name, advertisePeerUrls, rejoinFix: fixFor("memberLost"), forceFix: fixFor("majorityLost") };
}

const bootstrapMembers = ({ masters, store }: ClusterSpec): readonly Member[] =>
  masters.map(({ name, advertisePeerUrls: peerUrls }) => ({
    id: memberIdOf(peerUrls, store.token),
    name,
    peerUrls,
    clientUrls: [],
    isLearner: false,
  }));

function configuredIds({ configured }: MemberDirectory): Ids | undefined {
  if (configured === undefined) return undefined;
  const { cluster, master } = configured;
  return {
    id: memberIdOf(master.advertisePeerUrls, cluster.store.token),
    clusterId: clusterIdOf(bootstrapMembers(cluster).map((m) => m.id)),
  };
}

/**
 * Returns the IDs that startup would use. For a bootstrap member of a single-machine cluster they are derived from the
 * configuration, and otherwise they are read from the stored term and vote or from the WAL.
 */
async function resolveIds(memberDir: MemberDirectory, disk: Disk): Promise<Ids | undefined> {
  const hasIdentityFile = (await disk.readFile(IDENTITY_FILE)) !== undefined;
  const identityFromData =
    memberDir.configured === undefined || hasRemoteMasters(memberDir.configured.cluster, memberDir.configured.master) || hasIdentityFile;
  const expected = hasIdentityFile ? undefined : configuredIds(memberDir);
  if (!identityFromData) return expected;
  const walIdentity = await readMemberIdentity(disk, WAL_DIRECTORY).catch((error: unknown) => {
    if (error instanceof WalCorrupt) return undefined;
    throw error;
  });
  return walIdentity === undefined ? expected : { id: memberId(walIdentity.memberId), clusterId: clusterId(walIdentity.clusterId) };
}

function readMemberDirectory(
  memberDir: MemberDirectory,
  from: { readonly disk: Disk; readonly ids: Ids; readonly copies: BackendCopies },
): Promise<MemberScan> {
  const { disk, ids, copies } = from;
  const expectedIds = configuredIds(memberDir);
  const initialMembers = memberDir.configured === undefined ? [] : bootstrapMembers(memberDir.configured.cluster);
  const isBootstrapMember = expectedIds?.id === ids.id && expectedIds.clusterId === ids.clusterId;
  // Seeds are the peers that a member contacts before its log tells it the membership.
  const seeds = initialMembers.filter((m) => m.id !== expectedIds?.id);
  const store = memberDir.configured?.cluster.store ?? DEFAULT_STORE;
  return scanMemberStorage(
    {
      host: { disk, log: SILENT },
      config: { ...store, ...ids, initialMembers: isBootstrapMember ? initialMembers : [], seeds, forceNewCluster: false },
      walDirectory: WAL_DIRECTORY,
      openWal,
      openBackend: () => copies.open(join(memberDir.directory, "backend")),
      discardBackend: () => disk.remove("backend"),
      beginLoad,
      mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    },
    { hooks: { onQuotaExceeded: () => {} } },
  );
}

async function unfinishedRepairFindings(disk: Disk): Promise<readonly Finding[]> {
  const paths = [...(await listQuarantined(disk, ".")), ...(await listQuarantined(disk, WAL_DIRECTORY))];
  if (paths.length === 0) return [];
  const fix = "start the member: it removes these files when it has verified what replaces them";
  return [damagedFinding("repair", `an earlier repair has not finished, and keeps the damaged files: ${paths.join(", ")}`, fix)];
}

const alarmFindings = ({ mvcc, members }: LoadedState): readonly Finding[] =>
  mvcc.alarms().map(({ alarm, memberId: id }) => alarmFinding(alarm, memberNameById(members.list(), memberId(id))));

export const memberNameById = (members: readonly Member[], id: MemberId): string =>
  id === 0n ? "all members" : members.find((m) => m.id === id)?.name || hexId(id);

function toReplica({ name, directory }: MemberDirectory, { mvcc, appliedIndex }: LoadedState): Replica {
  const hashAt = async (revision: number): Promise<HashKvResult> => {
    const run = mvcc.beginHash(revision);
    for (;;) {
      const result = run.step(MEMBER_LIMITS.HASH_RECORDS);
      if (result !== undefined) return result;
    }
  };
  return { name, directory, appliedIndex, revision: mvcc.revision(), compareRevision: mvcc.revision(), hashAt };
}

const MEMBER_FILES = [WAL_DIRECTORY, "backend", "promise.1", "promise.2"] as const;
export const looksLikeMember = (directory: string): boolean => MEMBER_FILES.some((name) => existsSync(join(directory, name)));
