import { listVolumes, pkiDirectory } from "../../cluster/directory/index.ts";
import { deriveRoles, readFlagOrEnv } from "../../cluster/settings/index.ts";
import type { Restored } from "../../operations/member-data/index.ts";
import { importEtcdDirectory, type RestoreDestination, type RestoredCluster, restoreSnapshot } from "../../operations/restore/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import { wholeNumber } from "../kv/values.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { type ClusterFlags, hasConfigOrMastersOption, isAutoPorts, readRequestedCluster } from "../settings.ts";
import { ok, type Style, warn } from "../style.ts";
import { printWarnings } from "../warnings.ts";

// Implements `trimast snapshot restore` and `trimast import`. Both create a new cluster's data directory, from a
// snapshot or from a stopped etcd's data directory. These sources contain only the store's data. The cluster's settings and its
// private keys (of the CA, and for signing ServiceAccount tokens) come from the `.cluster` file that Trimast saves next to a snapshot.
// A master is a control-plane process with one store member.

export interface RestoreFlags extends ClusterFlags {
  readonly dataDir: string;
  /** Another `.cluster` file, or an old data directory, from which to take the settings and private keys. */
  readonly from?: string;
  /** With "auto", the new cluster gets free ports. */
  readonly ports?: string;
  /** Restores only the member with this name, because the others are on other machines. */
  readonly name?: string;
  /** This flag and `markCompacted` have the same meaning as in `etcdutl snapshot restore`. */
  readonly bumpRevision?: string;
  readonly markCompacted?: boolean;
}

interface InPlaceFlags {
  readonly inPlace?: boolean;
  readonly yes?: boolean;
}

/** Passed instead of `process.env` where TRIMAST_ environment variables are to be ignored. */
const EMPTY_ENV = {};

function readBumpRevision(flags: Partial<RestoreFlags>): number | undefined {
  const requestedBump = wholeNumber(flags.bumpRevision, "--bump-revision");
  if (requestedBump < 0) throw new CliError("TE0002", "--bump-revision must not be negative", { fix: "write a positive number" });
  const isBumped = requestedBump > 0;
  if (isBumped !== (flags.markCompacted === true)) {
    throw new CliError(
      "TE0002",
      "--bump-revision and --mark-compacted must be used together, so that clients cannot watch from the skipped revisions",
      {
        fix: "specify both flags, or neither",
      },
    );
  }
  return flags.bumpRevision === undefined ? undefined : requestedBump;
}

export async function restore(file: string, { inPlace, ...typed }: Partial<RestoreFlags> & InPlaceFlags, out: Out): Promise<ExitCode> {
  if (inPlace && (typed.bumpRevision !== undefined || typed.markCompacted))
    throw new CliError("TE0001", "--bump-revision and --mark-compacted cannot be used with --in-place", {
      fix: "leave them out: --in-place raises the revision above the cluster's, and marks it compacted",
    });
  if (inPlace) return (await import("./in-place.ts")).runRestoreInPlace({ file, command: formatCommandLine() }, typed, out);
  const bumpRevision = readBumpRevision(typed);
  if (typed.dataDir === undefined)
    throw new CliError("TE0001", "required option '--data-dir <dir>' not specified", {
      fix: "add --data-dir NEW for a new cluster, or --in-place to replace the data of the cluster that you have",
    });
  if (typed.yes) throw new CliError("TE0001", "--yes requires --in-place", { fix: "leave it out" });
  const flags = { ...typed, dataDir: typed.dataDir };
  const restored = await restoreSnapshot({ ...(await resolveDestination(flags)), file, bumpRevision });
  for (const [name, member] of restored.members)
    out.print(ok(out.style, `${name} restored at revision ${member.revision}: ${describeMember(member)}`));
  const bumpNotice =
    `the snapshot holds Kubernetes data: revision raised by ${restored.bumpRevision} and marked compacted, ` +
    "so that clients relist (disable this with --bump-revision 0)";
  // Without --bump-revision, a snapshot that holds Kubernetes data is bumped by default, so tell the user.
  if (restored.bumpRevision !== (bumpRevision ?? 0)) out.print(ok(out.style, bumpNotice));
  return printRestored(restored, flags, out);
}

export async function importData(
  etcdDirectory: string,
  rawFlags: Partial<RestoreFlags> & { readonly walDir?: string },
  out: Out,
): Promise<ExitCode> {
  // This rejects the data directory of the system service that `trimast init` or `trimast join` has installed.
  const flags = { ...rawFlags, dataDir: resolveNonServiceDataDir(rawFlags.dataDir, EMPTY_ENV) };
  const imported = await importEtcdDirectory({ ...(await resolveDestination(flags)), etcdDirectory, etcdWalDirectory: flags.walDir });
  for (const [name, member] of imported.members) {
    const walNote = member.entries === 0 ? "" : `, plus ${member.entries} entries from etcd's WAL`;
    out.print(
      ok(out.style, `${name} has the data of ${etcdDirectory} at revision ${member.revision}: ${describeMember(member)}${walNote}`),
    );
  }
  return printRestored(imported, flags, out);
}

/** --config and --masters request a different configuration for the new cluster. */
export async function readRestoreRequest(flags: ClusterFlags): Promise<RestoreDestination["requestedCluster"]> {
  if (!hasConfigOrMastersOption(flags)) return undefined;
  const { isFromUserFile, ...source } = await readRequestedCluster(flags);
  return { ...source, isFromFile: isFromUserFile };
}

const resolveDestination = async (flags: RestoreFlags): Promise<RestoreDestination> => ({
  dataDir: flags.dataDir,
  from: flags.from,
  member: flags.name,
  wantsAutoPorts: isAutoPorts(readFlagOrEnv(flags.ports, "ports", EMPTY_ENV)),
  requestedCluster: await readRestoreRequest(flags),
  // If the restore is interrupted, the next startup tells the user to repeat this command.
  command: formatCommandLine(),
});

/**
 * Formats this invocation so that it can be repeated from anywhere. It includes the working directory, because its paths
 * may be relative.
 */
export const formatCommandLine = (): string =>
  `cd ${shellQuote(process.cwd())} && trimast ${process.argv.slice(2).map(shellQuote).join(" ")}`;

const describeMember = ({ pairs, clusterId }: Restored): string => `${pairs} records (revisions and metadata), cluster ${clusterId}`;

function printRestored(restored: RestoredCluster, flags: RestoreFlags, out: Out): ExitCode {
  const { dataDir } = flags;
  const { volumes } = restored;
  for (const line of describeRolesAndKeys(out.style, dataDir, restored)) out.print(line);
  const { spec, sourcePath } = restored;
  if (sourcePath === undefined && spec.seccompDefault === undefined && deriveRoles(spec).includes("apiserver"))
    out.print(
      warn(out.style, "containers get no default seccomp profile, which could break restored pods: set spec.seccompDefault for one"),
    );
  // A backup may include the files of the cluster's local PersistentVolumes.
  if (volumes.kind === "restored") out.print(ok(out.style, `restored ${listVolumes(volumes.volumes)}`));
  if (volumes.kind === "missing") out.print(warn(out.style, `not in the backup: the files of ${listVolumes(volumes.volumes)}`));
  printWarnings(restored.warnings, out);
  const config = flags.config === undefined ? "" : ` --config ${shellQuote(flags.config)}`;
  out.print(
    flags.name === undefined
      ? `    next: ${addNpxIfNeeded("trimast up")} --data-dir ${shellQuote(dataDir)}`
      : `    next: ${addNpxIfNeeded("trimast master")} --name ${flags.name} --data-dir ${shellQuote(dataDir)}${config}`,
  );
  return EXIT.done;
}

/**
 * Describes the restored cluster's roles (the components that it runs, such as "store" and "apiserver"), its simulated (hollow) nodes,
 * and whether it still has its old private keys (`hasKeys`). `sourcePath` is the `.cluster` file or old data directory that supplied the
 * settings. It is undefined if none was found.
 */
function describeRolesAndKeys(style: Style, dataDir: string, restored: RestoredCluster): readonly string[] {
  const { spec, hollowNodes, sourcePath, hasKeys } = restored;
  const roles = deriveRoles(spec);
  const summary = `roles ${roles.join(", ")}; ${hollowNodes} hollow node${hollowNodes === 1 ? "" : "s"}`;
  if (!roles.includes("apiserver")) return [ok(style, summary)];
  if (hasKeys) {
    const sourceNote = sourcePath ? ` (${sourcePath})` : "";
    return [ok(style, `${summary}; the private keys are unchanged${sourceNote}, so existing kubeconfigs and tokens still work`)];
  }
  const settingsNote =
    sourcePath === undefined
      ? "a snapshot contains no settings, so these come from --config or are the defaults"
      : `these settings come from ${sourcePath}`;
  return [
    warn(style, `${summary}: ${settingsNote}`),
    warn(style, "the cluster gets new private keys: existing kubeconfigs, certificates and tokens in Secrets will be rejected"),
    `    to keep them valid: copy ca.crt, ca.key and sa.key from OLD-DATA-DIR/pki to ${shellQuote(pkiDirectory(dataDir))} before starting,`,
    "                        or restore with --from OLD-DATA-DIR, which also restores roles, nodes and ports",
    "    otherwise, after starting: distribute the new kubeconfig, and remove data.token from secrets of type kubernetes.io/service-account-token",
  ];
}
