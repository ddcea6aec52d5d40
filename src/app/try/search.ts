import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Difference, Finding, Plan } from "../../faults/search/index.js";
import { CLUSTER_LIMITS } from "../cluster/index.js";
import { CONFIRMATIONS_MAX } from "./limits.js";
import { planFileText } from "./plan-file.js";
import type { Prepared } from "./prepare.js";
import { Run } from "./run.js";
import { Stage } from "./stage.js";
import type { Outcome, PlanResult } from "./types.js";

export interface SearchOptions {
  /** Plans that are played side by side. */
  readonly jobs: number;
  /** On `performance.now()`: no plan begins later. */
  readonly untilMs: number;
  /** No plan begins after so many have failed. */
  readonly failuresMax: number;
  /** For the files of failed plans, and their name there without an extension. */
  readonly filesOf: (number: number) => { readonly directory: string; readonly name: string };
  readonly finished: (result: PlanResult) => void;
}

/** Plays the plans in their order, as long as the limits allow. An interruption ends it with the results so far. */
export async function playPlans(prepared: Prepared, plans: readonly Plan[], options: SearchOptions): Promise<readonly PlanResult[]> {
  const { signal } = prepared.base;
  const results: PlanResult[] = [];
  const waiting = [...plans.entries()];
  const mayGoOn = (): boolean =>
    performance.now() < options.untilMs && results.filter(({ verdict }) => verdict === "failed").length < options.failuresMax;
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
  { filesOf }: SearchOptions,
): Promise<PlanResult> {
  const { directory, name } = filesOf(number);
  const files = {
    plan: join(directory, `${name}.json`),
    recording: join(directory, `${name}.recording.gz`),
    log: join(directory, `${name}.log`),
  };
  const keep = async (stage: Stage): Promise<void> => {
    mkdirSync(directory, { recursive: true });
    writeFileSync(files.plan, planFileText({ scenario: prepared.base.scenario, plan }));
    writeFileSync(files.log, stage.log.text, { mode: CLUSTER_LIMITS.FILE_MODE });
    await stage.cluster.record(files.recording);
  };
  const beganMs = performance.now();
  const outcome = await playOnce(prepared, plan, keep);
  const result = { number, plan, outcome, tookMs: Math.round(performance.now() - beganMs) };
  if (outcome.kind !== "failed") return { ...result, verdict: outcome.kind };
  const { differences } = outcome.finding;
  if (differences.length > 0 && differences.every(({ path }) => path !== "")) await prepared.recheck();
  for (let plays = 0; plays < CONFIRMATIONS_MAX; plays++) {
    const again = await playOnce(prepared, plan, async () => {});
    if (again.kind === "failed" && isSameAlarm(outcome.finding, again.finding)) return { ...result, verdict: "failed", files };
  }
  return { ...result, verdict: "unconfirmed", files };
}

function isSameAlarm(first: Finding, second: Finding): boolean {
  const isRepeated = ({ object, path }: Difference): boolean =>
    second.differences.some((other) => other.object === object && other.path === path);
  return first.kind === second.kind && (first.differences.length === 0 || first.differences.some(isRepeated));
}

async function playOnce({ base, reference, invariants }: Prepared, plan: Plan, failed: (stage: Stage) => Promise<void>): Promise<Outcome> {
  const stage = await Stage.open(base, invariants);
  try {
    const outcome = await new Run(stage, { plan, reference }).play();
    if (outcome.kind === "failed") {
      stage.log.add("verdict", outcome.finding.text);
      await failed(stage);
    }
    return outcome;
  } finally {
    await stage.close();
  }
}
