import { randomInt } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { journalsIn, prepareJournals, runChaos, writeCommandKubeconfig } from "../../testing/chaos/index.js";
import { CliError } from "../errors.js";
import type { Out } from "../out.js";
import { ok, warn } from "../style.js";
import { chaosText, hasBrokenRule } from "./chaos-report.js";

const SEED_MAX = 2 ** 32 - 1;
/** Random seeds stay below this, so that they are short enough to type. */
const DRAWN_SEEDS = 1_000_000;
const MASTERS_MIN = 3;
/** During this time a signal is treated as a duplicate of the one that ended the command, because npx sends one. */
const SILENT_WAIT_MS = 5_000;

export interface ChaosFindings {
  readonly hasLoss: boolean;
  readonly hasBrokenRule: boolean;
}

/** The steps that `--chaos` adds to `run`. The methods are listed in the order in which they are called. */
export class ChaosRun {
  readonly #seed: number;
  readonly #out: Out;

  constructor(seed: string | true, out: Out) {
    this.#seed = seed === true ? randomInt(DRAWN_SEEDS) : Number(seed);
    this.#out = out;
    if (seed === "" || !Number.isInteger(this.#seed) || this.#seed < 0 || this.#seed > SEED_MAX)
      throw new CliError("TE0002", `--chaos ${seed} is not a seed from 0 to ${SEED_MAX}`, {
        fix: "put -- before the command: trimast run --chaos -- ./e2e.sh",
      });
    if (process.platform === "win32")
      throw new CliError("TE0002", "--chaos pauses processes, which Windows cannot do", { fix: "run it in WSL" });
  }

  /** Returns more variables for the masters. */
  prepareMasters(temporary: string): NodeJS.ProcessEnv {
    return prepareJournals(temporary);
  }

  /** Returns more variables for the command. */
  prepareCommand(spec: ClusterSpec, dataDir: string, temporary: string): NodeJS.ProcessEnv {
    if (spec.masters.length < MASTERS_MIN)
      throw new CliError("TE0002", `--chaos fails a minority of the masters, and needs at least ${MASTERS_MIN}`, { fix: "--masters 3" });
    // The seed is printed now, because a run that is killed prints no report.
    this.#out.complain(ok(this.#out.errorStyle, `chaos with seed ${this.#seed}`));
    return writeCommandKubeconfig(spec, dataDir, temporary);
  }

  /** Prints the report after the command's end. */
  async during(ended: Promise<unknown>, dataDir: string, temporary: string): Promise<ChaosFindings> {
    const finished = new AbortController();
    const givenUp = ended.then(() => this.#offerToGiveUp(finished.signal)).catch(() => {});
    const report = await runChaos({ dataDir, journals: journalsIn(temporary), seed: this.#seed, ended, givenUp });
    finished.abort();
    this.#out.complain(chaosText(this.#out.errorStyle, report));
    return { hasLoss: report.audit.lost > 0, hasBrokenRule: hasBrokenRule(report) };
  }

  /** Waiting for masters that do not recover can take minutes, so the user may interrupt it. */
  async #offerToGiveUp(signal: AbortSignal): Promise<void> {
    await sleep(SILENT_WAIT_MS, undefined, { signal });
    this.#out.complain(warn(this.#out.errorStyle, "waiting for the masters, to check the last writes; Ctrl-C skips that"));
    await Promise.race(["SIGINT", "SIGTERM", "SIGHUP"].map((name) => once(process, name, { signal })));
  }
}
