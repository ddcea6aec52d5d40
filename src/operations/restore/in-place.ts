import { join } from "node:path";
import { detectClusterKind, findStoreFolder, isRemoteMaster, planFormerData } from "../../cluster/directory/index.ts";
import { RESTORE_REVISION_BUMP } from "../../cluster/limits/index.ts";
import { servesApi } from "../../cluster/members/index.ts";
import { advise, buildProvenance } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { hasOtherKeys } from "../../master/backups/index.ts";
import { OperationError } from "../base/index.ts";
import { observeLocalCluster, requireClusterFile } from "../observe/index.ts";
import { validateNewlyReferencedFiles } from "../start/index.ts";
import { planRestore } from "./plan.ts";
import { type PreparedRestore, readKeysSource } from "./prepare.ts";
import { type RestoredSnapshot, type SnapshotOptions, writeSnapshot } from "./restore.ts";
import { checkArchivedVolumes } from "./staged-volumes.ts";

// These are the steps of `snapshot restore --in-place` that read and write data. `operations/lifecycle` stops and starts the cluster.

export type InPlaceOptions = Pick<SnapshotOptions, "file" | "dataDir" | "from" | "command">;

export interface RestoredInPlace extends RestoredSnapshot {
  /** The name of the folder, in each master's directory, that has its former data. */
  readonly formerFolder: string;
}

const OTHER_KEYS_WARNING = "the backup's cluster had other keys. This one keeps its own, and rejects the tokens in the backup's Secrets";

/** Runs all checks, and writes nothing. The cluster may be running. */
export async function prepareInPlace({ file, dataDir, from }: InPlaceOptions): Promise<PreparedRestore> {
  const existing = requireClusterFile(dataDir);
  const memberNames = existing.spec.masters.map(({ name }) => name);
  const kind = detectClusterKind(dataDir);
  const hasOtherLayout = memberNames.some((name) => findStoreFolder(join(dataDir, name)) !== join(dataDir, name));
  if (kind !== "up" || hasOtherLayout || existing.spec.masters.some((master) => isRemoteMaster(dataDir, master)))
    throw new OperationError("usage", `--in-place needs a cluster of trimast up, with all its masters in ${dataDir}`, {
      fix: `stop all masters, and restore into a new directory: ${advise("allDataLost", kind === "up" ? "master" : kind, { dataDir: "NEW" })}`,
    });
  const keysSource = readKeysSource(file, { from, dataDir });
  // The cluster keeps its own encryption configuration wherever the backup's was, because the check below tries its keys on the data.
  const ownEncryption = omitUndefined({ encryptionConfig: existing.spec.encryptionConfig });
  const backup = keysSource && { spec: { ...keysSource.backup.spec, ...ownEncryption }, origin: keysSource.path };
  const plan = planRestore({ existing, backup });
  const { checkBackupCanBeServed } = await import("../member-data/index.ts");
  const release = await checkBackupCanBeServed(file, { encryptionConfig: plan.spec.encryptionConfig });
  await validateNewlyReferencedFiles(plan.spec, existing.spec);
  await checkArchivedVolumes(file, dataDir);
  const warnings = [...plan.warnings, ...(keysSource && hasOtherKeys(dataDir, keysSource.backup) ? [OTHER_KEYS_WARNING] : [])];
  warnings.push(...(await describeReleaseChange(dataDir, release.name)));
  const { spec, origin } = plan;
  return {
    mode: "inPlace",
    spec,
    origin,
    provenance: buildProvenance(spec, plan),
    warnings,
    memberNames,
    keysSource,
    existingCluster: existing,
  };
}

/** The store records the release of Kubernetes, so the restored data replaces it. Only a running master reports the current one. */
async function describeReleaseChange(dataDir: string, restoredRelease: string): Promise<readonly string[]> {
  const view = await observeLocalCluster(dataDir);
  const current = view.members.map(({ status }) => status?.kubernetes?.release).find((release) => release !== undefined);
  if (!servesApi(view) || current === restoredRelease) return [];
  const change = current === undefined ? "which may not be its current release" : `instead of ${current}`;
  return [`with the backup's data, the cluster will serve Kubernetes ${restoredRelease}, ${change}`];
}

/** Replaces the data of the stopped masters. If it rejects, they have their former data. */
export async function writeInPlace(options: InPlaceOptions, prepared: PreparedRestore): Promise<RestoredInPlace> {
  const { dataDir } = options;
  const { estimateRevision } = await import("../member-data/index.ts");
  // Clients list again only if their revision is compacted, so the restored store must begin above every revision that they have seen.
  const formerRevision = await estimateRevision(prepared.memberNames.map((name) => join(dataDir, name)));
  const warnings =
    formerRevision === undefined ? ["the former data cannot be read, so its revision is unknown: restart the cluster's clients"] : [];
  const former = planFormerData(dataDir, prepared.memberNames);
  const revisionMin = (formerRevision ?? 0) + RESTORE_REVISION_BUMP;
  const restored = await writeSnapshot({ ...options, wantsAutoPorts: false }, { ...prepared, warnings, former, revisionMin });
  return { ...restored, formerFolder: former.folder };
}
