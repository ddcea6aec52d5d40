import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  detectClusterKind,
  diagnoseRestoreInPlace,
  findStoreFolder,
  hasRemoteMasters,
  hasSeparateWalDir,
  IDENTITY_FILE,
  requireStoreFolder,
  StartRefused,
  throwIfDataLost,
  throwIfRestoreUnfinished,
} from "../../cluster/directory/index.ts";
import { advise, type ClusterSpec, DEFAULT_STORE, type MasterSpec, type Problem } from "../../cluster/settings/index.ts";
import { type ClusterId, clusterId, hexId, type MemberId, memberId } from "../../lib/base/index.ts";
import { type Disk, SILENT } from "../../lib/host/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";
import { clusterIdOf, memberIdOf } from "../../master/process/index.ts";
import { BackendTooNew } from "../../store/backend/index.ts";
import { listQuarantined } from "../../store/disposal/index.ts";
import type { HashKvResult, Member } from "../../store/etcd/api/index.ts";
import { MEMBER_LIMITS, type MemberScan, readMemberIdentity, scanMemberStorage, WrongDirectory } from "../../store/etcd/member/index.ts";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../store/mvcc/index.ts";
import { openWal, WalCorrupt, WalTooNew } from "../../store/wal/index.ts";
import { type Finding, unknownFinding, unreadableFinding, unsoundFinding } from "./checks.ts";
import type { Replica } from "./compare.ts";
import { type AdviceTarget, alarmFinding, describeMemberScan, noDataFinding } from "./findings.ts";
import { type BackendCopies, modificationStamp, readOnlyDisk } from "./read-only.ts";

// This is the part of `trimast verify` that inspects the directory of a stopped member. It reads the WAL, the backend
// and the stored Raft term and vote as startup would, but without writing. The backend is the LevelDB database with
// the member's applied state. Each result is a finding about one part: "sound", "unsound" (has a problem) or "unknown" (inconclusive).

export interface MemberDirectory {
  readonly name: string;
  readonly directory: string;
  /**
   * The configuration of the cluster and of the master (control-plane process) that contains this member. It is undefined if
   * the directory is verified on its own, without cluster.json.
   */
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
  /** The backend's contents, for the comparison with other members. It is absent if the backend is damaged. */
  readonly intactData?: { readonly replica: Replica; readonly members: readonly Member[] };
}

const WAL_DIRECTORY = "wal";
const UNKNOWN_MEMBER_ID = memberId(0n);
type LoadedState = NonNullable<MemberScan["state"]>;

/**
 * Inspects a member's directory without modifying it. LevelDB writes even when it is only read, so the backend is opened as
 * a temporary copy, which `copies` owns. The caller must keep `copies` open for as long as it uses `intactData`.
 */
export async function inspectStopped(memberDir: MemberDirectory, copies: BackendCopies): Promise<StoppedMember> {
  const { name, directory } = memberDir;
  const storeFolder = findStoreFolder(directory);
  const stampBefore = await modificationStamp(storeFolder);
  const inspected = await inspect(memberDir, copies).catch((error: unknown) => ({ name, findings: [failureFinding(error)] }));
  if ((await modificationStamp(storeFolder)) === stampBefore) return inspected;
  const fix = "stop the member that uses this directory, or verify the running member: trimast verify --endpoints URL";
  return { name, findings: [unknownFinding("directory", `${directory} changed while it was read`, fix)] };
}

/** Converts an error of the inspection to a finding. The first two kinds of error would also be thrown at startup. */
function failureFinding(error: unknown): Finding {
  if (error instanceof StartRefused) return unsoundFinding("start", `the next startup will fail: ${error.refusal.what}`, error.refusal.fix);
  if (error instanceof WrongDirectory) return unsoundFinding("start", `the next startup will fail: ${error.message}`);
  if (error instanceof WalTooNew || error instanceof BackendTooNew)
    return unknownFinding("directory", error.message, "verify it with the Trimast version that wrote it");
  return unreadableFinding("directory", error);
}

async function inspect(memberDir: MemberDirectory, copies: BackendCopies): Promise<StoppedMember> {
  const { name, directory, configured } = memberDir;
  const restore = configured && diagnoseRestoreInPlace(dirname(directory));
  if (restore !== undefined) return { name, findings: [unsoundFinding("start", restore.what, restore.fix)] };
  throwIfRestoreUnfinished(directory);
  if (configured !== undefined) throwIfDataLost(dirname(directory), configured.cluster, [name]);

  // Handle a missing directory first, because `createNodeDisk` would create it.
  if (statSync(directory, { throwIfNoEntry: false }) === undefined) {
    const id = configuredIds(memberDir)?.id ?? UNKNOWN_MEMBER_ID;
    return { name, findings: [noDataFinding(toAdviceTarget(memberDir, id))] };
  }

  const disk = readOnlyDisk(await createNodeDisk(requireStoreFolder(directory)));
  const ids = await resolveIds(memberDir, disk);
  if (ids === undefined) return { name, findings: [unsoundFinding("directory", UNKNOWN_MEMBER_DETAIL, UNKNOWN_MEMBER_FIX)] };
  const scan = await readMemberDirectory(memberDir, { disk, ids, copies });
  await scan.wal?.close();

  const { state } = scan;
  const member = toAdviceTarget(memberDir, ids.id, state?.members.get(ids.id));
  // The findings predict the next startup, whose command-line flags are known only from cluster.json.
  const areFlagsKnown = configured !== undefined;
  const findings = [
    ...describeMemberScan(scan, { member, areFlagsKnown, hasSeparateWalDir: hasSeparateWalDir(directory) }),
    ...(await unfinishedRepairFindings(disk)),
    ...(state === undefined ? [] : alarmFindings(state)),
  ];
  if (state === undefined) return { name: member.name, findings, ids };
  const intactData = { replica: toReplica({ ...memberDir, name: member.name }, state), members: state.members.list() };
  return { name: member.name, findings, ids, intactData };
}

const UNKNOWN_MEMBER_DETAIL = "the member's ID cannot be read from the WAL or from the term and vote files (promise.1 and promise.2)";
const UNKNOWN_MEMBER_FIX =
  "if the cluster has other members, remove this member, move its directory away and add it again. Otherwise, restore a snapshot";

/** Collects what a finding needs to suggest a fix, such as the commands that rejoin this member or force a new cluster from it. */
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

/** Returns the IDs that startup would use. */
async function resolveIds(memberDir: MemberDirectory, disk: Disk): Promise<Ids | undefined> {
  const { configured } = memberDir;
  // Only a member that joined later or was restored has an identity file. Its IDs cannot be derived from the configuration.
  const hasIdentityFile = (await disk.readFile(IDENTITY_FILE)) !== undefined;
  const idsFromConfig = hasIdentityFile ? undefined : configuredIds(memberDir);

  // An initial member of a single-machine cluster always uses the IDs from the configuration.
  const isSingleMachine = configured !== undefined && !hasRemoteMasters(configured.cluster, configured.master);
  if (isSingleMachine && !hasIdentityFile) return idsFromConfig;

  // Any other member prefers the IDs in its term and vote files or in its WAL.
  const storedIds = await readMemberIdentity(disk, WAL_DIRECTORY).catch((error: unknown) => {
    if (error instanceof WalCorrupt) return undefined;
    throw error;
  });
  return storedIds === undefined ? idsFromConfig : { id: memberId(storedIds.memberId), clusterId: clusterId(storedIds.clusterId) };
}

/** Runs startup's scan of the WAL and the backend, but on the read-only disk and on a copy of the backend. */
function readMemberDirectory(
  memberDir: MemberDirectory,
  from: { readonly disk: Disk; readonly ids: Ids; readonly copies: BackendCopies },
): Promise<MemberScan> {
  const { disk, ids, copies } = from;
  const idsFromConfig = configuredIds(memberDir);
  const initialMembers = memberDir.configured === undefined ? [] : bootstrapMembers(memberDir.configured.cluster);
  // A member that joined later or was restored has other IDs, and its log does not start from the configured member list.
  const isBootstrapMember = idsFromConfig?.id === ids.id && idsFromConfig.clusterId === ids.clusterId;
  // Seeds are the peers that a member contacts before its log tells it the membership.
  const seeds = initialMembers.filter((m) => m.id !== idsFromConfig?.id);
  const store = memberDir.configured?.cluster.store ?? DEFAULT_STORE;
  return scanMemberStorage(
    {
      host: { disk, log: SILENT },
      config: { ...store, ...ids, initialMembers: isBootstrapMember ? initialMembers : [], seeds, forceNewCluster: false },
      walDirectory: WAL_DIRECTORY,
      openWal,
      openBackend: () => copies.open(join(findStoreFolder(memberDir.directory), "backend")),
      // The read-only disk rejects this removal.
      discardBackend: () => disk.remove("backend"),
      beginLoad,
      mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    },
    { hooks: { onQuotaExceeded: () => {} } },
  );
}

/** A repair sets damaged files aside (quarantines them) and deletes them when it is done, so any that remain show an unfinished repair. */
async function unfinishedRepairFindings(disk: Disk): Promise<readonly Finding[]> {
  const paths = [...(await listQuarantined(disk, ".")), ...(await listQuarantined(disk, WAL_DIRECTORY))];
  if (paths.length === 0) return [];
  const fix = "start the member: it removes these files once it has verified their replacements";
  return [unsoundFinding("repair", `an earlier repair has not finished, and the damaged files still exist: ${paths.join(", ")}`, fix)];
}

const alarmFindings = ({ mvcc, members }: LoadedState): readonly Finding[] =>
  mvcc.alarms().map(({ alarm, memberId: id }) => alarmFinding(alarm, memberNameById(members.list(), memberId(id))));

/** In an alarm, the member ID 0 stands for all members. */
export const memberNameById = (members: readonly Member[], id: MemberId): string =>
  id === 0n ? "all members" : members.find((m) => m.id === id)?.name || hexId(id);

/** Members are compared by their hashes, as with etcd's HashKV. A stopped member can be compared up to its latest revision. */
function toReplica({ name, directory }: MemberDirectory, { mvcc, appliedIndex }: LoadedState): Replica {
  const hashAt = async (revision: number): Promise<HashKvResult> => {
    const run = mvcc.beginHash(revision);
    for (;;) {
      // Each step hashes a limited number of records, and only the last step returns a result.
      const result = run.step(MEMBER_LIMITS.HASH_RECORDS);
      if (result !== undefined) return result;
    }
  };
  return { name, directory, appliedIndex, revision: mvcc.revision(), compareRevision: mvcc.revision(), hashAt };
}

/** promise.1 and promise.2 are the two copies of the stored Raft term and vote. */
const MEMBER_FILES = [WAL_DIRECTORY, "backend", "promise.1", "promise.2"] as const;
export const looksLikeMember = (directory: string): boolean =>
  MEMBER_FILES.some((name) => existsSync(join(findStoreFolder(directory), name)));
