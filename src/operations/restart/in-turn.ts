import { judgeStop, pollUntil } from "../../cluster/members/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import type { Started } from "../observe/index.js";
import { observeEverywhere } from "../observe/index.js";

/** A large store takes long to load. */
const SILENT_MS_MAX = 120_000;
/** For a master that responds again, and is still catching up or filling its API's cache. */
const BACK_MS_MAX = 600_000;
/** After a restart the others need a moment to report their links as healthy. */
const SPARE_MS_MAX = 30_000;
const POLL_MS = 250;

export interface Restarted {
  readonly kind: "restarted";
  readonly name: string;
  /** The release that the process runs now, or null if it is unknown. */
  readonly release: string | null;
  readonly tookMs: number;
}

type End = "deleted" | { readonly release: string | null };

/** A way to restart one process: by this command, by a master's service, or by a worker's. */
export interface Restartable {
  readonly name: string;
  readonly restart: () => Promise<unknown>;
  /** Polled until it returns the new process's release, or null for an unknown one. Without it, `restart` has waited. */
  readonly progress?: (beganMs: number) => Promise<"silent" | "starting" | End>;
}

interface Run {
  readonly dataDir: string;
  readonly keepsQuorum: boolean;
  readonly started: Started;
  readonly report: Report<Restarted | Warning>;
}

/** Each process is back before the next one stops. */
export async function restartInTurn(processes: readonly Restartable[], run: Run): Promise<void> {
  const { report } = run;
  for (const one of processes) {
    if (run.keepsQuorum) await waitUntilSpare(one.name, run);
    const beganMs = performance.now();
    await one.restart();
    const end = await waitUntilBack(one, beganMs, run);
    if (end === "deleted") report({ kind: "warning", text: `${one.name} was deleted meanwhile` });
    else report({ kind: "restarted", name: one.name, release: end.release, tookMs: performance.now() - beganMs });
  }
}

async function waitUntilSpare(name: string, { dataDir, started, report }: Run): Promise<void> {
  const judge = async () => {
    const verdict = judgeStop((await observeEverywhere(dataDir)).members, name);
    started.check();
    return verdict === "notYet" ? undefined : verdict;
  };
  const verdict = await pollUntil(SPARE_MS_MAX, judge, POLL_MS);
  if (verdict === "onlyVoter") report({ kind: "warning", text: `${name} is the only voter: writes wait while it restarts` });
  else if (verdict !== "safe")
    throw new OperationError("machineNeeded", `${name} was not restarted: the quorum would be lost`, {
      fix: "trimast status shows what to fix first. If writes may wait, restart one master by its name, without --rolling",
    });
}

async function waitUntilBack({ name, progress }: Restartable, beganMs: number, { started }: Run): Promise<End> {
  let heardMs = performance.now();
  const poll = async () => {
    started.check();
    const state = (await progress?.(beganMs)) ?? { release: null };
    if (state === "starting") heardMs = performance.now();
    return (state !== "silent" && state !== "starting") || performance.now() - heardMs > SILENT_MS_MAX ? state : undefined;
  };
  const state = await pollUntil(BACK_MS_MAX, poll, POLL_MS);
  if (typeof state === "object" || state === "deleted") return state;
  throw new OperationError("notReady", `${name} has not come back: those after it were not restarted`, {
    fix: "see its log: journalctl -u trimast on its machine, or the folder logs of the data directory",
  });
}
