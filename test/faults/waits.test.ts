import { expect, test } from "vitest";
import { WaitCheck } from "../../src/faults/findings/waits.ts";

const call = (master: string, fromSecond: number, toSecond: number, outcome = "answered") => ({
  ...{ method: "Put", key: "k", master, outcome, expects: "response", startMs: fromSecond * 1_000, endMs: toSecond * 1_000 },
});
const stalls = (...seconds: readonly number[]) => seconds.map((second) => call("m1", second, second + 2, "cancelled"));
const SERVED = call("m2", 12, 12);
const LATE = stalls(11, 20, 30);

/** m1 is cut off from second 10 to second 40. */
function judge(calls: readonly object[]): string {
  const check = new WaitCheck({ masters: ["m1"], state: "cut off", startMs: 10_000, limitMs: { store: 30_000, api: 90_000 } });
  check.update({ ended: calls as never, openOutages: [] });
  check.end(40_000);
  return check
    .conclude()
    .map(({ level, text }) => `${level}: ${/\d+ of \d+/.exec(text)}`)
    .join();
}

test.each([
  ["keeps calling the faulty master", [SERVED, ...LATE], "observation: 3 of 4"],
  ["has its latest stall end first", [SERVED, ...LATE.toReversed()], "observation: 3 of 4"],
  ["was also served before the fault", [call("m2", 1, 1), ...stalls(2), SERVED, ...LATE], "observation: 3 of 4"],
  ["also gets errors from another master", [SERVED, call("m2", 13, 13, "failed"), ...LATE], "observation: 3 of 4"],
  ["also gets quick responses from the faulty master", [SERVED, call("m1", 13, 13), ...LATE], "observation: 3 of 4"],
  ["has only two stalls", [SERVED, ...stalls(20, 30)], ""],
  ["is served nowhere else", LATE, ""],
  ["sent all stalled calls before it could notice", [SERVED, ...stalls(10, 11, 12)], ""],
])("a client that %s", (_, calls, finding) => {
  expect(judge(calls)).toBe(finding);
});
