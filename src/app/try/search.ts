import { writeFileSync } from "node:fs";
import { compileInvariants, type Finding, type Plan, type Reference } from "../../faults/search/index.js";
import { type AcceptedAlarms, causeOf, symptomsOf } from "./ci/alarms.js";
import { fingerprintOf, packReference, unpackReference } from "./ci/carried.js";
import { filesAt, saveEvidence, saveLog } from "./evidence.js";
import { CONFIRMATIONS_MAX } from "./limits.js";
import { type PlanFile, planFileText } from "./plan-file.js";
import type { Prepared } from "./prepare.js";
import { Run } from "./run.js";
import { Stage } from "./stage.js";
import type { Outcome, PlanResult, StoppedPlan } from "./types.js";

export interface SearchOptions {
  /** Plans that are played side by side. */
  readonly jobs: number;
  /** No plan begins after so many have failed. */
  readonly failuresMax: number;
  /** For the files of a plan: a path without an extension. */
  readonly stemOf: (number: number) => string;
  readonly accepted: AcceptedAlarms;
  readonly stopped: (plan: StoppedPlan) => void;
  readonly finished: (result: PlanResult) => void;
}

/** Plays the plans in their order, as long as the limits allow. The signal ends it, also the plans under way, with the results so far. */
export async function playPlans(prepared: Prepared, plans: readonly Plan[], options: SearchOptions): Promise<readonly PlanResult[]> {
  const { signal } = prepared.base;
  const results: PlanResult[] = [];
  const causes: Causes = new Map();
  const waiting = [...plans.entries()];
  const mayGoOn = (): boolean => !signal.aborted && results.filter(({ verdict }) => verdict === "failed").length < options.failuresMax;
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined && mayGoOn(); next = waiting.shift()) {
      const result = await judge(prepared, { number: next[0] + 1, plan: next[1] }, options, causes);
      results.push(result);
      options.finished(result);
    }
  };
  // After an error in one job the others finish their plans, so that no cluster or process is left.
  const giveUp = (error: unknown): never => {
    waiting.length = 0;
    throw error;
  };
  const jobs = await Promise.allSettled(Array.from({ length: options.jobs }, () => work().catch(giveUp)));
  const failed = jobs.find((job) => job.status === "rejected");
  if (failed !== undefined && !signal.aborted) throw failed.reason;
  return results.sort((a, b) => a.number - b.number);
}

type Numbered = Pick<PlanResult, "number" | "plan">;
/** By cause: the number of the plan that confirmed it, once all that try to have ended. */
type Causes = Map<string, Promise<number | undefined>>;
/** What a plan is played on. */
type Setting = Pick<Prepared, "base" | "reference" | "invariants">;

/** The play whose log and recording are kept, if it fails in a way that `counts`. */
async function playFirst(
  setting: Setting,
  { number, plan }: Numbered,
  { stemOf, stopped, accepted }: SearchOptions,
  counts: (stage: Stage, failure: Failure) => boolean = () => true,
): Promise<PlanResult> {
  const stem = stemOf(number);
  const beganMs = performance.now();
  let judged: Pick<PlanResult, "verdict" | "files"> | undefined;
  const outcome = await playOnce(setting, plan, {
    failed: async (stage, failure) => {
      if (!counts(stage, failure)) judged = { verdict: "unconfirmed" };
      else if (accepted.accept(plan, failure.finding)) judged = { verdict: "accepted" };
      else {
        await saveEvidence(stage, stem, failure.finding.text);
        judged = { verdict: "failed", files: filesAt(stem) };
      }
    },
    stopped: (stage) => {
      saveLog(stage, stem, "none: the plan was stopped");
      stopped({ number, plan, log: filesAt(stem).log });
    },
  });
  return { number, plan, outcome, verdict: outcome.kind, tookMs: Math.round(performance.now() - beganMs), ...judged };
}

/** An alarm is reported only if the plan fails again in the same way, or another has done so. */
async function judge(prepared: Prepared, { number, plan }: Numbered, options: SearchOptions, causes: Causes): Promise<PlanResult> {
  const { scenario, signal } = prepared.base;
  const result = await playFirst(prepared, { number, plan }, options);
  if (result.outcome.kind !== "failed" || result.files === undefined) return result;
  const { finding, step } = result.outcome;
  const cause = causeOf(finding);
  const confirmation = Promise.resolve(causes.get(cause)).then(
    async (first) => first ?? ((await failsAgain(prepared, plan, finding)) ? number : undefined),
  );
  causes.set(cause, confirmation);
  let reference: string | undefined;
  try {
    const first = await confirmation;
    if (first === undefined) return { ...result, verdict: "unconfirmed" };
    reference = packReference(
      { reference: prepared.reference, resources: prepared.resources, alarm: fingerprintOf(finding, step) },
      prepared.ground,
      prepared.containerEnvs,
    );
    return first === number ? result : { ...result, sameAs: first };
  } catch (error) {
    if (!signal.aborted) throw error;
    return { ...result, verdict: "unconfirmed", isCutShort: true };
  } finally {
    writeFileSync(result.files.plan, planFileText({ scenario, plan, reference }));
  }
}

/**
 * Plays a plan once, against the reference in its file. The program may have changed since, and rightly reach another state. So only a pass
 * counts, or the very alarm that the file was written for. Undefined: the reference has to be learned.
 */
export async function playCarried(
  { base, ground }: Prepared,
  file: PlanFile,
  options: SearchOptions,
): Promise<{ readonly reference: Reference; readonly results: readonly PlanResult[] } | undefined> {
  const carried = file.reference === undefined ? undefined : unpackReference(file.reference, ground);
  if (carried === undefined) return undefined;
  const { reference, resources, alarm } = carried;
  const invariants = base.scenario.invariants.length === 0 ? undefined : compileInvariants(base.scenario.invariants, resources);
  if (typeof invariants === "string") return undefined;
  const isKnown = (stage: Stage, { finding, step }: Failure): boolean =>
    stage.disturbedMs !== undefined && fingerprintOf(finding, step) === alarm;
  try {
    const result = await playFirst({ base, reference, invariants }, { number: 1, plan: file.plan }, options, isKnown);
    if (!["passed", "failed", "accepted"].includes(result.verdict)) return undefined;
    if (result.files !== undefined) writeFileSync(result.files.plan, planFileText({ ...file, scenario: base.scenario }));
    return { reference, results: [result] };
  } catch (error) {
    if (!base.signal.aborted) throw error;
    return { reference, results: [] };
  }
}

async function failsAgain(prepared: Prepared, plan: Plan, finding: Finding): Promise<boolean> {
  const { differences } = finding;
  if (differences.length > 0 && differences.every(({ path }) => path !== "")) await prepared.recheck();
  for (let plays = 0; plays < CONFIRMATIONS_MAX; plays++) {
    const again = await playOnce(prepared, plan);
    if (again.kind === "failed" && isSameAlarm(finding, again.finding)) return true;
  }
  return false;
}

function isSameAlarm(first: Finding, second: Finding): boolean {
  if (first.differences.length === 0) return first.kind === second.kind;
  return symptomsOf(first).some((symptom) => symptomsOf(second).includes(symptom));
}

type Failure = Extract<Outcome, { readonly kind: "failed" }>;
/** Called while the run's cluster still exists. */
interface Endings {
  failed(stage: Stage, failure: Failure): Promise<void>;
  stopped(stage: Stage): void;
}

async function playOnce({ base, reference, invariants }: Setting, plan: Plan, endings?: Endings): Promise<Outcome> {
  const stage = await Stage.open(base, invariants);
  try {
    const outcome = await new Run(stage, { plan, reference }).play();
    if (outcome.kind === "failed") await endings?.failed(stage, outcome);
    return outcome;
  } catch (error) {
    if (base.signal.aborted) endings?.stopped(stage);
    throw error;
  } finally {
    await stage.close();
  }
}
