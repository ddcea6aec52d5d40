import { findHollowNodes } from "../../cluster/members/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { decide, type Outcome, type Policy } from "../../faults/verdict/index.ts";
import { collectEvidence, mergeEvidence, mergeReports } from "../../testing/chaos/index.ts";
import type { RunningCommand } from "../../testing/keeper/index.ts";
import { saveReport } from "../../testing/try/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT } from "../errors.ts";
import type { Out } from "../out.ts";
import { ok } from "../style.ts";
import { junitErrorText } from "../try/junit.ts";
import { redactCommand } from "../try/redact.ts";
import {
  type ChaosFlags,
  type ChosenFaults,
  checkVictims,
  formatReplayCommand,
  parseApplicationFlags,
  parseFaults,
  parseSeed,
  splitIntoJobs,
  toReplayFault,
} from "./flags.ts";
import { toChaosHtml } from "./html.ts";
import { ChaosJob, type JobResult } from "./job.ts";
import { toChaosJson } from "./json.ts";
import { JUNIT_TITLE, toChaosJunit } from "./junit.ts";
import { parsePolicy } from "./policy.ts";
import { formatChaosReport } from "./report.ts";
import type { ChaosResult } from "./result.ts";
import { listVictimNames, planReplicas, planServices } from "./services.ts";

const MASTERS_MIN = 3;
const UNFINISHED = "trimast run --chaos did not finish";

export interface RunResult extends Awaited<RunningCommand["ended"]> {
  /** This explains a failure other than the command's own exit code. */
  readonly failureReason?: string;
  /** Nothing was judged, so a recording would show nothing. */
  readonly lacksVerdict?: true;
  /** This is the index of the first job that failed, whose cluster is worth a recording. */
  readonly failedJob?: number;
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

/** A command that has failed keeps its own exit code. */
const RUN_RESULTS: Readonly<Record<Outcome, Partial<RunResult>>> = {
  passed: {},
  "command failed": {},
  interrupted: {},
  failed: { code: EXIT.failed, failureReason: "the run has failed" },
  "not judged": { code: EXIT.notReady, lacksVerdict: true },
};

/**
 * Adds `--chaos` to `trimast run`: while the user's command runs, a minority of the masters (control-plane processes) is killed,
 * paused or partitioned. A report is printed afterwards. The public methods are listed in the order in which they are called.
 */
export class ChaosRun {
  /** Each job needs a cluster of its own. */
  readonly jobs: readonly ChaosJob[];
  readonly #seed: number;
  readonly #flags: ChaosFlags;
  readonly #command: readonly string[];
  readonly #faults: ChosenFaults;
  readonly #policy: Policy;
  readonly #out: Out;

  constructor(seed: string | true, flags: ChaosFlags, command: readonly string[], out: Out) {
    const settings = parseApplicationFlags(flags);
    const processes = flags.service === undefined ? planReplicas(command, settings?.replicas) : planServices(flags.service);
    this.#flags = flags;
    this.#command = command;
    this.#faults = parseFaults(flags.faults ?? "short", listVictimNames(processes));
    this.#policy = parsePolicy(flags, this.#faults);
    this.#seed = parseSeed(seed);
    this.#out = out;
    const maxWaitMs = parseDurationFlag(flags.maxWait, "--max-wait");
    const common = { seed: this.#seed, flags, victims: this.#faults.victims, maxWaitMs, settings, processes, out };
    this.jobs = splitIntoJobs(this.#faults, flags).map(
      (faultNames, i, all) => new ChaosJob({ ...common, faultNames, number: all.length > 1 ? i + 1 : undefined }),
    );
    if (process.platform === "win32")
      throw new CliError("TE0002", "--chaos pauses processes, which Windows cannot do", { fix: "run it in WSL" });
    // Writing the files now shows that they are writable, and keeps an earlier run's reports from being taken for this one's.
    saveReportFile("--junit", flags.junit, () => junitErrorText(command, UNFINISHED, JUNIT_TITLE));
    saveReportFile("--report", flags.report, () => `<!doctype html><title>${UNFINISHED}</title>${UNFINISHED}\n`);
  }

  checkCluster(spec: ClusterSpec): void {
    const { masters } = spec;
    findHollowNodes({ spec }, this.#faults.nodeVictims);
    if (masters.length < MASTERS_MIN)
      throw new CliError("TE0002", `--chaos needs at least ${MASTERS_MIN} masters, because it disrupts only a minority of them`, {
        fix: "--masters 3",
      });
    checkVictims(
      this.#faults,
      masters.map(({ name }) => name),
    );
    // The seed is printed now, because a run that is killed prints no report.
    this.#out.complain(ok(this.#out.errorStyle, `chaos with seed ${this.#seed}`));
  }

  /** Decides the result of all jobs together, and prints it. */
  report([first, ...others]: readonly [JobResult, ...JobResult[]]): RunResult {
    const jobs = [first, ...others];
    const toEvidence = ({ report, ended }: JobResult) => collectEvidence(report, { ...ended, isTestSuite: this.#flags.testSuite === true });
    const verdict = decide(mergeEvidence([toEvidence(first), ...others.map(toEvidence)]), this.#policy);
    const report = mergeReports([first.report, ...others.map((job) => job.report)]);
    const { ended } = jobs.find((job) => job.ended.code !== 0) ?? first;
    const judged = { ...ended, ...RUN_RESULTS[verdict.outcome] };
    const command = this.#command;
    const formatReplay = (args: readonly string[], index: number | undefined): string => {
      const fault = report.faults[index ?? -1];
      // The command injects its own faults again by itself.
      const faults = fault && fault.ownEffect === undefined ? toReplayFault(fault) : (this.#flags.faults ?? "short");
      return formatReplayCommand(args, args.slice(-command.length), this.#seed, faults);
    };
    const replayCommand = (index: number | undefined): string => formatReplay(process.argv.slice(2), index);
    const result: ChaosResult = { report, jobs: jobs.map((job) => job.report), verdict, command, exitCode: judged.code, replayCommand };
    this.#out.complain(formatChaosReport(this.#out.errorStyle, result));
    // The commands on the terminal are for pasting. Files are published, so their commands have no secrets.
    const redactedArgs = redactCommand(process.argv.slice(2));
    const shared: ChaosResult = { ...result, command: redactCommand(command), replayCommand: (index) => formatReplay(redactedArgs, index) };
    if (this.#flags.output === "json") this.#out.printData(JSON.stringify(toChaosJson(shared), undefined, 2));
    saveReportFile("--junit", this.#flags.junit, () => toChaosJunit(shared));
    saveReportFile("--report", this.#flags.report, () => toChaosHtml(shared));
    const failedFault = report.faults[verdict.findings.find(({ fails }) => fails)?.faults[0] ?? -1];
    const failedJob = jobs.findIndex((job) => (failedFault ? job.report.faults.includes(failedFault) : job.ended === ended));
    return { ...judged, failedJob };
  }
}
