// The order of a search's decisions. The outcomes of its runs are scripted.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { AcceptedAlarms, playPlans, prepare } from "../../../src/app/try/index.js";
import { Run } from "../../../src/app/try/run.js";
import { Stage } from "../../../src/app/try/stage.js";
import type { Outcome } from "../../../src/app/try/types.js";
import type { Plan } from "../../../src/faults/search/index.js";

afterEach(() => void vi.restoreAllMocks());

test("an alarm is confirmed although the time limit has come, and no new plan begins", async () => {
  const temporary = mkdtempSync(join(tmpdir(), "trimast-search-"));
  onTestFinished(() => rmSync(temporary, { recursive: true, force: true }));
  const scenario = { setup: [], steps: [], invariants: [], nodes: 0, controllers: false, restarts: false, quietMs: 1, patienceMs: 2 };
  const prepared = await prepare(scenario, { command: [], temporary, guard: () => {}, signal: new AbortController().signal });
  const play = vi.spyOn(Run.prototype, "play").mockResolvedValue({ kind: "passed" });
  await prepared.learn();

  const [limit, opened] = [new AbortController(), vi.spyOn(Stage, "open")];
  play.mockImplementation(async (): Promise<Outcome> => {
    const stage = await opened.mock.results.at(-1)?.value;
    await stage.look();
    limit.abort();
    await turn();
    return { kind: "failed", step: 1, finding: { kind: "died", text: "it exited with 1", differences: [] } };
  });
  const plan: Plan = { kind: "restart", text: "", actions: [] };
  const results = await playPlans(prepared, [plan, plan], {
    jobs: 1,
    failuresMax: 9,
    hasDeadline: false,
    stop: limit.signal,
    stemOf: (number) => join(temporary, `${number}`),
    accepted: new AcceptedAlarms(),
    stopped: () => {},
    finished: () => {},
  });
  expect([results.map(({ verdict }) => verdict), opened.mock.calls.length]).toEqual([["failed"], 2]);
});
