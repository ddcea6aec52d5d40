import { temporaryPki } from "../../cluster/pki/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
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
} from "../../faults/search/index.ts";
import { SecretValues } from "../../kube/secrets/index.ts";
import { assertDefined, omitUndefined } from "../../lib/base/index.ts";
import { resolveSourceSnapshot } from "../cluster/inside/index.ts";
import type { SetupState } from "./ci/cached-baseline.ts";
import { isIgnoredBy, ruleMatchesObject } from "./ci/ignore.ts";
import { evidenceFilePaths, saveEvidence, saveLog, saveLogIfAborted } from "./evidence.ts";
import { BASELINE_RUNS, DIFFERENCES_MAX, FIRST_RUN_IDLE_FACTOR, MASTER_COUNT, PAUSE_FACTOR } from "./limits.ts";
import { redactDifference } from "./redact.ts";
import { Run } from "./run.ts";
import type { SearchConfig } from "./search-config.ts";
import { setUpCluster } from "./setup.ts";
import { hasStackTrace } from "./stack-traces.ts";
import { Testbed } from "./testbed.ts";
import { type RunEnvironment, type Scenario, SearchAbortedError } from "./types.ts";

// Prepares `trimast try`, which searches for bugs in the user's program, such as a controller, by injecting faults. After a one-time
// setup, the user's test steps run several times without faults, each time in a new cluster (a `Testbed`). These runs form the
// baseline, with which the runs with faults are compared.
//
// After each step, a run waits until the program is idle. A pause in its work must not be mistaken for that, so the first run uses a
// long idle threshold, and later runs derive theirs from the longest pause seen.

/** Runs the setup commands in a cluster with newly generated certificates and private keys. Throws SearchAbortedError. */
export async function prepareSearch(scenario: Scenario, environment: RunEnvironment): Promise<PreparedSearch> {
  const { setup, steps, from, kubernetes, beforeEach = "", check = "" } = scenario;
  const secrets = new SecretValues()
    .addEnvironment(process.env)
    .addArguments(environment.command, process.env)
    .addShellCommands([...setup, ...steps, beforeEach, check], process.env);
  const { config, initialState } = await setUpCluster({
    ...environment,
    scenario,
    secrets,
    keys: temporaryPki(),
    setupSnapshot: await resolveSourceSnapshot({ masters: MASTER_COUNT, ...omitUndefined({ from, kubernetes }) }, undefined),
  });
  return new PreparedSearch(config, initialState);
}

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
  #writesPeriodically = false;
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
    // The first run must finish before the others start, because their idle threshold depends on the pauses that it measures.
    await addRun();
    if (isParallel) await awaitParallelRuns(Array.from({ length: BASELINE_RUNS - 1 }, addRun));
    else for (let count = 1; count < BASELINE_RUNS; count++) await addRun();

    const result = buildBaseline([...this.#stepsByRun], (difference) => isIgnoredBy(scenario.ignore ?? [], difference));
    if (result.kind === "differ") {
      const message = `the runs without faults differ ${result.step === 0 ? "after the program's start" : `after step ${result.step}`}`;
      const hint = "if the program pauses in its work, raise --quiet; otherwise make the steps produce the same result in every run";
      throw new SearchAbortedError(
        "baseline failed",
        message,
        isParallel ? `${hint}. ${PARALLEL_HINT}` : hint,
        result.differences
          .slice(0, DIFFERENCES_MAX)
          .map((difference) => formatDifference(redactDifference(difference, this.config.secrets))),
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

  /** The first run uses this threshold. It is at most half of the timeout (`--patience`), which leaves the other half for real work. */
  get #maxIdleThresholdMs(): number {
    const { quietMs, patienceMs } = this.config.scenario;
    return Math.min(FIRST_RUN_IDLE_FACTOR * quietMs, patienceMs / 2);
  }

  #computeNextIdleThresholdMs(): number {
    // The gaps between periodic writes, such as heartbeats, are not pauses in the program's work.
    const longestPauseMs = this.#writesPeriodically ? 0 : Math.max(...this.#stepsByRun.flat().map((step) => step.longestPauseMs));
    const thresholdMs = Math.max(this.config.scenario.quietMs, PAUSE_FACTOR * longestPauseMs);
    return Math.min(this.#maxIdleThresholdMs, thresholdMs);
  }

  async #addRun(): Promise<void> {
    const testbed = await Testbed.open(this.config, this.invariants);
    try {
      const { stepRecords, writesPeriodically } = await runWithoutFaults(testbed, this.#idleThresholdMs);
      if (this.#stepsByRun.length === 0) warnOfStackTrace(testbed);
      this.#stepsByRun.push(stepRecords);
      this.containerEnvs.push(testbed.processes.containerEnv);
      if (writesPeriodically) this.#writesPeriodically = true;
      this.#idleThresholdMs = this.#computeNextIdleThresholdMs();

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

/** A handler that always throws gives runs that agree, but they do not show the behavior that the user wants to test. */
function warnOfStackTrace(testbed: Testbed): void {
  const { baselineBasePath, warn } = testbed.config;
  if (baselineBasePath === undefined || !hasStackTrace(testbed.log.text)) return;
  const text = "the program printed a stack trace without any fault, so the setup or the steps may lack something that it needs";
  saveLog(testbed, baselineBasePath, text);
  warn?.(`${text}; output: ${evidenceFilePaths(baselineBasePath).log}`);
}

const PARALLEL_HINT =
  "--jobs requires that instances of the program share nothing: add --isolate for fixed ports, and keep files in $TRIMAST_TRY_DIR";

/** Awaits parallel baseline runs. The first run has succeeded alone, so a failure suggests that the instances interfere. */
async function awaitParallelRuns(runs: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(runs)).find((run) => run.status === "rejected");
  if (failed?.reason instanceof SearchAbortedError)
    throw new SearchAbortedError("baseline failed", `in parallel with another run, ${failed.reason.message}`, PARALLEL_HINT);
  if (failed !== undefined) throw failed.reason;
}

/** Throws if an --ignore rule, such as `deployments:status.replicas`, matches nothing. Such a rule is probably misspelled. */
function checkIgnoreRules({ config, history, initialState }: Testbed): void {
  const knownNames = [...history.resources, ...initialState.keys(), ...history.changes.map(({ item }) => idOf(item))];
  const matchesAnything = (rule: string): boolean => {
    // An object may exist only after a fault, so it is enough that the rule's resource ("deployments") exists.
    const [resource] = rule.split(/[/:]/);
    return knownNames.some((name) => ruleMatchesObject(`${resource}:*`, name) || ruleMatchesObject(rule, name));
  };
  const unmatchedRule = config.scenario.ignore?.find((rule) => !matchesAnything(rule));
  if (unmatchedRule !== undefined)
    throw new SearchAbortedError(
      "invalid input",
      `--ignore ${unmatchedRule} matches no resource or key`,
      "use the plural resource name, as in the reports, for example deployments:status.replicas",
    );
}

const formatDifference = ({ object, expected, actual }: Difference): string => `${object}: ${expected} in one run, ${actual} in another`;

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
  const startupHint =
    "try it by itself: trimast run -- PROGRAM. It must read KUBECONFIG or ETCD_ENDPOINTS; CRDs that it needs belong in --setup";
  if (kind === "died" && !run.hasControllerStarted)
    throw new SearchAbortedError("start failed", `the program does not start: ${text}`, startupHint);

  const webhookHint =
    "check the program's output to see why its webhook is not listening. With --for and --isolate, its certificate is at the same path as in its pod";
  if (testbed.processes.closedWebhookPorts.size > 0) return failWithoutFaults(testbed, text, webhookHint);
  return failWithoutFaults(testbed, text, HINTS[kind] ?? startupHint);
}

async function failWithoutFaults(testbed: Testbed, text: string, hint: string): Promise<never> {
  const { baselineBasePath } = testbed.config;
  const details: string[] = [];
  if (baselineBasePath !== undefined) {
    await saveEvidence(testbed, baselineBasePath, text);
    const { recording, log } = evidenceFilePaths(baselineBasePath);
    details.push(`look: trimast replay ${shellQuote(recording)}      output: ${shellQuote(log)}`);
  }
  throw new SearchAbortedError("baseline failed", `without any fault: ${text}`, hint, details);
}

async function compileAndCheckInvariants(testbed: Testbed): Promise<Invariants | undefined> {
  const { config, history, initialState } = testbed;
  if (config.scenario.invariants.length === 0) return undefined;
  const invariants = compileInvariants(config.scenario.invariants, history.resources);
  // A string is the compiler's error message.
  if (typeof invariants === "string")
    throw new SearchAbortedError(
      "invalid input",
      `an invariant is not valid CEL: ${invariants}`,
      "each resource is a list variable with its plural name, for example pods.size() <= 3",
    );
  const violation = new InvariantChecker(invariants, initialState).check(history.changes);
  if (violation !== undefined) return failWithoutFaults(testbed, testbed.redact(violation.text), HINTS.invariant ?? "");
  return invariants;
}
