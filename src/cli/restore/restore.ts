import { listVolumes, pkiDirectory } from "../../cluster/directory/index.js";
import { pick, rolesIn } from "../../cluster/settings/index.js";
import type { Restored } from "../../operations/member-data/index.js";
import { type Destination, importEtcdDirectory, type RestoredCluster, restoreSnapshot } from "../../operations/restore/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { quoted } from "../hints.js";
import { wholeNumber } from "../kv/values.js";
import type { Out } from "../out.js";
import { ownDataDirOf } from "../resolve.js";
import { type ClusterFlags, isAutoPorts, namesCluster, wantedCluster } from "../settings.js";
import { ok, type Style, warn } from "../style.js";
import { warnAll } from "../warnings.js";

// Implements `trimast snapshot restore` and `trimast import`. Both create a new cluster's data directory, from a
// snapshot or from a stopped etcd's data directory.

export interface RestoreFlags extends ClusterFlags {
  readonly dataDir: string;
  readonly from?: string;
  readonly ports?: string;
  readonly name?: string;
  readonly bumpRevision?: string;
  readonly markCompacted?: boolean;
}

export async function restore(file: string, flags: RestoreFlags, out: Out): Promise<ExitCode> {
  const requested = wholeNumber(flags.bumpRevision, "--bump-revision");
  if (requested < 0) throw new CliError("TE0002", "--bump-revision must not be negative", { fix: "write a positive number" });
  const isBumped = requested > 0;
  if (isBumped !== (flags.markCompacted === true)) {
    throw new CliError("TE0002", "--bump-revision and --mark-compacted go together: clients must not watch from the skipped revisions", {
      fix: "give both, or neither",
    });
  }
  const bumpRevision = flags.bumpRevision === undefined ? undefined : requested;
  const restored = await restoreSnapshot({ ...(await destinationOf(flags)), file, bumpRevision });
  for (const [name, member] of restored.members)
    out.print(ok(out.style, `${name} restored at revision ${member.revision}: ${describeMember(member)}`));
  const raised = `Kubernetes data: revision raised by ${restored.bumpRevision} and marked compacted, so that its clients list again (off: --bump-revision 0)`;
  if (restored.bumpRevision !== requested) out.print(ok(out.style, raised));
  return printRestored(restored, flags, out);
}

export async function importData(
  etcdDirectory: string,
  rawFlags: Partial<RestoreFlags> & { readonly walDir?: string },
  out: Out,
): Promise<ExitCode> {
  const flags = { ...rawFlags, dataDir: ownDataDirOf(rawFlags.dataDir, {}) };
  const imported = await importEtcdDirectory({ ...(await destinationOf(flags)), etcdDirectory, etcdWalDirectory: flags.walDir });
  for (const [name, member] of imported.members) {
    const log = member.entries === 0 ? "" : `, ${member.entries} entries of its log`;
    out.print(ok(out.style, `${name} has the data of ${etcdDirectory} at revision ${member.revision}: ${describeMember(member)}${log}`));
  }
  return printRestored(imported, flags, out);
}

const destinationOf = async (flags: RestoreFlags): Promise<Destination> => ({
  dataDir: flags.dataDir,
  from: flags.from,
  member: flags.name,
  wantsAuto: isAutoPorts(pick(flags.ports, "ports", {})),
  cluster: namesCluster(flags) ? await wantedCluster(flags) : undefined,
  command: typedCommand(),
});

/** The command includes its working directory, because its paths may be relative and a service reports it from elsewhere. */
export const typedCommand = (): string => `cd ${quoted(process.cwd())} && trimast ${process.argv.slice(2).map(quoted).join(" ")}`;

const describeMember = ({ pairs, clusterId }: Restored): string => `${pairs} pairs, cluster ${clusterId}`;

function printRestored(restored: RestoredCluster, flags: RestoreFlags, out: Out): ExitCode {
  const { dataDir } = flags;
  const { volumes } = restored;
  for (const line of describeRolesAndKeys(out.style, dataDir, restored)) out.print(line);
  if (volumes.kind === "restored") out.print(ok(out.style, `restored ${listVolumes(volumes.volumes)}`));
  if (volumes.kind === "missing") out.print(warn(out.style, `not in the backup: the files of ${listVolumes(volumes.volumes)}`));
  warnAll(restored.warnings, out);
  const config = flags.config === undefined ? "" : ` --config ${quoted(flags.config)}`;
  out.print(
    flags.name === undefined
      ? `    next: trimast up --data-dir ${quoted(dataDir)}`
      : `    next: trimast master --name ${flags.name} --data-dir ${quoted(dataDir)}${config}`,
  );
  return EXIT.done;
}

function describeRolesAndKeys(style: Style, dataDir: string, restored: RestoredCluster): readonly string[] {
  const { spec, hollowNodes, sourcePath, hasKeys } = restored;
  const roles = rolesIn(spec);
  const runs = `roles ${roles.join(", ")}; ${hollowNodes} hollow node${hollowNodes === 1 ? "" : "s"}`;
  if (!roles.includes("apiserver")) return [ok(style, runs)];
  if (hasKeys) return [ok(style, `${runs}; keys as before${sourcePath ? ` (${sourcePath})` : ""}: earlier kubeconfigs and tokens work`)];
  return [
    warn(
      style,
      `${runs}: ${sourcePath === undefined ? "the defaults of `up`, since a snapshot holds only keys and values" : `as ${sourcePath} says`}`,
    ),
    warn(style, "the cluster gets new keys: kubeconfigs, certificates and tokens in secrets from before will be refused"),
    `    keep them: copy ca.crt, ca.key and sa.key from the old DATA-DIR/pki to ${quoted(pkiDirectory(dataDir))} before the first start,`,
    "               or restore with --from OLD-DATA-DIR, which brings roles, nodes and ports too",
    "    else, after it: hand out the new kubeconfig, and remove data.token from secrets of type kubernetes.io/service-account-token",
  ];
}
