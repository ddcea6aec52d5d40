import { existsSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { isIgnoredFile, readClusterFile, readMark, updateClusterFile, writeStartRecord } from "../../cluster/directory/index.js";
import { withFreePorts } from "../../cluster/processes/index.js";
import { type ClusterSpec, shippedCluster } from "../../cluster/settings/index.js";
import { SILENT } from "../../lib/host/index.js";
import { BackupUnreadable } from "../../master/backups/index.js";
import { CliError, type ExitCode } from "../errors.js";
import { wholeNumber } from "../kv/values.js";
import type { Out } from "../out.js";
import { ok, warn } from "../style.js";
import { up } from "../up/up.js";
import { restoreInto } from "../../operations/restore/index.js";

export interface ReplayFlags {
  readonly toRevision?: string;
  readonly dataDir?: string;
  readonly detach?: boolean;
}

/** Beside the cluster that people have in `.trimast`. */
const DATA_DIR = ".trimast-replay";
/** The API forgets no history for two of these. Node's timers reach 24 days. */
const HISTORY_MS = 7 * 86_400_000;

export async function replay(file: string, flags: ReplayFlags, out: Out): Promise<ExitCode> {
  const dataDir = flags.dataDir ?? DATA_DIR;
  const toRevision = flags.toRevision === undefined ? undefined : wholeNumber(flags.toRevision, "--to-revision");
  if (!existsSync(file)) throw new CliError("TE0604", `there is no file ${file}`, { fix: "trimast record FILE makes one" });
  if (!isUnused(dataDir)) throw new CliError("TE0602", `${dataDir} exists, and a recording is replayed into a new directory`);
  const spec = await stillCluster();
  const [master] = spec.masters;
  const name = master?.name ?? "";
  const facts = await restoreInto(dataDir, [name], async (restoration) => {
    const { replayRecording } = await import("../../operations/member-data/index.js");
    const member = { cluster: spec, name, dataDir: join(dataDir, name), log: SILENT, stageOnly: true };
    const replayed = await replayRecording({ ...member, file, toRevision }).catch(notReplayed);
    restoration.publish();
    writeStartRecord(member.dataDir, { id: replayed.memberId, clusterId: replayed.clusterId });
    updateClusterFile(dataDir, () => ({ formatVersion: 1, spec, origin: file, recording: resolve(file), masters: [], addedNodes: [] }));
    return replayed;
  });
  out.print(ok(out.style, `${file}: as it was at revision ${facts.revision}; it knows ${facts.from} to ${facts.to}`));
  if (facts.ending !== "whole") out.complain(warn(out.errorStyle, `${file} is ${facts.ending}: what comes behind that is not known`));
  if (facts.encrypted > 0) out.complain(warn(out.errorStyle, `${facts.encrypted} objects are left out: their values are encrypted`));
  return up({ dataDir, ...(flags.detach === undefined ? {} : { detach: flags.detach }) }, out);
}

/** New, empty, or left by a replay that was interrupted. */
function isUnused(dataDir: string): boolean {
  if (!existsSync(dataDir)) return true;
  if (!statSync(dataDir).isDirectory()) return false;
  if (typeof readMark(dataDir) !== "object") return readdirSync(dataDir).every(isIgnoredFile);
  // The mark may be that of a restore into a real cluster's directory.
  const file = readClusterFile(dataDir);
  return file === undefined || file.recording !== undefined;
}

function notReplayed(error: unknown): never {
  if (!(error instanceof BackupUnreadable)) throw error;
  throw new CliError("TE0604", error.message, { cause: error });
}

/** One master with the API on free ports. Without loops and nodes, nothing acts on what was recorded. */
async function stillCluster(): Promise<ClusterSpec> {
  const spec = await withFreePorts(shippedCluster(1));
  return { ...spec, loops: [], nodes: 0, historyMs: HISTORY_MS };
}
