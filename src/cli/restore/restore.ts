import { listVolumes, pkiDirectory } from "../../cluster/directory/index.js";
import { deriveRoles, readFlagOrEnv } from "../../cluster/settings/index.js";
import type { Restored } from "../../operations/member-data/index.js";
import { importEtcdDirectory, type RestoreDestination, type RestoredCluster, restoreSnapshot } from "../../operations/restore/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { shellQuote } from "../hints.js";
import { wholeNumber } from "../kv/values.js";
import type { Out } from "../out.js";
import { resolveNonServiceDataDir } from "../resolve.js";
import { type ClusterFlags, isAutoPorts, readRequestedCluster, selectsCluster } from "../settings.js";
import { ok, type Style, warn } from "../style.js";
import { printWarnings } from "../warnings.js";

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
  const requestedBump = wholeNumber(flags.bumpRevision, "--bump-revision");
  if (requestedBump < 0) throw new CliError("TE0002", "--bump-revision must not be negative", { fix: "write a positive number" });
  const isBumped = requestedBump > 0;
  if (isBumped !== (flags.markCompacted === true)) {
    throw new CliError("TE0002", "--bump-revision and --mark-compacted go together: clients must not watch from the skipped revisions", {
      fix: "give both, or neither",
    });
  }
  const bumpRevision = flags.bumpRevision === undefined ? undefined : requestedBump;
  const restored = await restoreSnapshot({ ...(await resolveDestination(flags)), file, bumpRevision });
  for (const [name, member] of restored.members)
    out.print(ok(out.style, `${name} restored at revision ${member.revision}: ${describeMember(member)}`));
  const bumpNotice = `Kubernetes data: revision raised by ${restored.bumpRevision} and marked compacted, so that its clients list again (off: --bump-revision 0)`;
  // Without --bump-revision, a snapshot that holds Kubernetes data is bumped by default, so tell the user.
  if (restored.bumpRevision !== requestedBump) out.print(ok(out.style, bumpNotice));
  return printRestored(restored, flags, out);
}

export async function importData(
  etcdDirectory: string,
  rawFlags: Partial<RestoreFlags> & { readonly walDir?: string },
  out: Out,
): Promise<ExitCode> {
  const flags = { ...rawFlags, dataDir: resolveNonServiceDataDir(rawFlags.dataDir, {}) };
  const imported = await importEtcdDirectory({ ...(await resolveDestination(flags)), etcdDirectory, etcdWalDirectory: flags.walDir });
  for (const [name, member] of imported.members) {
    const log = member.entries === 0 ? "" : `, ${member.entries} entries of its log`;
    out.print(ok(out.style, `${name} has the data of ${etcdDirectory} at revision ${member.revision}: ${describeMember(member)}${log}`));
  }
  return printRestored(imported, flags, out);
}

const resolveDestination = async (flags: RestoreFlags): Promise<RestoreDestination> => ({
  dataDir: flags.dataDir,
  from: flags.from,
  member: flags.name,
  // With `--ports auto`, the restored cluster gets free ports.
  wantsAuto: isAutoPorts(readFlagOrEnv(flags.ports, "ports", {})),
  cluster: selectsCluster(flags) ? await readRequestedCluster(flags) : undefined,
  command: formatCommandLine(),
});

/**
 * Formats this invocation so that it can be repeated from anywhere. It includes the working directory, because its paths
 * may be relative.
 */
export const formatCommandLine = (): string =>
  `cd ${shellQuote(process.cwd())} && trimast ${process.argv.slice(2).map(shellQuote).join(" ")}`;

const describeMember = ({ pairs: keyValuePairs, clusterId }: Restored): string => `${keyValuePairs} pairs, cluster ${clusterId}`;

function printRestored(restored: RestoredCluster, flags: RestoreFlags, out: Out): ExitCode {
  const { dataDir } = flags;
  const { volumes } = restored;
  for (const line of describeRolesAndKeys(out.style, dataDir, restored)) out.print(line);
  if (volumes.kind === "restored") out.print(ok(out.style, `restored ${listVolumes(volumes.volumes)}`));
  if (volumes.kind === "missing") out.print(warn(out.style, `not in the backup: the files of ${listVolumes(volumes.volumes)}`));
  printWarnings(restored.warnings, out);
  const config = flags.config === undefined ? "" : ` --config ${shellQuote(flags.config)}`;
  out.print(
    flags.name === undefined
      ? `    next: trimast up --data-dir ${shellQuote(dataDir)}`
      : `    next: trimast master --name ${flags.name} --data-dir ${shellQuote(dataDir)}${config}`,
  );
  return EXIT.done;
}

/**
 * Describes the restored cluster's components (roles), its simulated (hollow) nodes, and whether it kept its CA and
 * token-signing keys.
 */
function describeRolesAndKeys(style: Style, dataDir: string, restored: RestoredCluster): readonly string[] {
  const { spec, hollowNodes, sourcePath, hasKeys } = restored;
  const roles = deriveRoles(spec);
  const summary = `roles ${roles.join(", ")}; ${hollowNodes} hollow node${hollowNodes === 1 ? "" : "s"}`;
  if (!roles.includes("apiserver")) return [ok(style, summary)];
  if (hasKeys) return [ok(style, `${summary}; keys as before${sourcePath ? ` (${sourcePath})` : ""}: earlier kubeconfigs and tokens work`)];
  return [
    warn(
      style,
      `${summary}: ${sourcePath === undefined ? "the defaults of `up`, since a snapshot holds only keys and values" : `as ${sourcePath} says`}`,
    ),
    warn(style, "the cluster gets new keys: kubeconfigs, certificates and tokens in secrets from before will be refused"),
    `    keep them: copy ca.crt, ca.key and sa.key from the old DATA-DIR/pki to ${shellQuote(pkiDirectory(dataDir))} before the first start,`,
    "               or restore with --from OLD-DATA-DIR, which also restores roles, nodes and ports",
    "    otherwise, after starting: distribute the new kubeconfig, and remove data.token from secrets of type kubernetes.io/service-account-token",
  ];
}
