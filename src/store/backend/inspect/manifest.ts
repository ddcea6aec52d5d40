import { BackendDamaged } from "../types.ts";
import { FieldReader } from "./encoding.ts";
import type { RecordFile } from "./records.ts";

// Parses LevelDB's MANIFEST, the log of version edits that lists the table and log files of a database. The backend
// uses it to verify those files before LevelDB opens them.

export interface LiveTable {
  readonly number: number;
  readonly level: number;
  readonly bytes: number;
}

/** The files that make up the database. LevelDB deletes all others when it opens. */
export interface Manifest {
  /** Logs from this number on are not in a table yet; 0 before the first log exists. */
  readonly logNumber: number;
  readonly tables: readonly LiveTable[];
}

/** Each record of a MANIFEST is an edit: a sequence of fields, each after one of these tags. */
const TAG = { comparator: 1, log: 2, nextFile: 3, lastSequence: 4, compactPointer: 5, deletedTable: 6, newTable: 7, previousLog: 9 };

interface ManifestState {
  logNumber: number | undefined;
  /** Tables are keyed by level and number, because one edit moves a table by deleting it from one level and adding it to the next. */
  readonly tables: Map<string, LiveTable>;
}

/** Applies all edits. Throws BackendDamaged. */
export function replayManifest(records: RecordFile["records"], path: string): Manifest {
  const state: ManifestState = { logNumber: undefined, tables: new Map() };
  for (const fragments of records) {
    const fields = new FieldReader(Buffer.concat(fragments), path);
    while (!fields.isAtEnd) applyField(state, fields, path);
  }
  if (state.logNumber === undefined) throw new BackendDamaged(`${path} is truncated: it has no log number`);
  return { logNumber: state.logNumber, tables: [...state.tables.values()] };
}

function applyField(state: ManifestState, fields: FieldReader, path: string): void {
  const tag = fields.readVarint();
  switch (tag) {
    case TAG.log:
      state.logNumber = fields.readVarint();
      return;
    case TAG.deletedTable:
      state.tables.delete(`${fields.readVarint()}/${fields.readVarint()}`);
      return;
    case TAG.newTable: {
      const table = { level: fields.readVarint(), number: fields.readVarint(), bytes: fields.readVarint() };
      state.tables.set(`${table.level}/${table.number}`, table);
      // Skip the table's lowest and highest key.
      fields.readLengthPrefixed();
      fields.readLengthPrefixed();
      return;
    }
    case TAG.comparator:
      fields.readLengthPrefixed();
      return;
    case TAG.compactPointer:
      fields.readVarint();
      fields.readLengthPrefixed();
      return;
    case TAG.nextFile:
    case TAG.lastSequence:
    case TAG.previousLog:
      fields.readVarint();
      return;
    default:
      throw new BackendDamaged(`${path} has a field with the unknown tag ${tag}`);
  }
}
