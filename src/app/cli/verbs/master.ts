import { resolve } from "node:path";
import { present } from "../../../lib/base/index.js";
import { createNodeClock, createNodeLog } from "../../../lib/host/node/index.js";
import {
  type ClusterFile,
  type ClusterSpec,
  controlSocketPath,
  isSpread,
  type MasterSpec,
  masterDirectory,
  missingShared,
  offLoopback,
  prepareCertificates,
  refOf,
  refuseUnfinishedRestore,
  rolesIn,
  updateClusterFile,
  waitForClock,
  withMaster,
} from "../../cluster/index.js";
import { refuseForeignFiles, refuseForeignMember, rememberedCluster } from "../data-directory.js";
import { CliError, EXIT, type ExitCode, fixText, OF_FAILURE, toCliError } from "../errors.js";
import { quoted } from "../hints.js";
import type { Out } from "../out.js";
import { bare } from "../printers.js";
import { masterName, ownDataDirOf, type WantedCluster, wantedCluster, withGrpcServer } from "../resolve.js";
import { type RoleFlags, withMasterRoles } from "../roles.js";
import { keepSchedulerConfig } from "../scheduler-config.js";
import { CLUSTER_TLS_FIX } from "./certs.js";

export interface MasterFlags extends RoleFlags {
  readonly name: string;
  readonly config?: string;
  readonly dataDir?: string;
  readonly grpcServer?: string;
  readonly initialClusterState: "new" | "existing";
  readonly forceNewCluster?: boolean;
}

interface Planned {
  readonly spec: ClusterSpec;
  readonly mine: MasterSpec;
  readonly from: string;
  /** Other masters run on other machines. */
  readonly spread: boolean;
}

/** One master in the foreground: how it runs under systemd, in a container, or across machines. */
export async function master(flags: MasterFlags, _out: Out): Promise<ExitCode> {
  const dataDir = ownDataDirOf(flags.dataDir, process.env);
  refuseUnfinishedRestore(dataDir);
  const planned = await plan(dataDir, flags);
  const { name } = planned.mine;
  // The configuration is at hand: it stands in for a cluster.json that is lost.
  rememberedCluster(dataDir, true);
  refuseForeignFiles(dataDir, planned.spec);
  refuseForeignMember(masterDirectory(dataDir, name), planned.spec);
  if (planned.spread) refuseMissingCertificates(dataDir, planned);
  const spec = await keepSchedulerConfig(dataDir, planned.spec);
  const { runMaster } = await import("../../master/index.js");
  await waitForClock({ dataDir, clock: createNodeClock(), log: createNodeLog({}) });
  prepareCertificates(resolve(dataDir), spec, [planned.mine]);
  const controlSocket = controlSocketPath(dataDir, name);
  const record = (): void =>
    void updateClusterFile(dataDir, (file) =>
      withMaster(fileOf(file, { ...planned, spec }), { ...refOf(process.pid), name, socket: controlSocket }),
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
      service: "master" as const,
      clusterDir: resolve(dataDir),
      ...(flags.forceNewCluster ? { forceNewCluster: true } : {}),
    };
    await runMaster(args, undefined, record);
  } catch (error) {
    throw withConfigFlag(await startError(name, error), flags);
  }
  return new Promise(() => {});
}
export { EXIT };

/** Why a master did not start in this process. */
export async function startError(name: string, error: unknown): Promise<CliError> {
  const known = toCliError(error);
  if (known.code !== "TE0003") return known;
  const { code, message } = (await import("../../master/index.js")).startFailureOf(error);
  return new CliError(OF_FAILURE[code], `${name}: ${message}`, { cause: error });
}

/** A new machine has no cluster.json, and that of a machine which is replaced may name other masters. */
function withConfigFlag(error: CliError, { config }: MasterFlags): CliError {
  if (config === undefined) return error;
  const fix = fixText(error.fix, "master").replace(/trimast rejoin \S+/, (command) => `${command} --config ${quoted(config)}`);
  return new CliError(error.code, error.message, { fix, cause: error.cause });
}

/** Without a configuration: the shipped one, unless the directory has other masters, such as those of `up --ports auto`. */
async function configuredCluster(dataDir: string, flags: MasterFlags): Promise<Pick<WantedCluster, "spec" | "from">> {
  const wanted = await wantedCluster(flags, process.env);
  const file = wanted.byDefault ? rememberedCluster(dataDir, true) : undefined;
  const peersOf = ({ masters }: ClusterSpec): string => masters.flatMap((m) => m.advertisePeerUrls).join();
  if (file === undefined || peersOf(file.spec) === peersOf(wanted.spec)) return wanted;
  return { spec: { ...file.spec, roles: rolesIn(file.spec) }, from: file.origin };
}

async function plan(dataDir: string, flags: MasterFlags): Promise<Planned> {
  const { spec: wanted, from } = await configuredCluster(dataDir, flags);
  const spec = withGrpcServer(await withMasterRoles(wanted, flags, from), flags.grpcServer, process.env);
  const name = masterName(spec, flags.name);
  const mine = present(
    spec.masters.find((m) => m.name === name),
    "a master that was found by name",
  );
  const outside = offLoopback([mine])[0];
  if (outside !== undefined)
    throw new CliError("TE0102", `${bare(outside)} of ${name} in ${from} is not a loopback address`, { fix: CLUSTER_TLS_FIX });
  return { spec, mine, from, spread: isSpread(spec, mine) };
}

/** A directory of one machine has one master and follows its configuration; one that several masters share remembers what `up` made. */
function fileOf(file: ClusterFile | undefined, { spec, from, spread }: Planned): ClusterFile {
  if (file === undefined) return { formatVersion: 1, spec, origin: from, masters: [] };
  return spread ? { ...file, spec, origin: from } : file;
}

function refuseMissingCertificates(dataDir: string, { mine, from }: Planned): void {
  const missing = missingShared(dataDir, mine);
  if (missing === undefined) return;
  throw new CliError("TE0114", `${mine.name} needs ${missing}, which all masters of ${from} share`, {
    fix: `trimast certs --config ${quoted(from)} --out certs   once, on one machine; then copy certs/${mine.name}/. to ${quoted(dataDir)} here`,
  });
}
