import { randomInt } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { expandFaultName, FAULT_NAMES, SHORT_FAULT_NAMES } from "../../faults/chaos/index.js";
import { journalsPath, prepareJournals, runChaos, writeCommandKubeconfig } from "../../testing/chaos/index.js";
import { CliError } from "../errors.js";
import type { Out } from "../out.js";
import { ok, warn } from "../style.js";
import { formatChaosReport, hasClientViolation, hasVerdict } from "./chaos-report.js";

const SEED_MAX = 2 ** 32 - 1;
/** Random seeds stay below this, so that they are short enough to type. */
const RANDOM_SEED_LIMIT = 1_000_000;
const MASTERS_MIN = 3;
/**
 * After the user's command has exited, a final check looks for lost writes. The user can skip that check with Ctrl-C, but only once
 * this much time has passed since the exit. npx delivers each signal twice, so without the delay, the Ctrl-C that stopped the command
 * would skip the check as well.
 */
const DUPLICATE_SIGNAL_WINDOW_MS = 5_000;

export interface ChaosFindings {
  /** True if the cluster lost a write that it had acknowledged. */
  readonly hasLostWrite: boolean;
  /** True if the user's command misbehaved as a client, for example by not reopening a watch. With --strict, this fails the run. */
  readonly hasClientViolation: boolean;
  /** True if at least one reaction of the command to a fault was judged. */
  readonly hasVerdict: boolean;
}

function parseFaults(list: string): readonly string[] {
  return list.split(",").flatMap((name) => {
    const names = expandFaultName(name.trim());
    if (names.length > 0) return names;
    throw new CliError("TE0002", `--faults: unknown fault ${JSON.stringify(name)}`, {
      fix: `use all, short, long or any of ${FAULT_NAMES.join(",")}`,
    });
  });
}

/**
 * Adds `--chaos` to `trimast run`: while the user's command runs, a minority of the masters (control-plane processes) is killed,
 * paused or partitioned. A report is printed afterwards. The public methods are listed in the order in which they are called.
 */
export class ChaosRun {
  readonly #seed: number;
  /** This is undefined without --faults. */
  readonly #faultNames: readonly string[] | undefined;
  readonly #out: Out;

  /** `seed` is the value of --chaos, or true if the flag has no value, in which case a random seed is used. */
  constructor({ seed, faults }: { readonly seed: string | true; readonly faults: string | undefined }, out: Out) {
    this.#faultNames = faults === undefined ? undefined : parseFaults(faults);
    this.#seed = seed === true ? randomInt(RANDOM_SEED_LIMIT) : Number(seed);
    this.#out = out;
    if (seed === "" || !Number.isInteger(this.#seed) || this.#seed < 0 || this.#seed > SEED_MAX)
      throw new CliError("TE0002", `--chaos ${seed} is not a seed from 0 to ${SEED_MAX}`, {
        fix: "put -- before the command: trimast run --chaos -- ./e2e.sh",
      });
    if (process.platform === "win32")
      throw new CliError("TE0002", "--chaos pauses processes, which Windows cannot do", { fix: "run it in WSL" });
  }

  /** Returns environment variables that make each master log its requests to a journal file, on which the report is based. */
  prepareMasters(tempDir: string): NodeJS.ProcessEnv {
    return prepareJournals(tempDir);
  }

  /** Writes a kubeconfig for the user's command, and returns the extra environment variables with which the command runs. */
  prepareCommand(spec: ClusterSpec, dataDir: string, tempDir: string): NodeJS.ProcessEnv {
    if (spec.masters.length < MASTERS_MIN)
      throw new CliError("TE0002", `--chaos needs at least ${MASTERS_MIN} masters, because it disrupts only a minority of them`, {
        fix: "--masters 3",
      });
    // The seed is printed now, because a run that is killed prints no report.
    this.#printToStderr(ok(this.#out.errorStyle, `chaos with seed ${this.#seed}`));
    return writeCommandKubeconfig(spec, dataDir, tempDir);
  }

  /** Injects faults until the user's command has exited, and then prints the report. */
  async injectFaultsUntil(commandEnded: Promise<unknown>, dataDir: string, tempDir: string): Promise<ChaosFindings> {
    const finished = new AbortController();
    const interrupted = commandEnded.then(() => this.#waitForUserInterrupt(finished.signal)).catch(() => {});
    const report = await runChaos({
      dataDir,
      journalDir: journalsPath(tempDir),
      seed: this.#seed,
      faultNames: this.#faultNames ?? SHORT_FAULT_NAMES,
      // Long faults stall the command for minutes, so the user needs to see why.
      announce: this.#faultNames && ((text) => this.#printToStderr(`    chaos: ${text}`)),
      commandExited: commandEnded,
      interrupted,
    });
    finished.abort();
    this.#printToStderr(formatChaosReport(this.#out.errorStyle, report));
    return { hasLostWrite: report.audit.lost > 0, hasClientViolation: hasClientViolation(report), hasVerdict: hasVerdict(report) };
  }

  #printToStderr(text: string): void {
    this.#out.complain(text);
  }

  /** The final check waits for the masters to recover, which can take minutes. This resolves when the user interrupts that wait. */
  async #waitForUserInterrupt(signal: AbortSignal): Promise<void> {
    await sleep(DUPLICATE_SIGNAL_WINDOW_MS, undefined, { signal });
    this.#printToStderr(
      warn(this.#out.errorStyle, "waiting for the masters to recover, in order to check the last writes; Ctrl-C skips that"),
    );
    await Promise.race(["SIGINT", "SIGTERM", "SIGHUP"].map((name) => once(process, name, { signal })));
  }
}
