// Tests the decisions that a search makes across plans. The runs are mocked: each reports findings, and may wait for them to clear.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { Finding } from "../../../src/faults/search/index.ts";
import { measureDrift } from "../../../src/testing/try/drift.ts";
import { AcceptedFindings, type PreparedSearch, prepareSearch, runPlans } from "../../../src/testing/try/index.ts";
import { runPlanOnce } from "../../../src/testing/try/play.ts";
import { Run } from "../../../src/testing/try/run.ts";
import type { Testbed } from "../../../src/testing/try/testbed.ts";
import type { Outcome } from "../../../src/testing/try/types.ts";

vi.mock("../../../src/testing/try/play.ts");
vi.mock("../../../src/testing/try/drift.ts", { spy: true });

const temporary = mkdtempSync(join(tmpdir(), "trimast-search-"));
let prepared: PreparedSearch;
beforeAll(async () => {
  const scenario = { setup: [], steps: [], invariants: [], nodes: 0, controllers: false, restarts: false, quietMs: 1, patienceMs: 2 };
  prepared = await prepareSearch(scenario, {
    command: [],
    tempDir: temporary,
    registerForCleanup: () => {},
    signal: new AbortController().signal,
  });
  vi.spyOn(Run.prototype, "execute").mockResolvedValue({ kind: "passed" });
  await prepared.recordBaseline();
  await prepared.recordMoreBaselineRuns();
});
afterAll(() => rmSync(temporary, { recursive: true, force: true }));

const phase = (actual: string): Finding => ({
  kind: "state",
  text: "",
  differences: [{ object: "sites/a", path: "status.phase", expected: "Running", actual }],
});
const DIED: Finding = { kind: "died", text: "it exited with 1", differences: [] };

/** Describes a mocked run. Its first finding ends it, unless that finding is transient and the search waits for it to clear. */
interface Script {
  readonly call?: string;
  readonly heals?: Finding;
  readonly lasts?: Finding;
  readonly beforeFault?: Finding;
  readonly during?: () => void;
}

async function search(scripts: readonly Script[], stop = new AbortController().signal) {
  const waits: number[] = [];
  vi.mocked(runPlanOnce).mockImplementation(async (_, plan, options = {}) => {
    const { call = "create pods", heals, lasts, beforeFault, during } = scripts[Number(plan.text)] ?? {};
    const stage = {
      failedCall: call,
      log: { text: "", add: () => {} },
      cluster: { record: async () => {} },
      redact: (text: string) => text,
    } as unknown as Testbed;
    const waitsFor = (finding: Finding): boolean => options.isWorthWaiting?.(stage, finding) === true && waits.push(Number(plan.text)) > 0;
    options.timeLimitSignal?.throwIfAborted();
    during?.();
    let outcome: Outcome = beforeFault ? { kind: "race", finding: beforeFault, step: 1 } : { kind: "passed" };
    if (heals)
      outcome = waitsFor(heals) ? { kind: "late", finding: heals, step: 1, healedMs: 60_000 } : { kind: "failed", finding: heals, step: 1 };
    if (lasts && outcome.kind !== "failed") {
      if (lasts.kind === "state" && waitsFor(lasts)) stage.persistentFinding = lasts;
      outcome = { kind: "failed", finding: lasts, step: 2 };
    }
    await options.onEnded?.(stage, outcome);
    return outcome;
  });
  const plans = scripts.map((_, i) => ({ kind: "write-error", text: `${i}`, actions: [] }) as const);
  const quiet = { onStopped: () => {}, onFinished: () => {}, basePathFor: (number: number) => join(temporary, `${number}`) };
  const results = await runPlans(prepared, plans, {
    ...quiet,
    jobs: 1,
    failuresMax: 9,
    hasDeadline: false,
    timeLimitSignal: stop,
    acceptedFindings: new AcceptedFindings(),
  });
  return { verdicts: results.map(({ verdict, sameAs }) => (sameAs ? `${verdict} as ${sameAs}` : verdict)), waits };
}

test("an alarm is confirmed although the time limit has come, and no new plan begins", async () => {
  const limit = new AbortController();
  expect((await search([{ lasts: DIED, during: () => limit.abort() }, {}], limit.signal)).verdicts).toEqual(["failed"]);
});

test("the long wait is spent once for a cause that is wrong, and again after another failed call", async () => {
  const lasts = phase("Failed");
  expect(await search([{ lasts }, { lasts }, { call: "update sites", heals: lasts }])).toEqual({
    verdicts: ["failed", "failed as 1", "late"],
    waits: [0, 2],
  });
});

test("each late plan waits for itself, because the same symptom may last in the next", async () => {
  const alarm = phase("Pending");
  expect((await search([{ heals: alarm }, { heals: alarm }, { lasts: alarm }])).verdicts).toEqual(["late", "late as 1", "failed"]);
});

test("a bug that follows a slow retry is confirmed, and does not make that retry wrong", async () => {
  const heals = phase("Pending");
  expect((await search([{ heals, lasts: DIED }, { heals }])).verdicts).toEqual(["failed", "late"]);
});

test("a race excuses only the value that was seen without a fault", async () => {
  const scripts = [{ beforeFault: phase("Pending") }, { lasts: phase("Pending") }, { lasts: phase("Failed") }];
  expect((await search(scripts)).verdicts).toEqual(["race", "race as 1", "failed"]);
});

test("a value that an equally long wait gives without faults is not blamed on the fault", async () => {
  vi.mocked(measureDrift).mockResolvedValueOnce(phase("retry 2").differences);
  expect((await search([{ lasts: phase("retry 3") }, { lasts: phase("Failed") }])).verdicts).toEqual(["inconclusive", "failed"]);
});
