import { resolve } from "node:path";
import { hostOf } from "../../master/machine/index.ts";
import { type RecoverEvent, type RecoveryPlan, type RecoveryResult, recoverMachine } from "../../operations/recover/index.ts";
import { confirmDestructiveAction } from "../confirm.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded } from "../hints.ts";
import { wholeNumber } from "../kv/values.ts";
import type { Out } from "../out.ts";
import { ok, warn } from "../style.ts";
import { type MachineSetupFlags, readMachineSetupFlags } from "./flags.ts";
import { printJoinCommands, printSetupEvent, rethrowStartError } from "./print.ts";

// Implements `trimast recover`, the disaster recovery after a majority of the masters (control-plane processes) is permanently lost. Like
// etcd's --force-new-cluster, it makes this machine the only master of a new cluster, from its own data or from a backup. The
// revision is bumped, so that clients never see it go back.

export interface RecoverFlags extends MachineSetupFlags {
  /** The backup to restore. Without it, this machine's own data is used. */
  readonly from?: string;
  /** A virtual IP for clients, which one healthy master holds at a time. `--no-front` sets it to false. */
  readonly front?: string | false;
  readonly bumpRevision?: string;
  readonly yes?: boolean;
}

export async function recover(flags: RecoverFlags, out: Out): Promise<ExitCode> {
  const revisionBump = parseBump(flags.bumpRevision);
  const options = {
    ...readMachineSetupFlags(flags),
    from: flags.from === undefined ? undefined : resolve(flags.from),
    front: flags.front,
    revisionBump,
  };
  const confirm = (plan: RecoveryPlan): Promise<boolean> => {
    for (const line of describeLosses(plan)) out.print(warn(out.style, line));
    return confirmDestructiveAction(flags, "recover", out);
  };

  const recovered = await recoverMachine(options, confirm, (event) => printEvent(event, options.dataDir, out)).catch(rethrowStartError);
  // There is no result if the user declined the confirmation.
  if (recovered === undefined) return EXIT.failed;
  printJoinCommands(options.dataDir, recovered.joinCommands, out);
  printOldMasters(recovered, out);
  return EXIT.done;
}

/** Keeps revisions within JavaScript's safe integer range, even after many recoveries. */
const BUMP_MAX = 1e13;

function parseBump(flag: string | undefined): number | undefined {
  if (flag === undefined) return undefined;
  const bump = wholeNumber(flag, "--bump-revision");
  if (bump >= 1 && bump <= BUMP_MAX) return bump;
  throw new CliError("TE0002", `--bump-revision ${flag}: must be between 1 and ${BUMP_MAX}`, {
    fix: "leave it out, or give more than the number of writes that this machine may have missed",
  });
}

/** Returns the warnings that are shown before the confirmation prompt. */
export function describeLosses({ name, droppedMasters, backup, revisionBump }: RecoveryPlan): readonly string[] {
  const summary = `${name} becomes the only master of a new cluster`;
  const advice =
    "If those masters can be started, start them instead of recovering. " +
    "Otherwise, make sure that they are stopped and not just unreachable";
  const warnings = [droppedMasters.length > 0 ? `${summary}, without ${droppedMasters.join(", ")}. ${advice}` : summary];

  if (backup === undefined) {
    warnings.push(
      `writes that ${name} has not received are lost: those made while it was down or disconnected, and the latest ones if they had not been replicated to it yet`,
    );
  } else {
    warnings.push(`${describeLostWrites(backup)}; the backup was saved at ${backup.savedAt ?? "an unknown time"}`);
  }

  if (backup?.hasOtherKeys)
    warnings.push(
      "the backup's CA or token signing keys differ from this machine's, which are kept: " +
        "run trimast rotate tokens afterwards, to renew the tokens in Secrets",
    );

  warnings.push(
    `the new revision will be the highest revision on this machine plus ${revisionBump}. Clients may have seen higher revisions elsewhere: ` +
      "the default of --bump-revision grows with the clock, and passes those of one earlier recovery or restore that used it too, but not of several",
  );
  return warnings;
}

/**
 * A backup may end with writes that Raft had not committed. Suppose that it reaches revision 100, and `committedRevision` is 98. The old
 * cluster may then have committed different writes as 99 and 100, and those are lost too.
 */
function describeLostWrites({ revision, committedRevision }: NonNullable<RecoveryPlan["backup"]>): string {
  const lost = `all writes after revision ${revision} are lost`;
  if (committedRevision === revision) return lost;
  if (committedRevision === undefined)
    return `${lost}, and earlier ones may be: it is unknown whether the backup's last revisions were committed`;
  return `${lost}, and those after revision ${committedRevision} may be, because the backup's later revisions are unconfirmed`;
}

function printEvent(event: RecoverEvent, dataDir: string, out: Out): void {
  const print = (line: string): void => out.print(ok(out.style, line));
  switch (event.kind) {
    case "ownDataSaved":
      return print(`saved a snapshot of ${event.name}'s data: ${event.path}`);
    case "dataReplaced":
      print(`${event.name} continues as the only master of cluster ${event.clusterId}, ${describeKeptWrites(event)}`);
      if (event.oldDataDir !== undefined) print(`its earlier data is kept in ${event.oldDataDir}`);
      print(`the revision is raised to ${event.newRevision}; the highest revision known to this machine was ${event.highestKnownRevision}`);
      return;
    default:
      return printSetupEvent(event, dataDir, out);
  }
}

/** Describes the restored data. As in `describeLostWrites`, its revisions after `committedRevision` may never have been committed. */
export function describeKeptWrites({ committedRevision, keptRevision }: Extract<RecoverEvent, { readonly kind: "dataReplaced" }>): string {
  if (committedRevision === keptRevision) return `with all writes up to revision ${keptRevision}; later ones are lost`;
  const caveat = "the old cluster may have given those revisions to other writes, which are lost like all later ones";
  if (committedRevision === undefined)
    return `with the backup's data at revision ${keptRevision}. It is unknown whether its last revisions were committed: ${caveat}`;
  return `with all writes up to revision ${committedRevision}. It also keeps its unconfirmed writes until revision ${keptRevision}: ${caveat}`;
}

function printOldMasters({ oldMasters }: RecoveryResult, out: Out): void {
  const masters = oldMasters.map(({ name, peerUrl }) => `${name} (${hostOf(peerUrl)})`).join(", ");
  if (masters === "") return;
  out.print(
    addNpxIfNeeded(
      `  If these old masters come back, the new cluster tells them to stop, and they must rejoin: ${masters}. If one is permanently lost: trimast remove NAME`,
    ),
  );
  out.print(
    warn(
      out.style,
      "old masters that this cluster cannot reach, or that never lost their quorum, cannot be stopped: disable their services",
    ),
  );
}
