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
  type Phase,
  type Snapshot,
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

// Prepares `trimast try`, which searches for bugs in a controller by injecting faults. It runs the user's setup
// commands once and takes a snapshot of the store, from which every later run starts. It then runs the test steps
// several times without faults, to record the baseline with which the faulty runs are compared. Messages call the
// controller "the program", and the error category "reference" means that the baseline could not be recorded.

/** Holds what every run with faults needs: the snapshot to start from, and the baseline to compare with. */
export class PreparedSearch {
  readonly config: SearchConfig;
  readonly setupState: SetupState;
  invariants: Invariants | undefined;
  /** Includes the resources that the steps or the controller define. */
  resources: readonly string[] = [];
  /** Holds, for each baseline run, the variables that the controller received from its Deployment (`--for`). */
  readonly containerEnvs: NodeJS.ProcessEnv[] = [];
  readonly #runs: (readonly Phase[])[] = [];
  #baseline: Baseline | undefined;
  /** How long the next baseline run waits without a change before it considers the controller idle. */
  #idleThresholdMs: number;
  /** Whether the controller writes periodically, such as a heartbeat. The gaps between such writes are not pauses in its work. */
  #isPeriodic = false;
  #extraBaselineRuns: Promise<void> | undefined;

  constructor(config: SearchConfig, initialState: Snapshot) {
    this.setupState = { scenario: config.scenario, initialState, ca: config.keys.ca };
    this.config = config;
    this.#idleThresholdMs = this.#maxIdleThresholdMs;
  }
  get baseline(): Baseline {
    return assertDefined(this.#baseline, "a recorded reference");
  }

  /** Adds runs without faults to the baseline, and calls `onRunFinished` after each. Throws SearchAbortedError. */
  async recordBaseline(onRunFinished: (runs: number) => void = () => {}): Promise<void> {
    const { scenario, isParallel } = this.config;
    const addRun = (): Promise<void> => this.#addRun().then(() => onRunFinished(this.#runs.length));
    await addRun();
    if (isParallel) await awaitParallelRuns(Array.from({ length: BASELINE_RUNS - 1 }, addRun));
    else for (let count = 1; count < BASELINE_RUNS; count++) await addRun();
    const learned = buildBaseline([...this.#runs], (difference) => isIgnoredBy(scenario.ignore ?? [], difference));
    if (learned.kind === "differ") {
      const message = `the runs without faults differ ${learned.phase === 0 ? "after the program's start" : `after step ${learned.phase}`}`;
      const hint = "if the program pauses in its work, raise --quiet; otherwise make the steps lead to one result";
      throw new SearchAbortedError(
        "reference",
        message,
        isParallel ? `${hint}. ${PARALLEL_HINT}` : hint,
        learned.differences.slice(0, DIFFERENCES_MAX).map(formatDifference),
      );
    }
    this.#baseline = learned.baseline;
  }
  /**
   * Doubles the number of baseline runs, once. It is called when a plan first fails only on field values, because a
   * field with few possible values may have been equal in all baseline runs by chance.
   */
  recordMoreBaselineRuns(): Promise<void> {
    this.#extraBaselineRuns ??= this.recordBaseline();
    return this.#extraBaselineRuns;
  }

  /** The upper bound of `#idleThresholdMs`. `quietMs` is the user's idle threshold, and `patienceMs` is the recovery timeout. */
  get #maxIdleThresholdMs(): number {
    const { quietMs, patienceMs } = this.config.scenario;
    return Math.min(FIRST_RUN_IDLE_FACTOR * quietMs, patienceMs / 2);
  }
  async #addRun(): Promise<void> {
    const testbed = await Testbed.open(this.config, this.invariants);
    try {
      const { phases, isPeriodic } = await runWithoutFaults(testbed, this.#idleThresholdMs);
      this.#runs.push(phases);
      this.containerEnvs.push(testbed.containerEnv);
      if (isPeriodic) this.#isPeriodic = true;
      const pauseMs = this.#isPeriodic ? 0 : Math.max(...this.#runs.flat().map((phase) => phase.longestPauseMs));
      this.#idleThresholdMs = Math.min(this.#maxIdleThresholdMs, Math.max(this.config.scenario.quietMs, PAUSE_FACTOR * pauseMs));
      // The resources that the steps or the controller define are known only after a run.
      this.resources = testbed.history.resources;
      checkIgnoreRules(testbed);
      this.invariants ??= await compileAndCheckInvariants(testbed);
    } catch (error) {
      saveLogIfStopped(testbed);
      throw error;
    } finally {
      await testbed.close();
    }
  }
}

function saveLogIfStopped(testbed: Testbed): void {
  // `referenceFiles` is the base path for the files of a baseline run that did not succeed.
  const { signal, referenceFiles } = testbed.config;
  if (signal.aborted && referenceFiles !== undefined) saveLog(testbed, referenceFiles, "none: the run was stopped");
}

const PARALLEL_HINT =
  "--jobs requires that instances of the program share nothing: add --isolate for fixed ports, and keep files in $TRIMAST_TRY_DIR";

/** Awaits parallel baseline runs. Controller instances that interfere with each other fail here, where no fault can be the cause. */
async function awaitParallelRuns(runs: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(runs)).find((run) => run.status === "rejected");
  if (failed?.reason instanceof SearchAbortedError)
    throw new SearchAbortedError("reference", `in parallel with another run, ${failed.reason.message}`, PARALLEL_HINT);
  if (failed !== undefined) throw failed.reason;
}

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
      "use the plural, as reports do: deployments:status.replicas",
    );
}

/** Runs the setup. Throws SearchAbortedError. */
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
    // With `--for`, the controller runs locally in place of a Deployment's pod (the workload), under its service account.
    const { account, workload } = findInstalled(config.scenario, objects);
    for (const secret of workload === undefined ? [] : createMissingCertificates(workload, objects, config.keys)) {
      await testbed.cluster.client.apply(JSON.stringify(secret));
      testbed.recordActivity();
    }
    await waitUntilIdle();
    const keys = account === undefined ? config.keys : withAccount(config.keys, account);
    const hasMounts = workload !== undefined && (await checkWorkload(config, workload));
    return new PreparedSearch(
      { ...config, keys, workload, account, hasMounts, setupSnapshot: await testbed.takeSnapshot() },
      new Map(objects),
    );
  } catch (error) {
    saveLogIfStopped(testbed);
    throw error;
  } finally {
    await testbed.close();
  }
}

/**
 * Warns about pod settings that cannot be applied to the local process. Returns whether the volumes can be mounted at
 * their real paths.
 */
async function checkWorkload({ scenario, tempDir, warn }: SearchConfig, { container }: Workload): Promise<boolean> {
  const [, ...commandArgs] = container.command ?? [];
  if (scenario.asPod && commandArgs.length > 0)
    warn?.(`--as-pod: the words after -- replace the container's command, which also has: ${commandArgs.join(" ")}`);
  // Volumes can only be mounted with `--isolate`, which gives each run its own namespaces.
  if (!scenario.isolates) return false;
  const mountProblem = await findMountProblem(join(tempDir, "mounts"));
  if (mountProblem !== undefined) warn?.(`--isolate cannot mount the pod's volumes and token at their paths: ${mountProblem}`);
  return mountProblem === undefined;
}

/**
 * Advice for each kind of failure in a run without faults. `restless` means that the controller never became idle, and
 * `conduct` that it misused the API.
 */
const HINTS: Partial<Record<Finding["kind"], string>> = {
  step: "try the steps by hand: trimast run -- sh. Raise --step-limit for a step that runs long without changing the cluster. Put prerequisites of the program, such as CRDs, in --setup",
  restless:
    "the program is idle after --quiet without a change. Lower --quiet below the interval of its periodic writes, or raise --patience for long work",
  check: "correct the check, or the program. Use --before-each to reset state left by an earlier run",
  conduct: "fix this first, because it occurs even without faults",
  invariant: "correct the invariant, or the program: it is violated even without faults",
};

async function runWithoutFaults(testbed: Testbed, idleThresholdMs: number): Promise<Run> {
  const run = new Run(testbed, { idleThresholdMs });
  const outcome = await run.play();
  if (outcome.kind !== "failed") return run;
  const { kind, text } = outcome.finding;
  const hint = "try it by itself: trimast run -- PROGRAM. It must read KUBECONFIG or ETCD_ENDPOINTS; CRDs that it needs belong in --setup";
  // "died" means that the controller exited, or made no request in time.
  if (kind === "died" && !run.hasStarted) throw new SearchAbortedError("start", `the program does not start: ${text}`, hint);
  // This advice applies if a webhook call found the controller's port closed (`closedPorts`).
  const webhookHint =
    "check the program's output to see why its webhook is not listening. With --for and --isolate, its certificate is at the same path as in its pod";
  return failWithoutFaults(testbed, text, testbed.closedPorts.size > 0 ? webhookHint : (HINTS[kind] ?? hint));
}

async function failWithoutFaults(testbed: Testbed, text: string, hint: string): Promise<never> {
  const basePath = testbed.config.referenceFiles;
  if (basePath !== undefined) await saveEvidence(testbed, basePath, text);
  const details =
    basePath === undefined
      ? []
      : [`look: trimast replay ${evidenceFilePaths(basePath).recording}      output: ${evidenceFilePaths(basePath).log}`];
  throw new SearchAbortedError("reference", `without any fault: ${text}`, hint, details);
}

async function compileAndCheckInvariants(testbed: Testbed): Promise<Invariants | undefined> {
  const { config, history, initialState } = testbed;
  if (config.scenario.invariants.length === 0) return undefined;
  const invariants = compileInvariants(config.scenario.invariants, history.resources);
  if (typeof invariants === "string")
    throw new SearchAbortedError(
      "input",
      `an invariant is not valid CEL: ${invariants}`,
      "each resource is a list under its plural: pods.size() <= 3",
    );
  const violation = new InvariantChecker(invariants, initialState).check(history.changes);
  if (violation !== undefined) return failWithoutFaults(testbed, violation.text, HINTS.invariant ?? "");
  return invariants;
}
