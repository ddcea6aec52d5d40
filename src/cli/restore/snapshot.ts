import { readClusterFile } from "../../cluster/directory/index.js";
import { isSpecialFile } from "../../lib/host/folders/index.js";
import { clusterBackupOf, clusterBackupPath, SnapshotDamaged, writeBackup } from "../../master/backups/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { quoted } from "../hints.js";
import { endpointsOf, type KvFlags, withStore } from "../kv/kv.js";
import type { Out } from "../out.js";
import { bare, megabytes } from "../printers.js";
import { dataDirOf } from "../resolve.js";
import { ok, table } from "../style.js";
import { saveVolumes } from "../../operations/backup/index.js";

export interface SaveFlags extends KvFlags {
  readonly volumes?: boolean;
}

/** Streams a backup to a file that appears under its name only when it is whole. What the store does not hold of the cluster (roles, nodes,
 *  keys) goes into a second file beside it, where its data directory is at hand, and its volumes into a third one if they are asked for. */
export const save = (file: string, flags: SaveFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api }) => {
    const special = [file, clusterBackupPath(file)].find(isSpecialFile);
    if (special !== undefined)
      throw new CliError("TE0002", `${special} is no regular file`, {
        fix: "name a file: a snapshot is read back before it gets its name",
      });
    const began = performance.now();
    const dataDir = dataDirOfCluster(flags);
    if (flags.volumes === true && dataDir === undefined)
      throw new CliError("TE0605", "volumes lie in the cluster's data directory, and these endpoints are of another cluster", {
        fix: "--data-dir DIR, on the machine that has the volumes",
      });
    const own = dataDir === undefined ? undefined : readClusterFile(dataDir);
    const cluster = dataDir === undefined || own === undefined ? undefined : clusterBackupOf(dataDir, own);
    const bytes = await writeBackup({ path: file, chunks: api.snapshot({}), cluster }).catch((error: unknown) => {
      throw error instanceof SnapshotDamaged ? new CliError("TE0601", error.message) : error;
    });
    const clusterFile = cluster && clusterBackupPath(file);
    const took = Math.round(performance.now() - began);
    const volumes = dataDir === undefined ? undefined : await saveVolumes(file, dataDir, flags.volumes === true);
    if (flags.output === "json")
      out.print(JSON.stringify({ file, bytes, ...(clusterFile === undefined ? {} : { clusterFile }), ...volumes?.json }));
    else {
      out.print(ok(out.style, `saved ${file}: ${bytes} bytes in ${took} ms`));
      if (clusterFile !== undefined) out.print(ok(out.style, `saved ${clusterFile}: its roles, nodes and keys; keep the two together`));
      for (const line of volumes?.lines(out.style) ?? []) out.print(line);
      out.print(`    next: trimast snapshot status ${quoted(file)}`);
    }
    return EXIT.done;
  });

/** Only if the snapshot is of this data directory's cluster: `--endpoints` may name another one. */
function dataDirOfCluster(flags: KvFlags): string | undefined {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const cluster = readClusterFile(dataDir);
  const own = cluster?.spec.masters.flatMap((m) => [...m.advertiseClientUrls, ...m.clientUrls]).map(bare) ?? [];
  return cluster !== undefined && endpointsOf(flags).every((url) => own.includes(bare(url))) ? dataDir : undefined;
}

export async function fileStatus(file: string, flags: { readonly output?: string }, out: Out): Promise<ExitCode> {
  const { describeBackup } = await import("../../operations/member-data/index.js");
  const facts = await describeBackup(file);
  if (flags.output === "json") out.print(JSON.stringify(facts, undefined, 2));
  else {
    const { revision, records, index, term, bytes, sha256, members } = facts;
    const rows = {
      revision,
      records,
      index,
      term,
      bytes: `${bytes} (${megabytes(bytes)})`,
      sha256,
      members: members.map((m) => m.name).join(", "),
    };
    out.print(table(Object.entries(rows).map(([k, v]) => [k, String(v)])));
  }
  return EXIT.done;
}
