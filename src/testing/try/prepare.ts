import { join } from "node:path";
import { temporaryPki } from "../../cluster/pki/index.js";
import {
  type Baseline,
  buildBaseline,
  compileInvariants,
  type Difference,
  type Finding,
  InvariantChecker,
  type Invariants,
  idOf,
  type Snapshot,
  type StepRecord,
} from "../../faults/search/index.js";
import { assertDefined } from "../../lib/base/index.js";
import type { SetupState } from "./ci/cached-baseline.js";
import { isIgnoredBy, ruleMatchesObject } from "./ci/ignore.js";
import { evidenceFilePaths, saveEvidence, saveLog } from "./evidence.js";
import { BASELINE_RUNS, DIFFERENCES_MAX, FIRST_RUN_IDLE_FACTOR, PAUSE_FACTOR } from "./limits.js";
import { createMissingCertificates, withAccount } from "./project/credentials.js";
import { findInstalled, type Workload } from "./project/installed.js";
import { findMountProblem } from "./project/mounts.js";
import { Run } from "./run.js";
import { formatStepTitle, resolveStepLimitMs } from "./steps.js";
import { type SearchConfig, Testbed } from "./testbed.js";
import { type RunEnvironment, type Scenario, SearchAbortedError } from "./types.js";

// Prepares `trimast try`, which searches for bugs in the user's program, such as a controller, by injecting faults. This
// module runs the user's setup commands once and takes a snapshot of the store, from which every later run starts. It then
// runs the user's test steps several times without faults, to record the baseline with which the runs with faults are
// compared. Each run gets its own `Testbed`, which holds a test cluster and the processes that run against it.
//
// With `--for DEPLOYMENT`, the program runs locally in place of that Deployment's pod (the workload), under its service account.
// The program is idle, or "quiet", once it has changed nothing for a while. `quietMs` (--quiet) is the minimum for that period, and
// `patienceMs` (--patience) is how long a run waits for the program to finish its work or to recover.

/** The category of the SearchAbortedError for a baseline that cannot be recorded. "Reference run" is a synonym for baseline run. */
const BASELINE_FAILED = "reference";

/** Holds what every run with faults needs: the snapshot to start from, and the baseline to compare with. */
export class PreparedSearch {
  readonly config: SearchConfig;
  readonly setupState: SetupState;
  invariants: Invariants | undefined;
  /** The names of the API resources, including the custom resources that the steps or the program define. */
  resources: readonly string[] = [];
  /** Holds, for each baseline run, the environment variables that the program received from the Deployment named by `--for`. */
  readonly containerEnvs: NodeJS.ProcessEnv[] = [];
  /** The record of each baseline run. Step 0 is the startup of the program. */
  readonly #stepsByRun: (readonly StepRecord[])[] = [];
  #baseline: Baseline | undefined;
  /** How long the next baseline run waits without a change before it considers the program idle. */
  #idleThresholdMs: number;
  /** Whether the program writes periodically, such as a heartbeat. The gaps between such writes are not pauses in its work. */
  #isPeriodic = false;
  #extraBaselineRuns: Promise<void> | undefined;

  constructor(config: SearchConfig, initialState: Snapshot) {
    this.setupState = { scenario: config.scenario, initialState, ca: config.keys.ca };
    this.config = config;
    this.#idleThresholdMs = this.#maxIdleThresholdMs;
  }
  get baseline(): Baseline {
    return assertDefined(this.#baseline, "a recorded baseline");
  }

  /** Adds runs without faults to the baseline, and calls `onRunFinished` after each. Throws SearchAbortedError. */
  async recordBaseline(onRunFinished: (runs: number) => void = () => {}): Promise<void> {
    const { scenario, isParallel } = this.config;
    const addRun = (): Promise<void> => this.#addRun().then(() => onRunFinished(this.#stepsByRun.length));
    await addRun();
    if (isParallel) await awaitParallelRuns(Array.from({ length: BASELINE_RUNS - 1 }, addRun));
    else for (let count = 1; count < BASELINE_RUNS; count++) await addRun();
    const result = buildBaseline([...this.#stepsByRun], (difference) => isIgnoredBy(scenario.ignore ?? [], difference));
    if (result.kind === "differ") {
      const message = `the runs without faults differ ${result.step === 0 ? "after the program's start" : `after step ${result.step}`}`;
      const hint = "if the program pauses in its work, raise --quiet; otherwise make the steps produce the same result in every run";
      throw new SearchAbortedError(
        BASELINE_FAILED,
        message,
        isParallel ? `${hint}. ${PARALLEL_HINT}` : hint,
        result.differences.slice(0, DIFFERENCES_MAX).map(formatDifference),
      );
    }
    this.#baseline = result.baseline;
  }
  /**
   * Doubles the number of baseline runs. Only the first call has an effect. It is called when a run with faults differs from
   * the baseline only in field values, because a random field may have had the same value in all baseline runs by chance.
   */
  recordMoreBaselineRuns(): Promise<void> {
    this.#extraBaselineRuns ??= this.recordBaseline();
    return this.#extraBaselineRuns;
  }

  /** The upper bound of `#idleThresholdMs`, and its value in the first run, when the length of the program's pauses is unknown. */
  get #maxIdleThresholdMs(): number {
    const { quietMs, patienceMs } = this.config.scenario;
    return Math.min(FIRST_RUN_IDLE_FACTOR * quietMs, patienceMs / 2);
  }
  async #addRun(): Promise<void> {
    const testbed = await Testbed.open(this.config, this.invariants);
    try {
      const { phases, isPeriodic } = await runWithoutFaults(testbed, this.#idleThresholdMs);
      this.#stepsByRun.push(phases);
      this.containerEnvs.push(testbed.containerEnv);
      if (isPeriodic) this.#isPeriodic = true;
      // Make the next run wait longer than the longest pause so far, so that it does not mistake a pause for the end of the work.
      const pauseMs = this.#isPeriodic ? 0 : Math.max(...this.#stepsByRun.flat().map((phase) => phase.longestPauseMs));
      this.#idleThresholdMs = Math.min(this.#maxIdleThresholdMs, Math.max(this.config.scenario.quietMs, PAUSE_FACTOR * pauseMs));
      // The resources that the steps or the program define are known only after a run.
      this.resources = testbed.history.resources;
      checkIgnoreRules(testbed);
      this.invariants ??= await compileAndCheckInvariants(testbed);
    } catch (error) {
      saveLogIfAborted(testbed);
      throw error;
    } finally {
      await testbed.close();
    }
  }
}

/** Saves the log of a run that was aborted, for example by Ctrl-C. */
function saveLogIfAborted(testbed: Testbed): void {
  // `referenceFiles` is the path, without an extension, at which a baseline run saves its files.
  const { signal, referenceFiles: basePath } = testbed.config;
  // The log states the run's verdict, and an aborted run has none.
  const verdict = "none: the run was stopped";
  if (signal.aborted && basePath !== undefined) saveLog(testbed, basePath, verdict);
}

const PARALLEL_HINT =
  "--jobs requires that instances of the program share nothing: add --isolate for fixed ports, and keep files in $TRIMAST_TRY_DIR";

/** Awaits parallel baseline runs. The first run has succeeded alone, so a failure suggests that the instances interfere. */
async function awaitParallelRuns(runs: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(runs)).find((run) => run.status === "rejected");
  if (failed?.reason instanceof SearchAbortedError)
    throw new SearchAbortedError(BASELINE_FAILED, `in parallel with another run, ${failed.reason.message}`, PARALLEL_HINT);
  if (failed !== undefined) throw failed.reason;
}

/** Throws if an --ignore rule, such as `deployments:status.replicas`, matches nothing. Such a rule is probably misspelled. */
function checkIgnoreRules({ config, history, initialState }: Testbed): void {
  const objects = [...history.resources, ...initialState.keys(), ...history.changes.map(({ item }) => idOf(item))];
  // An object may exist only after a fault, so it is enough that the rule's resource exists.
  const unmatchedRule = config.scenario.ignore?.find(
    (rule) => !objects.some((object) => ruleMatchesObject(`${rule.split(/[/:]/)[0]}:*`, object) || ruleMatchesObject(rule, object)),
  );
  if (unmatchedRule !== undefined)
    throw new SearchAbortedError(
      "input",
      `--ignore ${unmatchedRule} matches no resource or key`,
      "use the plural resource name, as in the reports, for example deployments:status.replicas",
    );
}

/** Runs the setup commands in a cluster with newly generated certificates and private keys. Throws SearchAbortedError. */
export const prepareSearch = (scenario: Scenario, environment: RunEnvironment): Promise<PreparedSearch> =>
  setUp({ ...environment, scenario, keys: temporaryPki(), setupSnapshot: undefined });

const formatDifference = ({ object, expected, actual }: Difference): string => `${object}: ${expected} in one run, ${actual} in another`;

/** Sets up the cluster that every run clones. */
async function setUp(config: SearchConfig): Promise<PreparedSearch> {
  const { setup, quietMs, patienceMs } = config.scenario;
  const testbed = await Testbed.open(config);
  const waitUntil = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) await testbed.tick();
  };
  const waitUntilIdle = (): Promise<void> => {
    const deadlineMs = testbed.nowMs + patienceMs;
    return waitUntil(() => testbed.isQuietFor(quietMs) || testbed.nowMs > deadlineMs);
  };
  try {
    for (const [i, step] of setup.entries()) {
      // Restart the timer that `isQuietFor` reads, which measures the time since the last activity.
      testbed.recordActivity();
      const command = await testbed.startStep(step, `setup ${i + 1}`);
      await waitUntil(() => command.hasEnded || testbed.isQuietFor(resolveStepLimitMs(config.scenario)));
      if (command.hasSucceeded) continue;
      const message = `step ${i + 1} of the setup ${command.hasEnded ? command.exitDescription : "does not end"}: ${formatStepTitle(step)}`;
      throw new SearchAbortedError(
        "input",
        message,
        `try it by hand: trimast run -- sh${command.hasEnded ? "" : ". Raise --step-limit for a step that runs long without changing the cluster"}`,
        command.lastLines.map((line) => `| ${line}`),
      );
    }
    await waitUntilIdle();
    const { currentState: objects } = testbed.history;
    // Find the workload and the service account that the program is to use, among the objects that the setup has created.
    const { account, workload } = findInstalled(config.scenario, objects);
    for (const secret of workload === undefined ? [] : createMissingCertificates(workload, objects, config.keys)) {
      await testbed.cluster.client.apply(JSON.stringify(secret));
      testbed.recordActivity();
    }
    await waitUntilIdle();
    const keys = account === undefined ? config.keys : withAccount(config.keys, account);
    if (workload !== undefined) warnAboutReplacedArguments(config, workload);
    const hasMounts = workload !== undefined && (await canMountVolumes(config));
    return new PreparedSearch(
      { ...config, keys, workload, account, hasMounts, setupSnapshot: await testbed.takeSnapshot() },
      new Map(objects),
    );
  } catch (error) {
    saveLogIfAborted(testbed);
    throw error;
  } finally {
    await testbed.close();
  }
}

/** With `--as-pod`, the user's command line replaces the container's whole `command`, including any arguments in it. */
function warnAboutReplacedArguments({ scenario, warn }: SearchConfig, { container }: Workload): void {
  const [, ...commandArgs] = container.command ?? [];
  if (scenario.asPod && commandArgs.length > 0)
    warn?.(`--as-pod: the command after -- replaces the container's command, including these arguments: ${commandArgs.join(" ")}`);
}

/** Returns whether the pod's volumes can be mounted for the local process, at the same paths as in the pod. */
async function canMountVolumes({ scenario, tempDir, warn }: SearchConfig): Promise<boolean> {
  // Volumes can only be mounted with `--isolate`, which gives each run its own namespaces.
  if (!scenario.isolates) return false;
  const mountProblem = await findMountProblem(join(tempDir, "mounts"));
  if (mountProblem !== undefined) warn?.(`--isolate cannot mount the pod's volumes and token at their paths: ${mountProblem}`);
  return mountProblem === undefined;
}

/** Advice for each kind of failure in a run without faults. */
const HINTS: Partial<Record<Finding["kind"], string>> = {
  // A test step failed or timed out.
  step: "try the steps by hand: trimast run -- sh. Raise --step-limit for a step that runs long without changing the cluster. Put prerequisites of the program, such as CRDs, in --setup",
  // The program never became idle.
  restless:
    "the program counts as idle once it has changed nothing for the --quiet period. Lower --quiet below the interval of its periodic writes, or raise --patience for long work",
  // The user's --check command failed.
  check: "correct the check, or the program. Use --before-each to reset state left by an earlier run",
  // The program misused the API, for example by retrying without backoff.
  conduct: "fix this first, because it occurs even without faults",
  invariant: "correct the invariant, or the program: it is violated even without faults",
};

async function runWithoutFaults(testbed: Testbed, idleThresholdMs: number): Promise<Run> {
  const run = new Run(testbed, { idleThresholdMs });
  const outcome = await run.execute();
  if (outcome.kind !== "failed") return run;
  const { kind, text } = outcome.finding;
  const hint = "try it by itself: trimast run -- PROGRAM. It must read KUBECONFIG or ETCD_ENDPOINTS; CRDs that it needs belong in --setup";
  // "died" means that the program exited, or made no request in time.
  if (kind === "died" && !run.hasStarted) throw new SearchAbortedError("start", `the program does not start: ${text}`, hint);
  // This advice applies if a webhook call found the program's port closed (`closedPorts`).
  const webhookHint =
    "check the program's output to see why its webhook is not listening. With --for and --isolate, its certificate is at the same path as in its pod";
  return failWithoutFaults(testbed, text, testbed.closedPorts.size > 0 ? webhookHint : (HINTS[kind] ?? hint));
}

async function failWithoutFaults(testbed: Testbed, text: string, hint: string): Promise<never> {
  // A failed baseline run saves its log and a recording of the cluster at this path, with different extensions.
  const basePath = testbed.config.referenceFiles;
  if (basePath !== undefined) await saveEvidence(testbed, basePath, text);
  // The details tell the user how to look at the recording, and where to find the log.
  const details =
    basePath === undefined
      ? []
      : [`look: trimast replay ${evidenceFilePaths(basePath).recording}      output: ${evidenceFilePaths(basePath).log}`];
  throw new SearchAbortedError(BASELINE_FAILED, `without any fault: ${text}`, hint, details);
}

async function compileAndCheckInvariants(testbed: Testbed): Promise<Invariants | undefined> {
  const { config, history, initialState } = testbed;
  if (config.scenario.invariants.length === 0) return undefined;
  const invariants = compileInvariants(config.scenario.invariants, history.resources);
  // A string is the compiler's error message.
  if (typeof invariants === "string")
    throw new SearchAbortedError(
      "input",
      `an invariant is not valid CEL: ${invariants}`,
      "each resource is a list variable with its plural name, for example pods.size() <= 3",
    );
  const violation = new InvariantChecker(invariants, initialState).check(history.changes);
  if (violation !== undefined) return failWithoutFaults(testbed, violation.text, HINTS.invariant ?? "");
  return invariants;
}
