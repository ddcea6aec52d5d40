import { writeFileSync } from "node:fs";
import type { Difference, Finding, Plan } from "../../faults/search/index.js";
import { filesAt, saveEvidence, saveLog } from "./evidence.js";
import { CONFIRMATIONS_MAX } from "./limits.js";
import { planFileText } from "./plan-file.js";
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
  readonly stopped: (plan: StoppedPlan) => void;
  readonly finished: (result: PlanResult) => void;
}

/** Plays the plans in their order, as long as the limits allow. The signal ends it, also the plans under way, with the results so far. */
export async function playPlans(prepared: Prepared, plans: readonly Plan[], options: SearchOptions): Promise<readonly PlanResult[]> {
  const { signal } = prepared.base;
  const results: PlanResult[] = [];
  const waiting = [...plans.entries()];
  const mayGoOn = (): boolean => !signal.aborted && results.filter(({ verdict }) => verdict === "failed").length < options.failuresMax;
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined && mayGoOn(); next = waiting.shift()) {
      const result = await judge(prepared, { number: next[0] + 1, plan: next[1] }, options);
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

/** An alarm is reported only if the plan fails again in the same way. */
async function judge(
  prepared: Prepared,
  { number, plan }: Pick<PlanResult, "number" | "plan">,
  { stemOf, stopped }: SearchOptions,
): Promise<PlanResult> {
  const { scenario, signal } = prepared.base;
  const stem = stemOf(number);
  const files = filesAt(stem);
  const beganMs = performance.now();
  const outcome = await playOnce(prepared, plan, {
    failed: async (stage, { text }) => {
      await saveEvidence(stage, stem, text);
      writeFileSync(files.plan, planFileText({ scenario, plan }));
    },
    stopped: (stage) => {
      saveLog(stage, stem, "none: the plan was stopped");
      stopped({ number, plan, log: files.log });
    },
  });
  const result = { number, plan, outcome, tookMs: Math.round(performance.now() - beganMs) };
  if (outcome.kind !== "failed") return { ...result, verdict: outcome.kind };
  try {
    return { ...result, verdict: (await failsAgain(prepared, plan, outcome.finding)) ? "failed" : "unconfirmed", files };
  } catch (error) {
    if (!signal.aborted) throw error;
    return { ...result, verdict: "unconfirmed", isCutShort: true, files };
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
  const isRepeated = ({ object, path }: Difference): boolean =>
    second.differences.some((other) => other.object === object && other.path === path);
  return first.kind === second.kind && (first.differences.length === 0 || first.differences.some(isRepeated));
}

/** Called while the run's cluster still exists. */
interface Endings {
  failed(stage: Stage, finding: Finding): Promise<void>;
  stopped(stage: Stage): void;
}

async function playOnce({ base, reference, invariants }: Prepared, plan: Plan, endings?: Endings): Promise<Outcome> {
  const stage = await Stage.open(base, invariants);
  try {
    const outcome = await new Run(stage, { plan, reference }).play();
    if (outcome.kind === "failed") await endings?.failed(stage, outcome.finding);
    return outcome;
  } catch (error) {
    if (base.signal.aborted) endings?.stopped(stage);
    throw error;
  } finally {
    await stage.close();
  }
}
