import { type RemoveEvent, removeMachine } from "../../operations/remove/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { ok } from "../style.ts";
import { printWarnings } from "../warnings.ts";
import { printVoters } from "./print.ts";

export interface RemoveFlags {
  readonly dataDir?: string;
  readonly force?: boolean;
}

/**
 * Implements `trimast remove`, which drains a machine and removes it from a multi-machine cluster.
 *
 * `name` may also be an "old master": a master of the cluster that `trimast recover` has replaced. The new cluster keeps trying to
 * notify such a master that it was replaced and must stop. Removing it only ends those attempts.
 */
export async function remove(name: string, flags: RemoveFlags, out: Out): Promise<ExitCode> {
  const options = { dataDir: dataDirOf(flags.dataDir, process.env), name, force: flags.force === true };
  const removed = await removeMachine(options, (event) => printEvent(event, out));
  if (removed === "oldMaster" || removed === "hollowNode") return EXIT.done;
  const next = removed === "thisMachine" ? "trimast uninstall" : `trimast uninstall on ${name}, which still has its data and credentials`;

  out.print(
    addNpxIfNeeded(
      `    next: ${next}. If that machine may be compromised: trimast token rm for its token, trimast rotate authority, and trimast rotate tokens`,
    ),
  );
  return EXIT.done;
}

function printEvent(event: RemoveEvent, out: Out): void {
  if (event.kind === "warning") return printWarnings([event.text], out);
  // After a removal, the remaining masters adjust the number of Raft voters to keep it odd.
  if (event.kind === "votersSettled") return printVoters(event.view, out);
  const { name } = event;
  const lines = {
    oldMasterForgotten: `the old master ${name} will no longer be notified of the recovery: make sure that it never starts again`,
    drained: `${name} is drained`,
    memberRemoved: `${name} is no longer a master`,
    nodeDeleted: `node ${name} is deleted`,
  };
  out.print(ok(out.style, lines[event.kind]));
}
