import { listVolumes } from "../../cluster/directory/index.ts";
import { SYSTEMD_UNIT_NAME } from "../../operations/service/index.ts";
import { type StoredData, type UninstallPlan, uninstallMachine } from "../../operations/uninstall/index.ts";
import { confirmDestructiveAction } from "../confirm.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded } from "../hints.ts";
import type { Out } from "../out.ts";
import { megabytes } from "../printers.ts";
import { ok, warn } from "../style.ts";
import { deleteCluster } from "../verbs/lifecycle.ts";
import { resolveMachineDir } from "./flags.ts";

export interface UninstallFlags {
  readonly dataDir?: string;
  readonly keepData?: boolean;
  readonly yes?: boolean;
}

/**
 * Implements `trimast uninstall`, which removes the systemd service, the pods and the data that `init` or `join` put on
 * this machine.
 */
export async function uninstall(flags: UninstallFlags, out: Out): Promise<ExitCode> {
  const dataDir = resolveMachineDir(flags);
  const print = (line: string): void => out.print(ok(out.style, line));
  const confirm = ({ machine, data }: UninstallPlan): Promise<boolean> => {
    const podsNote = machine.node ? " and its pods" : "";
    const deletionNote = data.length > 0 ? ", and delete:" : "";
    out.print(warn(out.style, `this will stop ${machine.name}${podsNote}${deletionNote}`));
    for (const item of data) out.print(`      ${describeData(item)}`);
    return confirmDestructiveAction(flags, "uninstall", out);
  };
  const onUnitRemoved = (): void => print(`removed ${SYSTEMD_UNIT_NAME}`);

  const result = await uninstallMachine(
    { dataDir, keepData: flags.keepData === true, confirm, deleteFiles: (deletion) => deleteCluster(dataDir, deletion, out) },
    onUnitRemoved,
  );

  if (result.kind === "notSetUp")
    print(result.hadUnit ? `removed ${SYSTEMD_UNIT_NAME}; no data was found in ${dataDir}` : `nothing is installed in ${dataDir}`);
  if (result.kind === "dataKept")
    print(`${result.name} is stopped, data kept in ${dataDir}. To start it again, repeat the command that set it up`);
  if (result.kind === "deleted" && result.mayStillBeInCluster)
    out.print(addNpxIfNeeded(`    next: run trimast remove ${result.name} on a master, unless you already have`));
  return result.kind === "declined" ? EXIT.failed : EXIT.done;
}

const FOLDER_DESCRIPTIONS = {
  store: "this master's copy of the store and of the cluster's images",
  backups: "its backups",
  keys: "the cluster's keys",
};
const MEGABYTE = 2 ** 20;

function describeData(data: StoredData): string {
  if (data.kind === "volumes") return `${listVolumes(data.volumes)} (no other machine has a copy)`;
  if (data.kind === "node") return `${data.path}: the node's images, logs and certificate`;
  return `${data.path}: ${FOLDER_DESCRIPTIONS[data.kind]} (${megabytes(Math.max(data.bytes, MEGABYTE))})`;
}
