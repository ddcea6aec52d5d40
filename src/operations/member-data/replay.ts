import {
  type ChangeRecord,
  type Ending,
  type KeyRecord,
  openRecording,
  type ReadAt,
  RecordingUnreadable,
  readRecording,
  type Start,
} from "../../dashboard/recording/index.ts";
import { type Bytes, concatBytes, index, latin1, NO_LEASE, term, utf8 } from "../../lib/base/index.ts";
import { BackupUnreadable } from "../../master/backups/index.ts";
import type { BackupRecord } from "../../master/backups/read/index.ts";
import { encodeNumbers, encodeRecord, META_COMPACT, recordKey } from "../../store/mvcc/index.ts";
import { type NewMember, type Restored, stageMember, whileMarked } from "./new-member.ts";

export interface ReplayOptions extends Omit<NewMember, "bumpRevision"> {
  readonly file: string;
  /** Default: the last one that was recorded. */
  readonly toRevision: number | undefined;
}
export interface RecordingFacts {
  readonly start: Start;
  /** What can be replayed: the oldest revision of which all keys are known, and the last one. */
  readonly from: number;
  readonly to: number;
  readonly ending: Ending;
  /** Keys whose values only the recorded cluster can read. */
  readonly encrypted: number;
}
export interface Replayed extends Restored, RecordingFacts {}

/** Makes a member that knows the recorded history up to a revision, each change at its own revision. */
export const replayRecording = (options: ReplayOptions): Promise<Replayed> => whileMarked(options, () => stageRecording(options));

async function stageRecording({ file, toRevision, ...member }: ReplayOptions): Promise<Replayed> {
  const open = openRecording(file);
  try {
    const { bases, sealed, ...facts } = survey(open.read);
    const asked = toRevision ?? facts.to;
    const base = bases.findLast(({ revision, to }) => revision <= asked && asked <= to);
    if (base === undefined) {
      const known = bases.map(({ revision, to }) => (revision === to ? `${to}` : `${Math.max(1, revision)} to ${to}`)).join(", ");
      throw new BackupUnreadable(
        known === "" ? "it ends before the store's state was complete" : `it knows no revision ${asked}, but ${known}`,
      );
    }
    const records = (): Iterable<BackupRecord> => pairsOf(open.read, { base, to: asked, sealed });
    return { ...facts, ...(await stageMember({ ...member, bumpRevision: 0 }, { records, checksum: () => `recording at ${asked}` })) };
  } catch (error) {
    if (!(error instanceof RecordingUnreadable || error instanceof BackupUnreadable)) throw error;
    throw new BackupUnreadable(`${file}: ${error.message}`, { cause: error });
  } finally {
    open.close();
  }
}

/** A complete state of the store, and how far the changes behind it reach. `at`: it is the so-manyth. */
interface Base {
  readonly at: number;
  readonly revision: number;
  readonly to: number;
}

/** What the file holds. The first state is not the last one if the store forgot its history while it was read. */
function survey(read: ReadAt): RecordingFacts & { readonly bases: readonly Base[]; readonly sealed: ReadonlySet<string> } {
  const bases: Base[] = [];
  const sealed = new Set<string>();
  let start: Start | undefined;
  let begun = { at: -1, revision: 0 };
  const records = readRecording(read);
  let next = records.next();
  for (; !next.done; next = records.next()) {
    const record = next.value;
    if ("value" in record && isEncrypted(record.value)) sealed.add(latin1(record.key));
    if (record.kind === "recording") start ??= record;
    else if (record.kind === "base") begun = { at: begun.at + 1, revision: record.revision };
    else if (record.kind === "baseEnd") bases.push({ ...begun, to: begun.revision });
    else if (record.kind === "change") {
      const last = bases.at(-1);
      if (last?.at === begun.at) bases[bases.length - 1] = { ...last, to: record.revision };
    }
  }
  const [first, last] = [bases[0], bases.at(-1)];
  return {
    start: start as Start,
    from: Math.max(1, first?.revision ?? 0),
    to: last?.to ?? 0,
    ending: next.value,
    encrypted: sealed.size,
    bases,
    sealed,
  };
}

/** How values begin that the API encrypts. */
const ENCRYPTED = "k8s:enc:";
const isEncrypted = (value: Bytes): boolean => latin1(value.subarray(0, ENCRYPTED.length)) === ENCRYPTED;
/** An API without the recorded one's keys does not start over values that it cannot read: their whole history is put aside. */
const ASIDE = utf8("/trimast.dev/encrypted");

interface Wanted {
  readonly base: Base;
  readonly to: number;
  readonly sealed: ReadonlySet<string>;
}
/** The records of a store that has this history. Leases are left out: no client renews them, so their keys would vanish. */
function* pairsOf(read: ReadAt, { base, to, sealed }: Wanted): Generator<BackupRecord> {
  yield { kind: "checkpoint", checkpoint: { index: index(0), term: term(0), members: () => [] } };
  if (base.revision > 0) yield { kind: "pair", key: META_COMPACT, value: encodeNumbers(base.revision) };
  let at = -1;
  /** Records of one transaction are numbered. Those of the state only have to differ: which others were written with them is forgotten. */
  let sub = 0;
  let main = 0;
  const storedRecord = ({ key, value, created, version, revision }: KeyRecord | ChangeRecord): Bytes => {
    const at = sealed.has(latin1(key)) ? concatBytes([ASIDE, key]) : key;
    // A deletion has nothing but its key.
    return encodeRecord({ key: at, value, createRevision: created, modRevision: version === 0 ? 0 : revision, version, lease: NO_LEASE });
  };
  for (const record of readRecording(read)) {
    if (record.kind === "base") at++;
    if (at !== base.at || (record.kind !== "key" && record.kind !== "change")) continue;
    if (record.revision > to) return;
    if (record.kind === "change") {
      sub = record.revision === main ? sub + 1 : 0;
      main = record.revision;
      yield { kind: "pair", key: recordKey(main, sub), value: storedRecord(record) };
    } else yield { kind: "pair", key: recordKey(record.revision, sub++), value: storedRecord(record) };
  }
}
