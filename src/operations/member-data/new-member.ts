import { join } from "node:path";
import { RestoreTransaction, STAGING_FOLDER } from "../../cluster/directory/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { type ClusterId, check, hexId, type Index, index, type Term, term } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";
import { BackupUnreadable } from "../../master/backups/index.ts";
import { type BackupRecord, type BackupRecords, forEachRecord } from "../../master/backups/read/index.ts";
import { COST, clusterIdOf, createPasswords, listBootstrapMembers, memberIdOf, restoredClusterId } from "../../master/process/index.ts";
import { type Backend, openLevelBackend, type Replacement } from "../../store/backend/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import type { EtcdTail, RestoredMembers } from "../../store/etcd/database/index.ts";
import { writeIdentity } from "../../store/etcd/guard/index.ts";
import { beginIncarnation, ClusterMembers, restoredSource, SUPPORTED_CLUSTER_VERSION } from "../../store/etcd/member/index.ts";
import {
  beginLoad,
  encodeNumbers,
  META_ALARM,
  META_COMPACT,
  MVCC_FROM,
  MVCC_TO,
  recordRevision,
  StoreContradiction,
} from "../../store/mvcc/index.ts";
import type { HardState, LogPosition } from "../../store/raft/index.ts";
import { createWal } from "../../store/wal/index.ts";
import { copyDurably } from "./copy-durably.ts";

export interface NewMember {
  /** The new cluster. Every member is written from the same records with the same cluster. */
  readonly cluster: ClusterSpec;
  readonly name: string;
  /** The member's own directory. */
  readonly dataDir: string;
  /** Raises the revision by so much and marks all before as compacted: clients that saw revisions which the backup does not have never
   *  see one of them again with another meaning, and watchers are told to list anew. 0: not. */
  readonly bumpRevision: number;
  readonly log: Log;
  /** The caller has marked the cluster's directory, and moves the files of all members into place when all are written. */
  readonly stageOnly?: boolean;
  /**
   * The ID of the cluster that this one replaces. It makes the new ID differ even if that cluster was restored from the same backup. All
   * members need the same value.
   */
  readonly replaces?: string;
  /** The new cluster's ID, if it has one member. By default the ID is derived from the source, so it is the same on every machine. */
  readonly clusterId?: ClusterId;
  /** @internal These members get a copy of this one's backend, which is quicker than filling their own. They need `stageOnly`. */
  readonly others?: readonly { readonly name: string; readonly dataDir: string; readonly onStaged: (memberId: string) => void }[];
  /** @internal The members that etcdutl has chosen, with their IDs. They replace those of `cluster`. */
  readonly membership?: RestoredMembers;
}

export interface Restored {
  readonly revision: number;
  readonly pairs: number;
  readonly clusterId: string;
  readonly memberId: string;
}

export interface MemberSource {
  /** The values are kept until they are written, so their buffers must not be reused. */
  readonly records: () => BackupRecords | Promise<BackupRecords>;
  /** What a real etcd's log has beyond them. */
  readonly tail?: EtcdTail;
  /** Identifies the source, and goes into the new cluster's ID. It is called after the records were read. */
  readonly checksum: () => string;
  readonly onPair?: (key: string, value: Uint8Array) => void;
  /** If set, it is called after the records were read, and its result replaces `bumpRevision`. */
  readonly chooseBump?: (revision: number) => number;
  /** Selects the pairs to leave out. It must select all records of a key, and needs a bump, which hides the gaps in the history. */
  readonly isOmitted?: (key: string, value: Uint8Array) => boolean;
}

/** Pairs handed to the backend at once. */
const BATCH_PAIRS = 1_000;
/** A log that begins behind index 1 has all of the history, and a damaged state would be made anew from it: there is none here. */
const FIRST_INDEX = 2;

/** Runs `stage` while the member's directory is marked as `restoring`, then moves what it wrote into place. An error leaves nothing. */
export async function whileMarked<T>(
  { dataDir, stageOnly }: Pick<NewMember, "dataDir" | "stageOnly">,
  stage: () => Promise<T>,
): Promise<T> {
  if (stageOnly) return stage();
  const restoration = RestoreTransaction.begin(dataDir, { members: ["."] });
  try {
    const result = await stage();
    restoration.publish();
    restoration.finish();
    return result;
  } catch (error) {
    restoration.rollBack();
    throw error;
  }
}

/**
 * Writes into the staging folder what a member would find after a clean stop: a checkpoint with the records under new members, and a log
 * that begins right after it.
 */
export async function stageMember(options: NewMember, source: MemberSource): Promise<Restored> {
  const { dataDir, others = [] } = options;
  const stagingOf = (directory: string): string => join(directory, STAGING_FOLDER);
  try {
    return await whileLocked(dataDir, async () => {
      const state = await writeBackend({ ...options, dataDir: stagingOf(dataDir) }, source);
      for (const other of others)
        await whileLocked(other.dataDir, async () => {
          await copyDurably(join(stagingOf(dataDir), "backend"), join(stagingOf(other.dataDir), "backend"));
          other.onStaged(await writeOwnFiles({ ...options, name: other.name, dataDir: stagingOf(other.dataDir) }, state));
        });
      const memberId = await writeOwnFiles({ ...options, dataDir: stagingOf(dataDir) }, state);
      return { revision: state.revision, pairs: state.pairs, clusterId: hexId(state.clusterId), memberId };
    });
  } catch (error) {
    // Each record reads well, and together they cannot be what a store had.
    if (!(error instanceof StoreContradiction)) throw error;
    throw new BackupUnreadable(error.message, { cause: error });
  }
}

/** All members of the new cluster begin with this state. */
interface SharedState {
  readonly revision: number;
  readonly pairs: number;
  readonly clusterId: ClusterId;
  readonly foundersId: ClusterId;
  readonly start: LogPosition;
  readonly hardState: HardState;
}

/** Writes the log and the identity of one member, and returns its ID. */
async function writeOwnFiles({ dataDir, cluster, name, log, membership }: NewMember, state: SharedState): Promise<string> {
  const { clusterId, foundersId, start, hardState } = state;
  const spec = cluster.masters.find((m) => m.name === name);
  check(spec !== undefined, `no master named ${name}`);
  const memberId = membership?.self.id ?? memberIdOf(spec.advertisePeerUrls, cluster.store.token);
  const disk = await createNodeDisk(dataDir);
  await (await createWal({ disk, directory: "wal", log, identity: { clusterId, memberId }, start, hardState })).close();
  await writeIdentity(disk, { id: memberId, clusterId, restoreFlagsClusterId: foundersId });
  return hexId(memberId);
}

async function writeBackend(options: NewMember, source: MemberSource): Promise<SharedState> {
  const { dataDir, cluster, log } = options;
  const disk = await createNodeDisk(dataDir);
  const founders = options.membership?.members ?? listBootstrapMembers(cluster);
  const foundersId = clusterIdOf(founders.map((m) => m.id));
  const backend = await openLevelBackend({ log, disk, directory: "backend", nativeDirectory: join(dataDir, "backend") });
  try {
    const chooseId = (bumpRevision: number): ClusterId =>
      options.clusterId ?? restoredClusterId(foundersId, [source.checksum(), bumpRevision, options.replaces ?? ""]);
    return { ...(await fillBackend(backend, source, { founders, chooseId, bumpRevision: options.bumpRevision })), foundersId };
  } finally {
    await backend.close();
  }
}

interface NewCluster extends Pick<NewMember, "bumpRevision"> {
  readonly founders: readonly Member[];
  readonly chooseId: (bumpRevision: number) => ClusterId;
}

/** Replaces the backend's contents with a checkpoint that has the source's records and the new cluster's members. */
export async function fillBackend(backend: Backend, source: MemberSource, cluster: NewCluster): Promise<Omit<SharedState, "foundersId">> {
  const replacement = await backend.beginReplace();
  const { at, pairs, bumpRevision } = await fill(cluster, source, replacement);
  const members = new ClusterMembers(cluster.chooseId(bumpRevision), cluster.founders);
  members.clusterVersion = SUPPORTED_CLUSTER_VERSION;
  await replacement.commit({ appliedIndex: at.index, appliedTerm: at.term, state: members.encode() });
  // This loads all of it as a start does, so what a start would refuse is refused here.
  const hashPassword = createPasswords(COST.normal).hash;
  const replay = { backend, members, beginLoad, mvccRange: { from: MVCC_FROM, to: MVCC_TO }, hashPassword };
  const loaded = await restoredSource(replay, source.tail ?? { entries: [], alarms: [] });
  // The log is each member's own, and `stageMember` writes it.
  const { base, hardState } = await beginIncarnation(loaded, { backend, beginLog: async () => {} });
  return { revision: loaded.state.mvcc.revision(), pairs, clusterId: members.clusterId, start: base, hardState };
}

/** Returns the lowest revision that a store with this record can have. */
export const revisionOf = ({ key, value }: Extract<BackupRecord, { kind: "pair" }>): number =>
  key === META_COMPACT ? Number(Buffer.from(value).readBigUInt64BE(0)) : (recordRevision(key)?.main ?? 0);

interface Filled {
  readonly at: { readonly index: Index; readonly term: Term };
  readonly pairs: number;
  readonly bumpRevision: number;
}

async function fill(
  options: NewCluster,
  { records, onPair, chooseBump, isOmitted }: MemberSource,
  replacement: Replacement,
): Promise<Filled> {
  let at = { index: index(FIRST_INDEX), term: term(1) };
  let revision = 1;
  let pairs = 0;
  let batch: (readonly [string, Uint8Array])[] = [];
  let compactionMark: Uint8Array | undefined;
  let writing: Promise<void> | undefined;
  // The backend writes one batch on its own thread while the next one is read.
  const flush = async (): Promise<void> => {
    await writing;
    writing = replacement.put(batch);
    batch = [];
    // A failure is thrown by the next wait for this batch.
    writing.catch(() => {});
  };
  await forEachRecord(await records(), (record) => {
    if (record.kind === "checkpoint") {
      const { checkpoint } = record;
      at = { index: index(Math.max(FIRST_INDEX, checkpoint.index)), term: term(Math.max(1, checkpoint.term)) };
    }
    // Alarms name members that are no more; the compaction mark is written once the revision is known.
    if (record.kind !== "pair" || record.key.startsWith(META_ALARM)) return undefined;
    onPair?.(record.key, record.value);
    revision = Math.max(revision, revisionOf(record));
    if (record.key === META_COMPACT) compactionMark = record.value;
    else if (!isOmitted?.(record.key, record.value)) {
      pairs++;
      batch.push([record.key, record.value]);
    }
    return batch.length >= BATCH_PAIRS ? flush() : undefined;
  });
  const bumpRevision = chooseBump?.(revision) ?? options.bumpRevision;
  if (bumpRevision > 0) batch.push([META_COMPACT, encodeNumbers(revision + bumpRevision)]);
  else if (compactionMark !== undefined) {
    pairs++;
    batch.push([META_COMPACT, compactionMark]);
  }
  if (batch.length > 0) await flush();
  await writing;
  return { at, pairs, bumpRevision };
}
