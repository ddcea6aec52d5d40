import {
  compileInvariants,
  type Difference,
  type Finding,
  InvariantChecker,
  type Invariants,
  learnReference,
  type Phase,
  type Reference,
} from "../../faults/search/index.js";
import { present } from "../../lib/base/index.js";
import { temporaryPki } from "../cluster/index.js";
import { DIFFERENCES_MAX, FIRST_REST_FACTOR, PAUSE_FACTOR, REFERENCE_RUNS } from "./limits.js";
import { Run } from "./run.js";
import { type Base, Stage } from "./stage.js";
import { stepLimitOf, titleOf } from "./steps.js";
import { NoVerdict, type Scenario, type Surroundings } from "./types.js";

/** What the plans are played on, and compared with. */
export class Prepared {
  readonly base: Base;
  invariants: Invariants | undefined;
  readonly #runs: (readonly Phase[])[] = [];
  #reference: Reference | undefined;
  #restMs: number;
  #isPeriodic = false;
  #rechecked: Promise<void> | undefined;

  constructor(base: Base) {
    this.base = base;
    this.#restMs = this.#longestRestMs;
  }
  get reference(): Reference {
    return present(this.#reference, "the runs without faults come first");
  }

  /** Adds runs without faults to the reference. Throws NoVerdict. `played`: hears of each run that has ended. */
  async learn(played: (runs: number) => void = () => {}): Promise<void> {
    for (let count = 1; count <= REFERENCE_RUNS; count++) {
      await this.#addRun();
      played(count);
    }
    const learned = learnReference([...this.#runs]);
    if (learned.kind === "differ") {
      const what = `the runs without faults differ ${learned.phase === 0 ? "after the program's start" : `after step ${learned.phase}`}`;
      const fix = "if the program pauses in its work, raise --quiet; otherwise make the steps lead to one result";
      throw new NoVerdict("reference", what, fix, learned.differences.slice(0, DIFFERENCES_MAX).map(differenceLine));
    }
    this.#reference = learned.reference;
  }
  /** A field with few possible values may have agreed by chance. So the first alarm about fields doubles the runs. */
  recheck(): Promise<void> {
    this.#rechecked ??= this.learn();
    return this.#rechecked;
  }

  get #longestRestMs(): number {
    const { quietMs, patienceMs } = this.base.scenario;
    return Math.min(FIRST_REST_FACTOR * quietMs, patienceMs / 2);
  }
  async #addRun(): Promise<void> {
    const stage = await Stage.open(this.base, this.invariants);
    try {
      const { phases, isPeriodic } = await playWithoutFaults(stage, this.#restMs);
      this.#runs.push(phases);
      this.#isPeriodic ||= isPeriodic;
      const pauseMs = this.#isPeriodic ? 0 : Math.max(...this.#runs.flat().map((phase) => phase.longestPauseMs));
      this.#restMs = Math.min(this.#longestRestMs, Math.max(this.base.scenario.quietMs, PAUSE_FACTOR * pauseMs));
      // Only now are the resources known that the steps or the program define.
      this.invariants ??= checkedInvariants(stage);
    } finally {
      await stage.close();
    }
  }
}

/** Runs the setup once, and the program without faults. Throws NoVerdict. */
export async function prepare(scenario: Scenario, surroundings: Surroundings, played: (runs: number) => void): Promise<Prepared> {
  const empty = { ...surroundings, scenario, keys: temporaryPki(), image: undefined };
  const prepared = new Prepared({ ...empty, image: await setUp(empty) });
  await prepared.learn(played);
  return prepared;
}

const differenceLine = ({ object, expected, actual }: Difference): string => `${object}: ${expected} in one run, ${actual} in another`;

/** The cluster that every run is a clone of. */
async function setUp(base: Base): Promise<Base["image"]> {
  const { setup, quietMs, patienceMs } = base.scenario;
  const stage = await Stage.open(base);
  const waitUntil = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) await stage.look();
  };
  try {
    for (const [i, step] of setup.entries()) {
      stage.touch();
      const command = await stage.startStep(step, `setup ${i + 1}`);
      await waitUntil(() => command.hasEnded || stage.isQuietFor(stepLimitOf(base.scenario)));
      if (command.hasSucceeded) continue;
      const what = `line ${i + 1} of the setup ${command.hasEnded ? command.endText : "does not end"}: ${titleOf(step)}`;
      throw new NoVerdict(
        "input",
        what,
        `try it by hand: trimast run -- sh${command.hasEnded ? "" : ". One that is silent for long needs a higher --step-limit"}`,
        command.lastLines.map((line) => `| ${line}`),
      );
    }
    const untilMs = stage.nowMs + patienceMs;
    await waitUntil(() => stage.isQuietFor(quietMs) || stage.nowMs > untilMs);
    return await stage.image();
  } finally {
    await stage.close();
  }
}

const FIXES: Partial<Record<Finding["kind"], string>> = {
  step: "try the steps by hand: trimast run -- sh. One that is silent for long needs a higher --step-limit. What must be there before the program starts, such as CRDs, belongs in --setup",
  restless: "rest is --quiet without a change. Lower it below the period of the program's own writes, or raise --patience for long work",
  conduct: "fix that first: it needs no fault",
  invariant: "correct the invariant, or the program: it needs no fault to break it",
};

async function playWithoutFaults(stage: Stage, restMs: number): Promise<Run> {
  const run = new Run(stage, { restMs });
  const outcome = await run.play();
  if (outcome.kind !== "failed") return run;
  const { kind, text } = outcome.finding;
  const fix = "try it by itself: trimast run -- PROGRAM. It must read KUBECONFIG or ETCD_ENDPOINTS; CRDs that it needs belong in --setup";
  if (kind === "died" && !run.hasStarted) throw new NoVerdict("start", `the program does not start: ${text}`, fix);
  throw new NoVerdict("reference", `without any fault: ${text}`, FIXES[kind] ?? fix);
}

function checkedInvariants({ base, history, start }: Stage): Invariants | undefined {
  if (base.scenario.invariants.length === 0) return undefined;
  const invariants = compileInvariants(base.scenario.invariants, history.resources);
  if (typeof invariants === "string")
    throw new NoVerdict(
      "input",
      `an invariant is no valid CEL: ${invariants}`,
      "each resource is a list under its plural: pods.size() <= 3",
    );
  const broken = new InvariantChecker(invariants, start).check(history.changes);
  if (broken !== undefined) throw new NoVerdict("reference", `without any fault: ${broken.text}`, FIXES.invariant ?? "");
  return invariants;
}
