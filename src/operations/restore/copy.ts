import { existsSync } from "node:fs";
import { findMasters, pkiDirectory, readClusterFile, readRestoreMarker, withCommandLock } from "../../cluster/directory/index.ts";
import { portsOfCluster, withFreePorts } from "../../cluster/processes/index.ts";
import { buildProvenance, type ClusterSpec, shellQuote } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";
import { throwIfUnrelatedFiles, validateReferencedFiles } from "../start/index.ts";
import { planCopy } from "./plan.ts";
import { type PreparedRestore, readKeysSource } from "./prepare.ts";
import { type RestoredSnapshot, type SnapshotOptions, writeSnapshot } from "./restore.ts";

export interface CopyOptions extends Pick<SnapshotOptions, "file" | "dataDir" | "command" | "requestedCluster"> {
  /** The minor release of Kubernetes that the first start selects with a flag. */
  readonly kubernetes: string | undefined;
}

/**
 * Implements `--from` of `up` and `run`: it writes a stopped cluster that has a backup's data, and its own ID and ports. It writes no keys,
 * so the first start generates them.
 */
export function createCopy(options: CopyOptions): Promise<RestoredSnapshot> {
  return withCommandLock(options.dataDir, async () => writeSnapshot({ ...options, wantsAutoPorts: true }, await prepareCopy(options)));
}

async function prepareCopy({ file, dataDir, command, requestedCluster, kubernetes }: CopyOptions): Promise<PreparedRestore> {
  const marker = readRestoreMarker(dataDir);
  const isRetry = typeof marker === "object" && marker.command === command;
  if (!isRetry) throwIfHasCluster(dataDir, file);
  const found = readKeysSource(file, { dataDir });
  // An interrupted attempt may have left its settings in the directory, and they are not the backup's.
  const keysSource = found?.path === dataDir ? undefined : found;
  const plan = planCopy({ backup: keysSource && { ...keysSource.backup, origin: keysSource.path }, requested: requestedCluster });
  if (!isRetry) throwIfUnrelatedFiles(dataDir, plan.spec);
  const { checkBackupCanBeServed } = await import("../member-data/index.ts");
  await checkBackupCanBeServed(file, { encryptionConfig: plan.spec.encryptionConfig, kubernetes: kubernetes ?? plan.spec.kubernetes });
  await validateReferencedFiles(plan.spec);
  const spec = await withOtherFreePorts(plan.spec, keysSource === undefined ? [] : portsOfCluster(keysSource.backup.spec));
  const provenance = buildProvenance(spec, { ...plan, ports: "auto" });
  const memberNames = spec.masters.map(({ name }) => name);
  return {
    mode: "copy",
    spec,
    origin: plan.origin,
    provenance,
    warnings: plan.warnings,
    memberNames,
    keysSource,
    existingCluster: undefined,
  };
}

function throwIfHasCluster(dataDir: string, file: string): void {
  if (readClusterFile(dataDir) === undefined && findMasters(dataDir).length === 0 && !existsSync(pkiDirectory(dataDir))) return;
  throw new OperationError("directoryNotEmpty", `${dataDir} already has a cluster, and --from creates a new one`, {
    fix:
      "leave out --from to start that cluster, or choose another --data-dir; to replace its data: " +
      `trimast snapshot restore ${shellQuote(file)} --in-place --data-dir ${shellQuote(dataDir)}`,
  });
}

/** The saved cluster's ports are free while it is stopped. No port is offered twice, so each round rules out at least one of them. */
async function withOtherFreePorts(spec: ClusterSpec, savedPorts: readonly number[]): Promise<ClusterSpec> {
  for (;;) {
    const moved = await withFreePorts(spec);
    if (!portsOfCluster(moved).some((port) => savedPorts.includes(port))) return moved;
  }
}
