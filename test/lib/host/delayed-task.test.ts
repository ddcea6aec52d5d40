import { expect, test } from "vitest";
import { DelayedTask } from "../../../src/lib/host/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

/** Far longer than the test takes: only `advance` gets there. */
const MS = 1_000_000;

function taskOf(outcomes: readonly (boolean | Error)[]) {
  const clock = new MovableClock();
  const errors: string[] = [];
  const ends: (() => void)[] = [];
  let runs = 0;
  const task = new DelayedTask({
    clock,
    rerunDelayMs: 2 * MS,
    onError: (error) => errors.push(error.message),
    run: async () => {
      const outcome = outcomes[runs++] ?? true;
      await new Promise<void>((done) => ends.push(done));
      if (outcome instanceof Error) throw outcome;
      return outcome;
    },
  });
  /** Ends the run that is on, and waits until the task has seen it. */
  const end = async (): Promise<void> => {
    ends.shift()?.();
    await new Promise((done) => setImmediate(done));
  };
  return { clock, task, errors, end, runs: () => runs };
}

test("changes that come together cause one run", () => {
  const { clock, task, runs } = taskOf([]);
  task.scheduleAfter(MS);
  task.scheduleAfter(MS);
  expect(runs()).toBe(0);
  clock.advance(MS);
  expect(runs()).toBe(1);
});

test("a change during a run causes another one after it", async () => {
  const { clock, task, runs, end } = taskOf([]);
  task.scheduleAfter(0);
  clock.advance(0);
  task.scheduleAfter(MS);
  clock.advance(MS);
  expect(runs()).toBe(1);
  await end();
  clock.advance(MS);
  expect(runs()).toBe(2);
});

test("what was not done, or failed, is done again", async () => {
  const { clock, task, runs, errors, end } = taskOf([false, new Error("no leader"), true]);
  task.scheduleAfter(0);
  for (const expected of [1, 2, 3]) {
    clock.advance(2 * MS);
    expect(runs()).toBe(expected);
    await end();
  }
  clock.advance(10 * MS);
  expect(runs()).toBe(3);
  expect(errors).toEqual(["no leader"]);
});

test("nothing runs after it was stopped", async () => {
  const { clock, task, runs, end } = taskOf([false]);
  task.scheduleAfter(0);
  clock.advance(0);
  task.stop();
  await end();
  task.scheduleAfter(0);
  clock.advance(10 * MS);
  expect(runs()).toBe(1);
});

test("a change does not wait for the next attempt of what failed, and brings no run of its own beside it", async () => {
  const { clock, task, end, runs } = taskOf([false]);
  task.scheduleAfter(0);
  clock.advance(0);
  await end();
  task.scheduleAfter(MS);
  clock.advance(MS);
  expect(runs()).toBe(2);
  await end();
  clock.advance(2 * MS);
  expect(runs()).toBe(2);
});
