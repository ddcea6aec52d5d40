import { existsSync, lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { isHealthy } from "../../cluster/control/index.js";
import {
  listVolumes,
  localVolumes,
  type MachineFile,
  masterDirectory,
  pkiDirectory,
  readClusterFile,
  readMachineFile,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { type ClusterView, clusterMembers, hasQuorum } from "../../cluster/members/index.js";
import { observeEverywhere } from "../observe/index.js";
import { nodeRoot, removeUnit, stopService, UNIT } from "../service/index.js";
import { confirmOrRefuse } from "../../cli/confirm.js";
import { CliError, EXIT, type ExitCode } from "../../cli/errors.js";
import type { Out } from "../../cli/out.js";
import { megabytes } from "../../cli/printers.js";
import { ok, warn } from "../../cli/style.js";
import { deleteCluster } from "../../cli/verbs/lifecycle.js";
import { machineDirOf } from "../machine/index.js";

export interface UninstallFlags {
  readonly dataDir?: string;
  readonly keepData?: boolean;
  readonly yes?: boolean;
}

/** Takes away what `init` or `join` made on this machine. Files that Trimast did not write stay. */
export async function uninstall(flags: UninstallFlags, out: Out): Promise<ExitCode> {
  const dataDir = machineDirOf(flags);
  const machine = readMachineFile(dataDir);
  if (machine === undefined) {
    out.print(
      ok(out.style, (await removeUnit(dataDir)) ? `removed ${UNIT}; ${dataDir} holds no data of it` : `nothing is installed in ${dataDir}`),
    );
    return EXIT.done;
  }
  const view = readClusterFile(dataDir) && (await observeEverywhere(dataDir));
  if (view !== undefined) refuseLoss(view, machine);
  const data = flags.keepData ? [] : dataOf(dataDir, machine);
  out.print(warn(out.style, `this ends ${machine.name}${machine.node ? " and its pods" : ""}${data.length > 0 ? ", and deletes:" : ""}`));
  for (const line of data) out.print(`      ${line}`);
  if (!(await confirmOrRefuse(flags, "uninstall", out))) return EXIT.failed;
  writeMachineFile(dataDir, { ...machine, phase: { kind: "uninstalling" } });
  if (await removeUnit(dataDir)) out.print(ok(out.style, `removed ${UNIT}`));
  await stopService(dataDir);
  await removePods(dataDir);
  if (flags.keepData) {
    writeMachineFile(dataDir, machine);
    out.print(ok(out.style, `${machine.name} is stopped, data kept in ${dataDir}. The command that set it up starts it again`));
    return EXIT.done;
  }
  await deleteCluster(dataDir, { names: [machine.name], last: "machine.json" }, out);
  if (isListedElsewhere(view, machine)) out.print(`    next, unless that was done: trimast remove ${machine.name}, on a master`);
  return EXIT.done;
}

async function removePods(dataDir: string): Promise<void> {
  if (existsSync(nodeRoot(dataDir))) await (await import("../../node/process/index.js")).clearNodes(nodeRoot(dataDir));
}

function refuseLoss({ members, quorum }: ClusterView, { name }: MachineFile): void {
  const own = members.find((m) => m.name === name)?.status;
  const hasOthers = members.some((m) => m.name !== name && m.status !== undefined);
  if (isHealthy(own) && own.role !== "learner" && hasOthers && hasQuorum(quorum) && quorum.canLose === 0)
    throw new CliError("TE1003", `the other masters would have no quorum without ${name}`, { fix: `trimast remove ${name}, then again` });
}

function isListedElsewhere(view: ClusterView | undefined, { name, role }: MachineFile): boolean {
  const listed = view && clusterMembers(view.members);
  return role === "worker" || (listed !== undefined && listed.length > 1 && listed.some((m) => m.name === name));
}

/** One line for each kind of data that is here. */
function dataOf(dataDir: string, { name }: MachineFile): readonly string[] {
  const volumes = localVolumes(dataDir);
  const folders = [
    [masterDirectory(dataDir, name), "this master's copy of the store and of the cluster's images"],
    [join(dataDir, "backups"), "its backups"],
    [pkiDirectory(dataDir), "the cluster's keys"],
  ] as const;
  return [
    ...folders.flatMap(([path, what]) => (existsSync(path) ? [`${path}: ${what} (${megabytes(Math.max(bytesIn(path), 2 ** 20))})`] : [])),
    ...(existsSync(nodeRoot(dataDir)) ? [`${nodeRoot(dataDir)}: the node's images, logs and certificate`] : []),
    ...(volumes.length > 0 ? [`${listVolumes(volumes)}, of which no other machine has a copy`] : []),
  ];
}

const bytesIn = (directory: string): number =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).reduce(
    (sum, name) => sum + (lstatSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
