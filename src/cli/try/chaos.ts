import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import {
  Application,
  type ChaosReport,
  type Instances,
  journalsPath,
  prepareJournals,
  type RunningCluster,
  reserveInstances,
  runChaos,
  writeCommandKubeconfig,
} from "../../testing/chaos/index.js";
import { exitCodeOfSignal, type RunningCommand, startCommand } from "../../testing/keeper/index.js";
import { CliError, EXIT } from "../errors.js";
import type { Out } from "../out.js";
import { bad, ok, warn } from "../style.js";
import { applicationLines } from "./chaos-application.js";
import {
  type ApplicationSettings,
  type ChaosFlags,
  formatReplayCommand,
  parseApplicationFlags,
  parseFaults,
  parseSeed,
} from "./chaos-flags.js";
import { toChaosJson } from "./chaos-json.js";
import { formatChaosReport, hasClientViolation, hasVerdict } from "./chaos-report.js";

const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const MASTERS_MIN = 3;
/**
 * After the user's command has exited, a final check looks for lost writes. The user can skip that check with Ctrl-C, but only once
 * this much time has passed since the exit. npx delivers each signal twice, so without the delay, the Ctrl-C that stopped the command
 * would skip the check as well.
 */
const DUPLICATE_SIGNAL_WINDOW_MS = 5_000;

type CommandOptions = Parameters<typeof startCommand>[0];

export interface RunResult extends Awaited<RunningCommand["ended"]> {
  /** This explains a failure other than the command's own exit code. */
  readonly failureReason?: string;
  /** Nothing was judged, so a recording would show nothing. */
  readonly lacksVerdict?: true;
}

function toRunResult(end: Awaited<Application["ended"]>): RunResult {
  switch (end.kind) {
    case "covered":
      return { code: EXIT.done, wasInterrupted: false };
    case "exited":
      return { code: end.code, wasInterrupted: false };
    case "interrupted":
      return { code: exitCodeOfSignal(end.signal), wasInterrupted: true };
    case "failed":
      return { code: EXIT.failed, wasInterrupted: false, failureReason: `the application did not survive ${end.fault}` };
    case "no verdict":
      return { code: EXIT.notReady, wasInterrupted: false, lacksVerdict: true };
  }
}

/**
 * Adds `--chaos` to `trimast run`: while the user's command runs, a minority of the masters (control-plane processes) is killed,
 * paused or partitioned. A report is printed afterwards. The public methods are listed in the order in which they are called.
 */
export class ChaosRun {
  readonly #seed: number;
  readonly #flags: ChaosFlags;
  readonly #faultNames: readonly string[];
  readonly #settings: ApplicationSettings | undefined;
  readonly #out: Out;
  #instances: Instances | undefined;

  constructor(seed: string | true, flags: ChaosFlags, out: Out) {
    this.#flags = flags;
    this.#faultNames = parseFaults(flags.faults ?? "short");
    this.#seed = parseSeed(seed);
    this.#settings = parseApplicationFlags(flags);
    this.#out = out;
    if (process.platform === "win32")
      throw new CliError("TE0002", "--chaos pauses processes, which Windows cannot do", { fix: "run it in WSL" });
  }

  /** Returns environment variables that make each master log its requests to a journal file, on which the report is based. */
  async prepareMasters(tempDir: string): Promise<NodeJS.ProcessEnv> {
    this.#instances = this.#settings && (await reserveInstances(this.#settings.replicas));
    return { ...prepareJournals(tempDir), ...this.#instances?.mastersEnv };
  }

  /** Runs the command under faults, and then prints the report. */
  async run(cluster: RunningCluster, commandOptions: CommandOptions): Promise<RunResult> {
    const env = { ...cluster.env, ...this.#prepareCommand(cluster) };
    const isJson = this.#flags.output === "json";
    // A JSON report must be alone on standard output.
    const options = { ...commandOptions, env, stdout: (isJson ? process.stderr : process.stdout).fd };
    const application = await this.#startApplication({ ...cluster, env }, options);
    const ended = application?.ended.then(toRunResult) ?? (await startCommand(options)).ended;
    const report = await this.#injectFaultsUntil(ended, cluster, application);

    const end = report.application?.end;
    const replay = end?.kind === "failed" ? formatReplayCommand(process.argv.slice(2), options.command, this.#seed, end.fault) : undefined;
    const style = this.#out.errorStyle;
    this.#printToStderr([formatChaosReport(style, report), ...applicationLines(style, report, replay)].join("\n"));
    const result = this.#judge(report, await ended);
    if (isJson) this.#out.printData(JSON.stringify(toChaosJson(report, result.code, replay), undefined, 2));
    return result;
  }

  async #startApplication(cluster: RunningCluster, options: Required<CommandOptions>): Promise<Application | undefined> {
    if (this.#settings === undefined || this.#instances === undefined) return undefined;
    const application = new Application({ ...options, ...this.#settings, ...this.#instances.prepareEnvironments(cluster) });
    for (const signal of STOP_SIGNALS) options.signals.on(signal, () => application.end({ kind: "interrupted", signal }));
    await application.start();
    return application;
  }

  #judge(report: ChaosReport, result: RunResult): RunResult {
    if (report.audit.lost > 0) return { code: EXIT.failed, wasInterrupted: result.wasInterrupted, failureReason: "a write was lost" };
    // A command that has failed by itself keeps its own exit code.
    if (result.code !== 0) return result;
    if (this.#flags.strict && hasClientViolation(report))
      return { ...result, code: EXIT.failed, failureReason: "the command misused the API, missed watch events or mishandled a fault" };
    if (!this.#flags.requireVerdict || hasVerdict(report)) return result;
    const text = "no reaction to a fault could be judged; fix: let the command use the cluster for longer, with --faults all";
    this.#printToStderr(bad(this.#out.errorStyle, text));
    return { ...result, code: EXIT.notReady, lacksVerdict: true };
  }

  /** Writes a kubeconfig for the user's command, and returns the extra environment variables with which the command runs. */
  #prepareCommand({ spec, dataDir, tempDir }: RunningCluster): NodeJS.ProcessEnv {
    if (spec.masters.length < MASTERS_MIN)
      throw new CliError("TE0002", `--chaos needs at least ${MASTERS_MIN} masters, because it disrupts only a minority of them`, {
        fix: "--masters 3",
      });
    // The seed is printed now, because a run that is killed prints no report.
    this.#printToStderr(ok(this.#out.errorStyle, `chaos with seed ${this.#seed}`));
    return writeCommandKubeconfig(spec, dataDir, tempDir);
  }

  async #injectFaultsUntil(
    commandEnded: Promise<unknown>,
    { dataDir, tempDir }: RunningCluster,
    application: Application | undefined,
  ): Promise<ChaosReport> {
    const finished = new AbortController();
    const interrupted = (application?.summarize() ?? commandEnded).then(() => this.#waitForUserInterrupt(finished.signal)).catch(() => {});
    const report = await runChaos({
      dataDir,
      journalDir: journalsPath(tempDir),
      seed: this.#seed,
      faultNames: this.#faultNames,
      // Long faults stall the command for minutes, so the user needs to see why.
      announce: this.#flags.faults || application ? (text) => this.#printToStderr(`    chaos: ${text}`) : undefined,
      application,
      commandExited: commandEnded,
      interrupted,
    });
    finished.abort();
    return report;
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
    await Promise.race(STOP_SIGNALS.map((name) => once(process, name, { signal })));
  }
}
