import { resolve } from "node:path";
import {
  type ClusterFile,
  controlSocketPath,
  detectClusterKind,
  hasRemoteMasters,
  masterDirectory,
  ownProcess,
  throwIfRestoreUnfinished,
  updateClusterFile,
  withMaster,
} from "../../cluster/directory/index.ts";
import { findMissingSharedKeyFile, prepareCertificates, waitForClock } from "../../cluster/pki/index.ts";
import { findExposedUrls } from "../../cluster/processes/index.ts";
import {
  buildProvenance,
  listCertificateWarnings,
  type MasterSpec,
  mergeSecuritySettings,
  stripHttpScheme,
  throwIfPeerTlsAdded,
  throwIfTlsRestrictionsDiffer,
} from "../../cluster/settings/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import { createNodeClock, createNodeLog } from "../../lib/host/node/index.ts";
import { requireMasterName } from "../../operations/observe/index.ts";
import {
  readSchedulerWarnings,
  readStoredCluster,
  syncSchedulerConfigCopy,
  throwIfCannotStartAgain,
  throwIfForeignData,
  throwIfUnrelatedFiles,
  validateNewlyReferencedFiles,
} from "../../operations/start/index.ts";
import { CliError, type ExitCode, OF_FAILURE, toCliError } from "../errors.ts";
import { shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { type ResolvedSettings, resolveMasterSettings, type SettingFlags, withStartedBy } from "../settings.ts";
import { printWarnings } from "../warnings.ts";
import { CLUSTER_TLS_FIX } from "./certs.ts";

export interface MasterFlags extends SettingFlags {
  readonly name: string;
  readonly dataDir?: string;
  readonly initialClusterState: "new" | "existing";
  readonly forceNewCluster?: boolean;
}

interface Planned extends ResolvedSettings {
  readonly mine: MasterSpec;
  /** Other masters run on other machines. */
  readonly spread: boolean;
}

/** One master in the foreground: how it runs under systemd, in a container, or across machines. */
export async function master(flags: MasterFlags, out: Out): Promise<ExitCode> {
  const dataDir = resolveNonServiceDataDir(flags.dataDir, process.env);
  throwIfRestoreUnfinished(dataDir);
  const planned = await plan(dataDir, flags);
  const { name } = planned.mine;
  printWarnings(planned.warnings, out);
  throwIfUnrelatedFiles(dataDir, planned.spec);
  throwIfForeignData(masterDirectory(dataDir, name), planned.spec);
  if (planned.spread) refuseMissingCertificates(dataDir, planned);
  const spec = await syncSchedulerConfigCopy(dataDir, planned.spec);
  const { runMaster } = await import("../../master/process/index.ts");
  await waitForClock({ dataDir, clock: createNodeClock(), log: createNodeLog({}) });
  prepareCertificates(resolve(dataDir), spec, [planned.mine]);
  const controlSocket = controlSocketPath(dataDir, name);
  const record = (): void =>
    void updateClusterFile(dataDir, (file) =>
      withMaster(fileOf(dataDir, file, { ...planned, spec }), { ...ownProcess(), name, socket: controlSocket }),
    );
  try {
    const args = {
      cluster: spec,
      name,
      dataDir: masterDirectory(resolve(dataDir), name),
      initialState: flags.initialClusterState,
      // Machines are replaced while the others keep their data: the file then names other founders than the log.
      ...(planned.spread ? { dataDecides: true } : {}),
      controlSocket,
      advice: { config: flags.config },
      service: "master" as const,
      checkNextStart: () => checkNextStart(dataDir, flags),
      clusterDir: resolve(dataDir),
      ...(flags.forceNewCluster ? { forceNewCluster: true } : {}),
    };
    await runMaster(args, undefined, record);
  } catch (error) {
    throw await toMasterStartCliError(name, error);
  }
  return new Promise(() => {});
}

/** Converts the error of a master that failed to start in this process. */
export async function toMasterStartCliError(name: string, error: unknown): Promise<CliError> {
  const known = toCliError(error);
  if (known.code !== "TE0003") return known;
  const { code, message } = (await import("../../master/process/index.ts")).startFailureOf(error);
  return new CliError(OF_FAILURE[code], `${name}: ${message}`, { cause: error });
}

async function plan(dataDir: string, flags: MasterFlags): Promise<Planned> {
  // The configuration is at hand: it stands in for a cluster.json that is lost.
  const stored = readStoredCluster(dataDir, true);
  const settled = await resolveMasterSettings(flags, stored && withStartedBy(dataDir, stored));
  const { spec, origin: from } = settled;
  if (spec.loops !== undefined) await readSchedulerWarnings(spec.schedulerConfig);
  const name = requireMasterName(spec, flags.name);
  const mine = assertDefined(
    spec.masters.find((m) => m.name === name),
    "a master that was found by name",
  );
  const outside = findExposedUrls([mine])[0];
  if (outside !== undefined)
    throw new CliError("TE0102", `${stripHttpScheme(outside)} of ${name} in ${from} is not a loopback address`, { fix: CLUSTER_TLS_FIX });
  await validateNewlyReferencedFiles({ ...spec, masters: [mine] }, stored?.spec);
  const planned = { ...settled, mine, spread: hasRemoteMasters(spec, mine) };
  if (stored === undefined || !keepsStoredSpec(dataDir, stored, planned)) return planned;

  throwIfPeerTlsAdded(stored.spec, spec);
  const nextSpec = mergeSecuritySettings(spec, stored.spec);
  const createdBy = detectClusterKind(dataDir) === "up" ? "up" : "master";
  throwIfTlsRestrictionsDiffer(nextSpec, spec, createdBy);
  return { ...planned, warnings: [...planned.warnings, ...listCertificateWarnings(nextSpec, spec, createdBy)] };
}

/** All files are read, because one that is in use may have been edited since the start. */
async function checkNextStart(dataDir: string, flags: MasterFlags): Promise<void> {
  throwIfCannotStartAgain(dataDir, process.argv[1]);
  const { spec, mine } = await plan(dataDir, flags);
  await validateNewlyReferencedFiles({ ...spec, masters: [mine] }, undefined);
}

/** One master's flags do not replace the settings of a directory that `up` made, nor the roles of the other masters in it. */
function keepsStoredSpec(dataDir: string, file: ClusterFile, { spec, spread, origins }: Planned): boolean {
  const changesRoles = origins.roles === "flag" && file.spec.loops?.join() !== spec.loops?.join();
  return !spread && (changesRoles || detectClusterKind(dataDir) === "up");
}

/** The master's protections are recorded even if the stored settings are kept, so that the next start can guard them. */
function fileOf(dataDir: string, file: ClusterFile | undefined, planned: Planned): ClusterFile {
  const { spec, origin } = planned;
  if (file === undefined || !keepsStoredSpec(dataDir, file, planned))
    return { formatVersion: 1, masters: [], ...file, spec, origin, startedBy: "master", provenance: buildProvenance(spec, planned) };
  return { ...file, spec: mergeSecuritySettings(spec, file.spec) };
}

function refuseMissingCertificates(dataDir: string, { mine, origin: from }: Planned): void {
  const missing = findMissingSharedKeyFile(dataDir, mine);
  if (missing === undefined) return;
  throw new CliError("TE0114", `${mine.name} needs ${missing}, which all masters of ${from} share`, {
    fix: `trimast certs --config ${shellQuote(from)} --out certs   once, on one machine; then copy certs/${mine.name}/. to ${shellQuote(dataDir)} here`,
  });
}
