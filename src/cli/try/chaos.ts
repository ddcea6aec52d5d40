import { randomInt } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { journalsPath, prepareJournals, runChaos, writeCommandKubeconfig } from "../../testing/chaos/index.js";
import { CliError } from "../errors.js";
import type { Out } from "../out.js";
import { ok, warn } from "../style.js";
import { formatChaosReport, hasBrokenRule } from "./chaos-report.js";

const SEED_MAX = 2 ** 32 - 1;
/** Random seeds stay below this, so that they are short enough to type. */
const RANDOM_SEED_LIMIT = 1_000_000;
const MASTERS_MIN = 3;
/** Signals in this period after the command has exited do not skip the final check, because npx delivers a signal twice. */
const DUPLICATE_SIGNAL_WINDOW_MS = 5_000;

export interface ChaosFindings {
  readonly hasLoss: boolean;
  readonly hasBrokenRule: boolean;
}

/**
 * Adds `--chaos` to `trimast run`: while the user's command runs, a minority of the masters is killed, paused or
 * partitioned, and a report follows. The methods are listed in the order in which they are called.
 */
export class ChaosRun {
  readonly #seed: number;
  readonly #out: Out;

  constructor(seed: string | true, out: Out) {
    this.#seed = seed === true ? randomInt(RANDOM_SEED_LIMIT) : Number(seed);
    this.#out = out;
    if (seed === "" || !Number.isInteger(this.#seed) || this.#seed < 0 || this.#seed > SEED_MAX)
      throw new CliError("TE0002", `--chaos ${seed} is not a seed from 0 to ${SEED_MAX}`, {
        fix: "put -- before the command: trimast run --chaos -- ./e2e.sh",
      });
    if (process.platform === "win32")
      throw new CliError("TE0002", "--chaos pauses processes, which Windows cannot do", { fix: "run it in WSL" });
  }

  /** Returns extra environment variables for the masters. */
  prepareMasters(tempDir: string): NodeJS.ProcessEnv {
    return prepareJournals(tempDir);
  }

  /** Returns extra environment variables for the user's command. */
  prepareCommand(spec: ClusterSpec, dataDir: string, tempDir: string): NodeJS.ProcessEnv {
    if (spec.masters.length < MASTERS_MIN)
      throw new CliError("TE0002", `--chaos fails a minority of the masters, and needs at least ${MASTERS_MIN}`, { fix: "--masters 3" });
    // The seed is printed now, because a run that is killed prints no report.
    this.#out.complain(ok(this.#out.errorStyle, `chaos with seed ${this.#seed}`));
    return writeCommandKubeconfig(spec, dataDir, tempDir);
  }

  /** Injects faults until the user's command has exited, and then prints the report. */
  async injectFaultsUntil(commandEnded: Promise<unknown>, dataDir: string, tempDir: string): Promise<ChaosFindings> {
    const finished = new AbortController();
    const interrupted = commandEnded.then(() => this.#waitForUserInterrupt(finished.signal)).catch(() => {});
    const report = await runChaos({ dataDir, journals: journalsPath(tempDir), seed: this.#seed, commandExited: commandEnded, interrupted });
    finished.abort();
    this.#out.complain(formatChaosReport(this.#out.errorStyle, report));
    return { hasLoss: report.audit.lost > 0, hasBrokenRule: hasBrokenRule(report) };
  }

  /** Waiting for masters that do not recover can take minutes, so the user may interrupt it. */
  async #waitForUserInterrupt(signal: AbortSignal): Promise<void> {
    await sleep(DUPLICATE_SIGNAL_WINDOW_MS, undefined, { signal });
    this.#out.complain(warn(this.#out.errorStyle, "waiting for the masters, to check the last writes; Ctrl-C skips that"));
    await Promise.race(["SIGINT", "SIGTERM", "SIGHUP"].map((name) => once(process, name, { signal })));
  }
}
