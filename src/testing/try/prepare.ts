import { join } from "node:path";
import { temporaryPki } from "../../cluster/pki/index.js";
import {
  compileInvariants,
  type Difference,
  type Finding,
  InvariantChecker,
  type Invariants,
  idOf,
  learnReference,
  type Phase,
  type Reference,
  type Snapshot,
} from "../../faults/search/index.js";
import { assertDefined } from "../../lib/base/index.js";
import type { SetupState } from "./ci/cached-reference.js";
import { isIgnoredBy, namesObject } from "./ci/ignore.js";
import { evidenceFilePaths, saveEvidence, saveLog } from "./evidence.js";
import { DIFFERENCES_MAX, FIRST_REST_FACTOR, PAUSE_FACTOR, REFERENCE_RUNS } from "./limits.js";
import { createMissingCertificates, withAccount } from "./project/credentials.js";
import { findInstalled, type Workload } from "./project/installed.js";
import { findMountProblem } from "./project/mounts.js";
import { Run } from "./run.js";
import { type SearchInputs, Stage } from "./stage.js";
import { formatStepTitle, resolveStepLimitMs } from "./steps.js";
import { NoVerdict, type RunEnvironment, type Scenario } from "./types.js";

// Prepares `trimast try`, which searches for bugs in a controller by injecting faults. It runs the user's setup commands
// once and takes a snapshot of the store, from which every later run starts. It then runs the test steps several times
// without faults, to record the baseline with which the faulty runs are compared.

/** Holds what every run with faults needs: the snapshot to start from, and the baseline to compare with. */
export class PreparedSearch {
  readonly base: SearchInputs;
  readonly setupState: SetupState;
  invariants: Invariants | undefined;
  /** Includes the resources that the steps or the controller define. */
  resources: readonly string[] = [];
  /** Holds the container's environment from each baseline run. */
  readonly containerEnvs: NodeJS.ProcessEnv[] = [];
  readonly #runs: (readonly Phase[])[] = [];
  #reference: Reference | undefined;
  /** How long the next baseline run waits without a change before it considers the controller idle. */
  #restMs: number;
  /** Whether the controller writes periodically, such as a heartbeat. The gaps between such writes are not pauses in its work. */
  #isPeriodic = false;
  #rechecked: Promise<void> | undefined;

  constructor(base: SearchInputs, start: Snapshot) {
    this.setupState = { scenario: base.scenario, start, ca: base.keys.ca };
    this.base = base;
    this.#restMs = this.#longestRestMs;
  }
  get reference(): Reference {
    return assertDefined(this.#reference, "a recorded reference");
  }

  /** Adds runs without faults to the baseline, and calls `onRunFinished` after each. Throws SearchAbortedError. */
  async recordReference(onRunFinished: (runs: number) => void = () => {}): Promise<void> {
    const { scenario, isParallel } = this.base;
    const addRun = (): Promise<void> => this.#addRun().then(() => onRunFinished(this.#runs.length));
    await addRun();
    if (isParallel) await awaitParallelRuns(Array.from({ length: REFERENCE_RUNS - 1 }, addRun));
    else for (let count = 1; count < REFERENCE_RUNS; count++) await addRun();
    const learned = learnReference([...this.#runs], (difference) => isIgnoredBy(scenario.ignore ?? [], difference));
    if (learned.kind === "differ") {
      const message = `the runs without faults differ ${learned.phase === 0 ? "after the program's start" : `after step ${learned.phase}`}`;
      const fix = "if the program pauses in its work, raise --quiet; otherwise make the steps lead to one result";
      throw new NoVerdict(
        "reference",
        message,
        isParallel ? `${fix}. ${PARALLEL_FIX}` : fix,
        learned.differences.slice(0, DIFFERENCES_MAX).map(formatDifference),
      );
    }
    this.#reference = learned.reference;
  }
  /**
   * A field with few possible values may have matched by chance, so the first failure about fields doubles the number of
   * baseline runs.
   */
  recheck(): Promise<void> {
    this.#rechecked ??= this.recordReference();
    return this.#rechecked;
  }

  /** The upper bound of that wait. `quietMs` is the user's idle threshold, and `patienceMs` the time allowed for reaching a state. */
  get #longestRestMs(): number {
    const { quietMs, patienceMs } = this.base.scenario;
    return Math.min(FIRST_REST_FACTOR * quietMs, patienceMs / 2);
  }
  async #addRun(): Promise<void> {
    const stage = await Stage.open(this.base, this.invariants);
    try {
      const { phases, isPeriodic } = await playWithoutFaults(stage, this.#restMs);
      this.#runs.push(phases);
      this.containerEnvs.push(stage.containerEnv);
      if (isPeriodic) this.#isPeriodic = true;
      const pauseMs = this.#isPeriodic ? 0 : Math.max(...this.#runs.flat().map((phase) => phase.longestPauseMs));
      this.#restMs = Math.min(this.#longestRestMs, Math.max(this.base.scenario.quietMs, PAUSE_FACTOR * pauseMs));
      // The resources that the steps or the controller define are known only after a run.
      this.resources = stage.history.resources;
      checkIgnoreRules(stage);
      this.invariants ??= await compileAndCheckInvariants(stage);
    } catch (error) {
      saveLogIfStopped(stage);
      throw error;
    } finally {
      await stage.close();
    }
  }
}

function saveLogIfStopped(stage: Stage): void {
  const { signal, referenceFiles } = stage.base;
  if (signal.aborted && referenceFiles !== undefined) saveLog(stage, referenceFiles, "none: the run was stopped");
}

const PARALLEL_FIX =
  "--jobs requires that instances of the program share nothing: add --isolate for fixed ports, and keep files in $TRIMAST_TRY_DIR";

/** Awaits parallel baseline runs. Controller instances that interfere with each other fail here, where no fault can be the cause. */
async function awaitParallelRuns(runs: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(runs)).find((run) => run.status === "rejected");
  if (failed?.reason instanceof NoVerdict)
    throw new NoVerdict("reference", `in parallel with another run, ${failed.reason.message}`, PARALLEL_FIX);
  if (failed !== undefined) throw failed.reason;
}

function checkIgnoreRules({ base, history, start }: Stage): void {
  const objects = [...history.resources, ...start.keys(), ...history.changes.map(({ item }) => idOf(item))];
  // An object may exist only after a fault, so it is enough that the rule's resource exists.
  const unmatchedRule = base.scenario.ignore?.find(
    (rule) => !objects.some((object) => namesObject(`${rule.split(/[/:]/)[0]}:*`, object) || namesObject(rule, object)),
  );
  if (unmatchedRule !== undefined)
    throw new NoVerdict(
      "input",
      `--ignore ${unmatchedRule} matches no resource or key`,
      "use the plural, as reports do: deployments:status.replicas",
    );
}

/** Runs the setup. Throws SearchAbortedError. */
export const prepare = (scenario: Scenario, environment: RunEnvironment): Promise<PreparedSearch> =>
  setUp({ ...environment, scenario, keys: temporaryPki(), image: undefined });

const formatDifference = ({ object, expected, actual }: Difference): string => `${object}: ${expected} in one run, ${actual} in another`;

/** Sets up the cluster that every run clones. */
async function setUp(base: SearchInputs): Promise<PreparedSearch> {
  const { setup, quietMs, patienceMs } = base.scenario;
  const stage = await Stage.open(base);
  const waitUntil = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) await stage.tick();
  };
  const waitForRest = (): Promise<void> => {
    const deadlineMs = stage.nowMs + patienceMs;
    return waitUntil(() => stage.isQuietFor(quietMs) || stage.nowMs > deadlineMs);
  };
  try {
    for (const [i, step] of setup.entries()) {
      stage.recordActivity();
      const command = await stage.startStep(step, `setup ${i + 1}`);
      await waitUntil(() => command.hasEnded || stage.isQuietFor(resolveStepLimitMs(base.scenario)));
      if (command.hasSucceeded) continue;
      const message = `step ${i + 1} of the setup ${command.hasEnded ? command.exitDescription : "does not end"}: ${formatStepTitle(step)}`;
      throw new NoVerdict(
        "input",
        message,
        `try it by hand: trimast run -- sh${command.hasEnded ? "" : ". Raise --step-limit for a step that runs long without changing the cluster"}`,
        command.lastLines.map((line) => `| ${line}`),
      );
    }
    await waitForRest();
    const { currentState: objects } = stage.history;
    const { account, workload } = findInstalled(base.scenario, objects);
    for (const secret of workload === undefined ? [] : createMissingCertificates(workload, objects, base.keys)) {
      await stage.cluster.client.apply(JSON.stringify(secret));
      stage.recordActivity();
    }
    await waitForRest();
    const keys = account === undefined ? base.keys : withAccount(base.keys, account);
    const hasMounts = workload !== undefined && (await checkWorkload(base, workload));
    return new PreparedSearch({ ...base, keys, workload, account, hasMounts, image: await stage.image() }, new Map(objects));
  } catch (error) {
    saveLogIfStopped(stage);
    throw error;
  } finally {
    await stage.close();
  }
}

/**
 * Warns about pod settings that cannot be applied to the local process. Returns whether the volumes can be mounted at
 * their real paths.
 */
async function checkWorkload({ scenario, temporary, warn }: SearchInputs, { container }: Workload): Promise<boolean> {
  const [, ...commandArgs] = container.command ?? [];
  if (scenario.asPod && commandArgs.length > 0)
    warn?.(`--as-pod: the words after -- replace the container's command, which also has: ${commandArgs.join(" ")}`);
  // Volumes can only be mounted with `--isolate`, which gives each run its own namespaces.
  if (!scenario.isolates) return false;
  const mountProblem = await findMountProblem(join(temporary, "mounts"));
  if (mountProblem !== undefined) warn?.(`--isolate cannot mount the pod's volumes and token at their paths: ${mountProblem}`);
  return mountProblem === undefined;
}

/**
 * Advice for each kind of failure in a run without faults. `restless` means that the controller never became idle, and
 * `conduct` that it misused the API.
 */
const FIXES: Partial<Record<Finding["kind"], string>> = {
  step: "try the steps by hand: trimast run -- sh. Raise --step-limit for a step that runs long without changing the cluster. Put prerequisites of the program, such as CRDs, in --setup",
  restless:
    "the program is idle after --quiet without a change. Lower --quiet below the interval of its periodic writes, or raise --patience for long work",
  check: "correct the check, or the program. Use --before-each to reset state left by an earlier run",
  conduct: "fix this first, because it occurs even without faults",
  invariant: "correct the invariant, or the program: it is violated even without faults",
};

async function playWithoutFaults(stage: Stage, restMs: number): Promise<Run> {
  const run = new Run(stage, { restMs });
  const outcome = await run.play();
  if (outcome.kind !== "failed") return run;
  const { kind, text } = outcome.finding;
  const fix = "try it by itself: trimast run -- PROGRAM. It must read KUBECONFIG or ETCD_ENDPOINTS; CRDs that it needs belong in --setup";
  if (kind === "died" && !run.hasStarted) throw new NoVerdict("start", `the program does not start: ${text}`, fix);
  const webhookFix =
    "check the program's output to see why its webhook is not listening. With --for and --isolate, its certificate is at the same path as in its pod";
  return failWithoutFaults(stage, text, stage.closedPorts.size > 0 ? webhookFix : (FIXES[kind] ?? fix));
}

async function failWithoutFaults(stage: Stage, text: string, fix: string): Promise<never> {
  const basePath = stage.base.referenceFiles;
  if (basePath !== undefined) await saveEvidence(stage, basePath, text);
  const details =
    basePath === undefined
      ? []
      : [`look: trimast replay ${evidenceFilePaths(basePath).recording}      output: ${evidenceFilePaths(basePath).log}`];
  throw new NoVerdict("reference", `without any fault: ${text}`, fix, details);
}

async function compileAndCheckInvariants(stage: Stage): Promise<Invariants | undefined> {
  const { base, history, start } = stage;
  if (base.scenario.invariants.length === 0) return undefined;
  const invariants = compileInvariants(base.scenario.invariants, history.resources);
  if (typeof invariants === "string")
    throw new NoVerdict(
      "input",
      `an invariant is not valid CEL: ${invariants}`,
      "each resource is a list under its plural: pods.size() <= 3",
    );
  const violation = new InvariantChecker(invariants, start).check(history.changes);
  if (violation !== undefined) return failWithoutFaults(stage, violation.text, FIXES.invariant ?? "");
  return invariants;
}
