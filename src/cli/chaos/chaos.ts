import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { decide, type Outcome, type Policy } from "../../faults/verdict/index.js";
import { assertDefined } from "../../lib/base/index.js";
import {
  Application,
  type ChaosReport,
  type ConnectedInstances,
  collectEvidence,
  type Instances,
  journalsPath,
  prepareJournals,
  type RunningCluster,
  reserveInstances,
  runChaos,
} from "../../testing/chaos/index.js";
import { exitCodeOfSignal, type RunningCommand, startCommand } from "../../testing/keeper/index.js";
import { saveReport } from "../../testing/try/index.js";
import { CliError, EXIT } from "../errors.js";
import type { Out } from "../out.js";
import { ok, warn } from "../style.js";
import { junitErrorText } from "../try/junit.js";
import { redactChaosReport, redactCommand } from "../try/redact.js";
import { parseDurationFlag } from "../verbs/faults.js";
import {
  type ApplicationSettings,
  type ChaosFlags,
  type ChosenFaults,
  checkVictims,
  formatReplayCommand,
  parseApplicationFlags,
  parseFaults,
  parseSeed,
  toReplayFault,
} from "./flags.js";
import { toChaosHtml } from "./html.js";
import { toChaosJson } from "./json.js";
import { JUNIT_TITLE, toChaosJunit } from "./junit.js";
import { parsePolicy } from "./policy.js";
import { formatChaosReport } from "./report.js";
import type { ChaosResult } from "./result.js";

const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const MASTERS_MIN = 3;
/**
 * After the user's command has exited, a final check looks for lost writes. The user can skip that check with Ctrl-C, but only once
 * this much time has passed since the exit. npx delivers each signal twice, so without the delay, the Ctrl-C that stopped the command
 * would skip the check as well.
 */
const DUPLICATE_SIGNAL_WINDOW_MS = 5_000;

const UNFINISHED = "trimast run --chaos did not finish";

type CommandOptions = Parameters<typeof startCommand>[0];

export interface RunResult extends Awaited<RunningCommand["ended"]> {
  /** This explains a failure other than the command's own exit code. */
  readonly failureReason?: string;
  /** Nothing was judged, so a recording would show nothing. */
  readonly lacksVerdict?: true;
}

function saveReportFile(flag: string, file: string | undefined, toText: () => string): void {
  if (file === undefined) return;
  const text = toText();
  try {
    saveReport(file, text);
  } catch (error) {
    throw new CliError("TE0002", `${flag}: ${(error as Error).message}`, { fix: "name a file that you can write" });
  }
}

/** If the run itself ended the application, the command has not failed. */
function toCommandEnd(end: Awaited<Application["ended"]>): RunResult {
  if (end.kind === "interrupted") return { code: exitCodeOfSignal(end.signal), wasInterrupted: true };
  return { code: end.kind === "exited" ? end.code : EXIT.done, wasInterrupted: false };
}

/** A command that has failed keeps its own exit code. */
const RUN_RESULTS: Readonly<Record<Outcome, Partial<RunResult>>> = {
  passed: {},
  "command failed": {},
  failed: { code: EXIT.failed, failureReason: "the run has failed" },
  "not judged": { code: EXIT.notReady, lacksVerdict: true },
};

/**
 * Adds `--chaos` to `trimast run`: while the user's command runs, a minority of the masters (control-plane processes) is killed,
 * paused or partitioned. A report is printed afterwards. The public methods are listed in the order in which they are called.
 */
export class ChaosRun {
  readonly #seed: number;
  readonly #flags: ChaosFlags;
  readonly #faults: ChosenFaults;
  readonly #policy: Policy;
  readonly #maxWaitMs: number | undefined;
  readonly #settings: ApplicationSettings | undefined;
  readonly #out: Out;
  #instances: Instances | undefined;

  constructor(seed: string | true, flags: ChaosFlags, command: readonly string[], out: Out) {
    this.#flags = flags;
    this.#faults = parseFaults(flags.faults ?? "short");
    this.#policy = parsePolicy(flags, this.#faults);
    this.#maxWaitMs = parseDurationFlag(flags.maxWait, "--max-wait");
    this.#seed = parseSeed(seed);
    this.#settings = parseApplicationFlags(flags);
    this.#out = out;
    if (process.platform === "win32")
      throw new CliError("TE0002", "--chaos pauses processes, which Windows cannot do", { fix: "run it in WSL" });
    // Writing the files now shows that they are writable, and keeps an earlier run's reports from being taken for this one's.
    saveReportFile("--junit", flags.junit, () => junitErrorText(command, UNFINISHED, JUNIT_TITLE));
    saveReportFile("--report", flags.report, () => `<!doctype html><title>${UNFINISHED}</title>${UNFINISHED}\n`);
  }

  /** Returns environment variables that make each master log its requests to a journal file, on which the report is based. */
  async prepareMasters(tempDir: string): Promise<NodeJS.ProcessEnv> {
    this.#instances = await reserveInstances(this.#settings?.replicas, this.#settings !== undefined);
    return { ...prepareJournals(tempDir), ...this.#instances.mastersEnv };
  }

  /** Runs the command under faults, and then prints the report. */
  async run(cluster: RunningCluster, commandOptions: CommandOptions): Promise<RunResult> {
    this.#checkCluster(cluster);
    const instances = await assertDefined(this.#instances, "prepared masters").connect(cluster);
    try {
      // A JSON report must be alone on standard output.
      const stdout = (this.#flags.output === "json" ? process.stderr : process.stdout).fd;
      const options = { ...commandOptions, env: instances.replicaEnvs[0] ?? cluster.env, stdout };
      const application = await this.#startApplication(instances, options);
      const ended = application?.ended.then(toCommandEnd) ?? (await startCommand(options)).ended;
      const report = await redactChaosReport(
        await this.#injectFaultsUntil(ended, { ...cluster, ...instances }, application),
        cluster.dataDir,
      );
      return this.#print(report, options.command, await ended);
    } finally {
      await instances.relay.stop();
    }
  }

  #print(report: ChaosReport, command: readonly string[], ended: RunResult): RunResult {
    const formatReplay = (args: readonly string[], index: number | undefined): string => {
      const fault = report.faults[index ?? -1];
      return formatReplayCommand(
        args,
        args.slice(-command.length),
        this.#seed,
        fault ? toReplayFault(fault) : (this.#flags.faults ?? "short"),
      );
    };
    const replayCommand = (index: number | undefined): string => formatReplay(process.argv.slice(2), index);
    const verdict = decide(collectEvidence(report, ended.code), this.#policy);
    const judged = { ...ended, ...RUN_RESULTS[verdict.outcome] };
    const result: ChaosResult = { report, verdict, command, exitCode: judged.code, replayCommand };
    this.#printToStderr(formatChaosReport(this.#out.errorStyle, result));
    // The commands on the terminal are for pasting. Files are published, so their commands have no secrets.
    const redactedArgs = redactCommand(process.argv.slice(2));
    const shared: ChaosResult = { ...result, command: redactCommand(command), replayCommand: (index) => formatReplay(redactedArgs, index) };
    if (this.#flags.output === "json") this.#out.printData(JSON.stringify(toChaosJson(shared), undefined, 2));
    saveReportFile("--junit", this.#flags.junit, () => toChaosJunit(shared));
    saveReportFile("--report", this.#flags.report, () => toChaosHtml(shared));
    return judged;
  }

  async #startApplication(instances: ConnectedInstances, options: Required<CommandOptions>): Promise<Application | undefined> {
    if (this.#settings === undefined) return undefined;
    const replicaEnvs = instances.replicaEnvs.map((env, i) => ({ ...env, TRIMAST_REPLICA: `${i + 1}` }));
    const application = new Application({ ...options, ...this.#settings, replicaEnvs, hookEnv: instances.hookEnv });
    for (const signal of STOP_SIGNALS) options.signals.on(signal, () => application.end({ kind: "interrupted", signal }));
    await application.start();
    return application;
  }

  #checkCluster({ spec }: RunningCluster): void {
    if (spec.masters.length < MASTERS_MIN)
      throw new CliError("TE0002", `--chaos needs at least ${MASTERS_MIN} masters, because it disrupts only a minority of them`, {
        fix: "--masters 3",
      });
    checkVictims(
      this.#faults,
      spec.masters.map(({ name }) => name),
    );
    // The seed is printed now, because a run that is killed prints no report.
    this.#printToStderr(ok(this.#out.errorStyle, `chaos with seed ${this.#seed}`));
  }

  async #injectFaultsUntil(
    commandEnded: Promise<unknown>,
    { dataDir, tempDir, relay }: RunningCluster & ConnectedInstances,
    application: Application | undefined,
  ): Promise<ChaosReport> {
    const finished = new AbortController();
    const interrupted = (application?.summarize() ?? commandEnded).then(() => this.#waitForUserInterrupt(finished.signal)).catch(() => {});
    const report = await runChaos({
      dataDir,
      journalDir: journalsPath(tempDir),
      seed: this.#seed,
      faultNames: this.#faults.names,
      victims: this.#faults.victims,
      relay,
      maxWaitMs: this.#maxWaitMs,
      followsLeader: this.#flags.report !== undefined,
      // Long faults stall the command for minutes, so the user needs to see why.
      announce: this.#flags.faults || application || process.stderr.isTTY ? (text) => this.#printToStderr(`    chaos: ${text}`) : undefined,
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
