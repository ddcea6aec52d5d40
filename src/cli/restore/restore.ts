import { join } from "node:path";
import {
  clusterKindOf,
  isMachineDirectory,
  isSpread,
  livingMasters,
  readClusterFile,
  readMark,
  readStartRecord,
  updateClusterFile,
  writeStartRecord,
} from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { withoutApi } from "../../cluster/processes/index.js";
import { advise } from "../../cluster/settings/index.js";
import { filled } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { BackupUnreadable, hasOtherKeys, placeKeys } from "../../master/backups/index.js";
import type { Imported, NewMember, Restored } from "../../operations/member-data/index.js";
import { masterName } from "../../operations/observe/index.js";
import { refuseForeignFiles } from "../../operations/start/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { quoted } from "../hints.js";
import { wholeNumber } from "../kv/values.js";
import type { Out } from "../out.js";
import { ownDataDirOf } from "../resolve.js";
import { ok } from "../style.js";
import { warnAll } from "../warnings.js";
import { lostSettings, planRestore, type RestoreFlags, type RestorePlan, restoredLines, withSchedulerConfig } from "../../operations/restore/index.js";
import { NO_VOLUMES, type StagedVolumes, stageVolumes } from "../../operations/restore/index.js";
import { restoreInto } from "../../operations/restore/index.js";

/** Writes one member's data. `report` follows its name in the output. */
type Write = (member: Omit<NewMember, "bumpRevision">) => Promise<Restored & { readonly report: string }>;

const { KUBERNETES_BUMP } = CLUSTER_LIMITS;

export async function restore(file: string, flags: RestoreFlags, out: Out): Promise<ExitCode> {
  const requested = wholeNumber(flags.bumpRevision, "--bump-revision");
  if (requested < 0) throw new CliError("TE0002", "--bump-revision raises the revision", { fix: "write a positive number" });
  if (requested > 0 !== (flags.markCompacted === true)) {
    throw new CliError("TE0002", "--bump-revision and --mark-compacted go together: revisions that never were must not be watched from", {
      fix: "give both, or neither",
    });
  }
  let bumpRevision = flags.bumpRevision === undefined ? undefined : requested;
  const write: Write = async (member) => {
    const { holdsKubernetes, restoreBackup } = await import("../../operations/member-data/index.js");
    // Kubelets and controllers that ran on would wait for revisions that they have seen already, and miss every change until then.
    bumpRevision ??= (await holdsKubernetes(file)) ? KUBERNETES_BUMP : 0;
    const restored = await restoreBackup({ ...member, bumpRevision, file });
    return { ...restored, report: `restored at revision ${restored.revision}: ${factsOf(restored)}` };
  };
  const raised = `a Kubernetes: revision raised by ${KUBERNETES_BUMP} and marked compacted, so that its clients list again (off: --bump-revision 0)`;
  const notes = (): readonly string[] => (bumpRevision === requested ? [] : [ok(out.style, raised)]);
  return begin(await planRestore(file, flags), { ...flags, snapshot: file, notes }, write, out);
}

/** The data directory of a real etcd becomes a cluster that is a store, as that etcd was. */
export async function importData(
  etcdDirectory: string,
  typed: Partial<RestoreFlags> & { readonly walDir?: string },
  out: Out,
): Promise<ExitCode> {
  const flags = { ...typed, dataDir: ownDataDirOf(typed.dataDir, {}) };
  const write: Write = async (member) => {
    const { importEtcd } = await import("../../operations/member-data/index.js");
    const imported = await importEtcd({ ...member, bumpRevision: 0, etcdDirectory, etcdWalDirectory: flags.walDir }).catch(notImported);
    const report = `has the data of ${etcdDirectory} at revision ${imported.revision}: ${factsOf(imported)}${logFacts(imported)}`;
    return { ...imported, report };
  };
  const plan = await planRestore(etcdDirectory, flags);
  const spec = plan.source === undefined ? { ...withoutApi(plan.spec), nodes: 0 } : plan.spec;
  return begin({ ...plan, spec }, flags, write, out);
}
function notImported(error: unknown): never {
  if (!(error instanceof BackupUnreadable)) throw error;
  const fix = "stop that etcd and try again; or, while it runs, etcdctl snapshot save FILE and trimast snapshot restore FILE";
  throw new CliError("TE0601", error.message, { fix, cause: error });
}
const factsOf = ({ pairs, clusterId }: Restored): string => `${pairs} pairs, cluster ${clusterId}`;
const logFacts = ({ entries }: Imported): string => (entries === 0 ? "" : `, ${entries} entries of its log`);

type Beginning = Pick<RestoreFlags, "dataDir" | "name" | "config"> & {
  readonly snapshot?: string;
  readonly notes?: () => readonly string[];
};

/** Every member of the new cluster, or one with --name, from the same source. */
async function begin(plan: RestorePlan, flags: Beginning, write: Write, out: Out): Promise<ExitCode> {
  const { dataDir } = flags;
  const names = flags.name === undefined ? plan.spec.masters.map((m) => m.name) : [masterName(plan.spec, flags.name)];
  refuseTarget(dataDir, plan, names);
  const lines = await restoreInto(dataDir, names, async (restoration) => {
    const volumes = await volumesOf(plan, flags);
    const common = { cluster: plan.spec, log: SILENT, stageOnly: true, ...filled({ replaces: replacedCluster(plan, flags) }) };
    const members = new Map<string, Awaited<ReturnType<Write>>>();
    for (const name of names) members.set(name, await write({ ...common, name, dataDir: join(dataDir, name) }));
    restoration.publish();
    await volumes.publish(restoration);
    if (plan.source) placeKeys(dataDir, plan.source.backup);
    // One of several: the others are elsewhere, and a start from here must not make empty ones of them.
    if (flags.name === undefined) rememberCluster(dataDir, plan);
    for (const [name, { memberId, clusterId }] of members) writeStartRecord(join(dataDir, name), { id: memberId, clusterId });
    const reports = [...members].map(([name, { report }]) => ok(out.style, `${name} ${report}`));
    return [...reports, ...(flags.notes?.() ?? []), ...restoredLines(out.style, dataDir, plan), ...volumes.lines(out.style)];
  });
  for (const line of lines) out.print(line);
  warnAll([lostSettings(plan)], out);
  const config = flags.config === undefined ? "" : ` --config ${quoted(flags.config)}`;
  out.print(
    flags.name === undefined
      ? `    next: trimast up --data-dir ${quoted(dataDir)}`
      : `    next: trimast master --name ${flags.name} --data-dir ${quoted(dataDir)}${config}`,
  );
  return EXIT.done;
}

/** Only where this command writes all members: other machines may not know the id, and must arrive at the same new one. */
function replacedCluster({ spec }: RestorePlan, { dataDir, name }: Beginning): string | undefined {
  if (name !== undefined || spec.masters.some((m) => isSpread(spec, m))) return undefined;
  return spec.masters.map((m) => readStartRecord(join(dataDir, m.name))?.clusterId).find((id) => id !== undefined);
}

function refuseTarget(dataDir: string, plan: RestorePlan, names: readonly string[]): void {
  if (isMachineDirectory(dataDir))
    throw new CliError("TE1001", `${dataDir} belongs to the service of trimast init or join`, {
      fix: `${advise("allDataLost", clusterKindOf(dataDir))}; for a second cluster, name another --data-dir`,
    });
  const before = readClusterFile(dataDir);
  if (before && livingMasters(before).length > 0) throw new CliError("TE0206", `masters run in ${dataDir}`);
  const mark = readMark(dataDir);
  if (typeof mark !== "object") refuseForeignFiles(dataDir, plan.spec);
  else {
    // Finishing this restore would remove the mark, and that master would then start empty.
    const unfinished = plan.spec.masters.find(({ name }) => mark.members.includes(name) && !names.includes(name));
    if (unfinished !== undefined)
      throw new CliError("TE0118", `the restore of ${unfinished.name} into ${dataDir} did not finish`, filled({ fix: mark.command }));
  }
  if (plan.source && hasOtherKeys(dataDir, plan.source.backup))
    throw new CliError("TE0602", `${join(dataDir, "pki")} holds other keys than ${plan.source.path}`, {
      fix: `choose another --data-dir, or move ${quoted(join(dataDir, "pki"))} away; --from ${quoted(dataDir)} keeps what is there`,
    });
}

/** One member alone is restored on a machine of several, and volumes belong to the one that they were saved on. */
async function volumesOf({ source }: RestorePlan, { name, snapshot, dataDir }: Beginning): Promise<StagedVolumes> {
  return snapshot === undefined || name !== undefined ? NO_VOLUMES : stageVolumes(snapshot, dataDir, source?.backup.volumes ?? []);
}

function rememberCluster(dataDir: string, plan: RestorePlan): void {
  const spec = withSchedulerConfig(dataDir, plan);
  const addedNodes = plan.source?.backup.addedNodes ?? [];
  updateClusterFile(dataDir, () => ({ formatVersion: 1, spec, origin: plan.origin, provenance: plan.provenance, masters: [], addedNodes }));
}
