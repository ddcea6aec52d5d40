import { existsSync } from "node:fs";
import { join } from "node:path";
import { readClusterFile } from "../../cluster/directory/index.js";
import { withFreePorts } from "../../cluster/processes/index.js";
import {
  type ClusterSpec,
  changedKeys,
  componentSettings,
  type Layer,
  type Provenance,
  pick,
  provenanceOf,
  resolveSpec,
  rolesIn,
} from "../../cluster/settings/index.js";
import { filled } from "../../lib/base/index.js";
import {
  type ClusterBackup,
  ClusterBackupUnreadable,
  clusterBackupFrom,
  clusterBackupPath,
  readClusterBackup,
} from "../../master/backups/index.js";
import { placeSchedulerConfig } from "../start/index.js";
import { CliError } from "../../cli/errors.js";
import { quoted } from "../../cli/hints.js";
import { type ClusterFlags, isAutoPorts, namesCluster, type Settled, settingsOfMaster, wantedCluster } from "../../cli/settings.js";
import { ok, type Style, warn } from "../../cli/style.js";

export interface RestoreFlags extends ClusterFlags {
  readonly dataDir: string;
  readonly from?: string;
  readonly ports?: string;
  readonly name?: string;
  readonly bumpRevision?: string;
  readonly markCompacted?: boolean;
}

/** The file that describes the cluster to restore, in addition to its keys and values. */
export interface Source {
  readonly path: string;
  readonly backup: ClusterBackup;
}
export interface RestorePlan {
  readonly spec: ClusterSpec;
  readonly origin: string;
  readonly provenance?: Provenance;
  /** undefined: there is no information besides the snapshot. */
  readonly source: Source | undefined;
}

/** The cluster that a snapshot becomes: as before, if that is recorded, with the addresses of the flags. */
export async function planRestore(file: string, flags: RestoreFlags): Promise<RestorePlan> {
  const wantsAuto = isAutoPorts(pick(flags.ports, "ports", {}));
  const source = sourceOf(file, flags);
  // One of several is started by `master`, which takes its addresses from the configuration alone.
  if (flags.name !== undefined) return { ...(await settingsOfOne(flags, source?.backup.spec)), source };
  const stored = source && !namesCluster(flags) ? { ...source.backup, origin: source.path } : undefined;
  const { origin, ...cluster } = await wantedCluster(flags, stored);
  const resolved = resolveSpec({
    way: "up",
    ...cluster,
    wantsAuto,
    stored,
    inherited: source && !stored ? inheritedFrom(source.backup.spec) : {},
  });
  const spec = wantsAuto ? await withFreePorts(resolved.spec) : resolved.spec;
  return { spec, origin, source, provenance: provenanceOf(spec, { ...resolved, ...(wantsAuto && { ports: "auto" }) }) };
}

/** Its first start finds no record of the backup's encryption, so a file that lacks it is refused here. */
async function settingsOfOne(flags: RestoreFlags, before: ClusterSpec | undefined): Promise<Settled> {
  const settled = await settingsOfMaster(flags);
  if (before?.encryptionConfig === undefined || settled.spec.loops === undefined) return settled;
  const spec = { ...settled.spec, encryptionConfig: before.encryptionConfig };
  return settingsOfMaster(flags, { spec, origin: settled.origin, provenance: provenanceOf(spec, settled) });
}

/** What a cluster keeps on other masters. Without its encryption, old Secrets would be unreadable, and new ones stored in plain text. */
function inheritedFrom(spec: ClusterSpec): Layer {
  const { encryptionConfig, dualStack } = spec;
  return { roles: rolesIn(spec), nodes: 0, ...componentSettings(spec), ...filled({ encryptionConfig, dualStack }) };
}

function sourceOf(file: string, flags: RestoreFlags): Source | undefined {
  try {
    if (flags.from !== undefined) return { path: flags.from, backup: clusterBackupFrom(flags.from) };
    const beside = readClusterBackup(file);
    if (beside !== undefined) return { path: clusterBackupPath(file), backup: beside };
    // Its masters' directories were moved away, and the rest was left for this.
    if (readClusterFile(flags.dataDir) !== undefined) return { path: flags.dataDir, backup: clusterBackupFrom(flags.dataDir) };
    return undefined;
  } catch (error) {
    if (!(error instanceof ClusterBackupUnreadable)) throw error;
    throw new CliError("TE0603", error.message, { cause: error });
  }
}

/** Where the scheduler's configuration is gone, its text of then takes its place. */
export function withSchedulerConfig(dataDir: string, { spec, source }: RestorePlan): ClusterSpec {
  const text = source?.backup.schedulerConfig;
  if (spec.schedulerConfig === undefined || text === undefined || existsSync(spec.schedulerConfig)) return spec;
  return { ...spec, schedulerConfig: placeSchedulerConfig(dataDir, text) };
}

export function lostSettings({ spec, source }: RestorePlan): string | undefined {
  const lost = source ? changedKeys(source.backup.spec, spec).filter(({ isDefault }) => isDefault) : [];
  return lost.length === 0
    ? undefined
    : `settings of the backup's cluster that the new one lacks: ${lost.map(({ key }) => key).join(", ")}`;
}

/** What came back beside the keys and values, or what is needed where it could not. */
export function restoredLines(style: Style, dataDir: string, { spec, source }: RestorePlan): readonly string[] {
  const roles = rolesIn(spec);
  const nodes = (spec.nodes ?? 0) + (source?.backup.addedNodes ?? []).reduce((sum, group) => sum + group.count, 0);
  const runs = `roles ${roles.join(", ")}; ${nodes} hollow node${nodes === 1 ? "" : "s"}`;
  if (!roles.includes("apiserver")) return [ok(style, runs)];
  // From the backup, or put there by hand.
  const hasKeys = ["ca.crt", "ca.key", "sa.key"].every((name) => existsSync(join(dataDir, "pki", name)));
  if (hasKeys) return [ok(style, `${runs}; keys as before${source ? ` (${source.path})` : ""}: earlier kubeconfigs and tokens work`)];
  return [
    warn(
      style,
      `${runs}: ${source === undefined ? "as `up` has them, since a snapshot holds keys and values alone" : `as ${source.path} says`}`,
    ),
    warn(style, "the cluster gets new keys: kubeconfigs, certificates and tokens in secrets from before will be refused"),
    `    keep them: copy ca.crt, ca.key and sa.key from the old DATA-DIR/pki to ${quoted(join(dataDir, "pki"))} before the first start,`,
    "               or restore with --from OLD-DATA-DIR, which brings roles, nodes and ports too",
    "    else, after it: hand out the new kubeconfig, and remove data.token from secrets of type kubernetes.io/service-account-token",
  ];
}
