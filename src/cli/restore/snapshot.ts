import { listVolumes, readClusterFile } from "../../cluster/directory/index.ts";
import { stripHttpScheme } from "../../cluster/settings/index.ts";
import { type SavedBackup, saveBackup } from "../../operations/backup/index.ts";
import { isServedByCluster } from "../../operations/store-tls/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { megabytes } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";
import { explicitEndpoints, type StoreFlags, withStore } from "../store-target.ts";
import { ok, table, warn } from "../style.ts";

export interface SaveFlags extends StoreFlags {
  readonly output?: string;
  readonly volumes?: boolean;
}

/**
 * Implements `trimast snapshot save`, which saves a snapshot of the running store, like `etcdctl snapshot save`. If the cluster runs
 * on this machine, the command also writes a second file (`clusterFile`) with the cluster's settings, nodes and private keys. With
 * --volumes, it adds an archive of the persistent volumes. Together, these files are the backup.
 */
export const saveSnapshot = (file: string, flags: SaveFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api }) => {
    const saved = await saveBackup({ store: api, file, dataDir: await findLocalDataDir(flags), withVolumes: flags.volumes === true });
    if (flags.output === "json") out.print(formatSavedAsJson(file, saved));
    else if (flags.output === "value") {
      // The warnings say what the backup lacks, so they must still reach the user.
      printSaved(file, saved, { ...out, style: out.errorStyle, print: out.complain });
      out.printData(file);
    } else printSaved(file, saved, out);
    return EXIT.done;
  });

const formatSavedAsJson = (file: string, { bytes, clusterFile, volumes, hasPushedImages }: SavedBackup): string =>
  JSON.stringify({
    file,
    bytes,
    clusterFile,
    ...(volumes.kind === "saved" && { volumesFile: volumes.file }),
    ...(volumes.kind === "leftOut" && { missingVolumes: volumes.volumes }),
    ...(hasPushedImages && { missingImages: true }),
  });

function printSaved(file: string, { bytes, tookMs, clusterFile, volumes, hasPushedImages }: SavedBackup, out: Out): void {
  const { style } = out;
  out.print(ok(style, `saved ${file}: ${bytes} bytes in ${Math.round(tookMs)} ms`));
  if (clusterFile !== undefined)
    out.print(ok(style, `saved ${clusterFile}: the cluster's settings, nodes and keys; keep this file with the snapshot`));
  if (volumes.kind === "leftOut")
    out.print(warn(style, `not included in the backup: ${listVolumes(volumes.volumes)}; use --volumes to include them`));
  if (volumes.kind === "saved") {
    out.print(ok(style, `saved ${volumes.file}: ${listVolumes(volumes.volumes)} (${volumes.bytes} bytes)`));
    if (volumes.isChanged)
      out.print(
        warn(style, "volume files changed while they were being copied; for a consistent copy, first scale down the pods that use them"),
      );
  }
  if (hasPushedImages)
    out.print(
      warn(style, "not included in the backup: layers of images that were pushed to this cluster; push them again after a restore"),
    );
  out.print(`    next: ${addNpxIfNeeded("trimast snapshot status")} ${shellQuote(file)}`);
}

/** Returns the local data directory, or undefined if `--endpoints` points to a different cluster than the one in that directory. */
async function findLocalDataDir(flags: StoreFlags): Promise<string | undefined> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const file = readClusterFile(dataDir);
  if (file === undefined) return undefined;
  const clusterUrls = file.spec.masters.flatMap((m) => [...m.advertiseClientUrls, ...m.clientUrls]).map(stripHttpScheme);
  const isOwn = async (url: string): Promise<boolean> =>
    clusterUrls.includes(stripHttpScheme(url)) && (await isServedByCluster({ dataDir, file }, url));
  return (await Promise.all((explicitEndpoints(flags) ?? []).map(isOwn))).includes(false) ? undefined : dataDir;
}

/** Implements `trimast snapshot status`, which verifies a backup and prints its revision and size. */
export async function printSnapshotStatus(file: string, flags: { readonly output?: string }, out: Out): Promise<ExitCode> {
  const { describeBackup } = await import("../../operations/member-data/index.ts");
  const info = await describeBackup(file);
  if (flags.output === "json") out.print(JSON.stringify(info, undefined, 2));
  else {
    const { revision, records, index, term, bytes, sha256, members } = info;
    // `index` and `term` are the snapshot's position in the Raft log.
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
