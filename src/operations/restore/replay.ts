import { existsSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { isIgnoredFile, readClusterFile, readRestoreMarker, updateClusterFile, writeStartRecord } from "../../cluster/directory/index.ts";
import { withFreePorts } from "../../cluster/processes/index.ts";
import { type ClusterSpec, defaultClusterSpec } from "../../cluster/settings/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { BackupUnreadable } from "../../master/backups/index.ts";
import { OperationError } from "../base/index.ts";
import type { Replayed } from "../member-data/index.ts";
import { restoreInto } from "./target.ts";

export interface ReplayOptions {
  readonly file: string;
  readonly dataDir: string;
  /** Default: the last revision that was recorded. */
  readonly toRevision: number | undefined;
  /** The command line of this replay. If the replay is interrupted, the next startup suggests rerunning it. */
  readonly command: string;
}

/**
 * The API server's compaction interval. It is long, so that the replayed history stays available (for up to two
 * intervals), but it must stay below the 24 days that Node.js timers allow.
 */
const HISTORY_MS = 7 * 86_400_000;

/**
 * Creates a new single-master cluster from a recording, which is a file of store changes that `trimast record` has
 * captured, so that its history can be inspected with kubectl. It never replaces an existing cluster.
 */
export async function restoreRecording({ file, dataDir, toRevision, command }: ReplayOptions): Promise<Replayed> {
  if (!existsSync(file))
    throw new OperationError("recordingUnreadable", `there is no file ${file}`, { fix: "create a recording with trimast record FILE" });
  if (!isUnused(dataDir))
    throw new OperationError("directoryNotEmpty", `${dataDir} exists, and a recording can only be replayed into a new directory`, {
      fix: "choose another --data-dir",
    });
  const spec = await buildReplaySpec();
  const [master] = spec.masters;
  const name = master?.name ?? "";
  return restoreInto(dataDir, { command, members: [name] }, async (transaction) => {
    const { replayRecording } = await import("../member-data/index.ts");
    // With `stageOnly`, the data is written to a staging folder, and `publish` moves it into place.
    const member = { cluster: spec, name, dataDir: join(dataDir, name), log: SILENT, stageOnly: true };
    const replayed = await replayRecording({ ...member, file, toRevision }).catch(throwReplayError);
    transaction.publish();
    // Record that the member has data, as its first startup would, so that a later loss of that data is detected.
    writeStartRecord(member.dataDir, { id: replayed.memberId, clusterId: replayed.clusterId });
    updateClusterFile(dataDir, () => ({ formatVersion: 1, spec, origin: file, recording: resolve(file), masters: [], addedNodes: [] }));
    return replayed;
  });
}

/** A directory is unused if it is missing, empty, or left by an interrupted replay. */
function isUnused(dataDir: string): boolean {
  if (!existsSync(dataDir)) return true;
  if (!statSync(dataDir).isDirectory()) return false;
  // The marker is a file that exists while a restore or a replay is unfinished.
  const marker = readRestoreMarker(dataDir);
  const hasRestoreMarker = marker !== "absent" && marker !== "unreadable";
  if (!hasRestoreMarker) return readdirSync(dataDir).every(isIgnoredFile);
  // The marker may belong to an interrupted restore of a real cluster, which must not be overwritten.
  const file = readClusterFile(dataDir);
  return file === undefined || file.recording !== undefined;
}

function throwReplayError(error: unknown): never {
  if (!(error instanceof BackupUnreadable)) throw error;
  throw new OperationError("recordingUnreadable", error.message, { cause: error });
}

/**
 * Returns the spec of a single master on free ports. It has no controllers, scheduler or nodes, so the recorded objects
 * stay unchanged.
 */
async function buildReplaySpec(): Promise<ClusterSpec> {
  const spec = await withFreePorts(defaultClusterSpec(1));
  return { ...spec, loops: [], nodes: 0, historyMs: HISTORY_MS };
}
