// Holds the six laws of the judges of `run --chaos`. Each transforms the record of a real run, and judges it again.
// laws-recorder.ts says how a record is made. `bugs` has planted bugs and `twins` their correct twins, with TLS and users, and `queue` is examples/queue.mjs.
import { describe, expect, test } from "vitest";
import { breakLaw, LAWS, loadRecord } from "./laws.ts";
import { judgeRecord } from "./laws-replay.ts";

describe.each(["bugs", "twins", "queue"])("the record of %s", (name) => {
  const record = loadRecord(name);

  test.each(Object.keys(LAWS))("%s", { timeout: 120_000 }, async (law) => {
    expect(await breakLaw(law, record, judgeRecord)).toEqual([]);
  });
});

// The laws would hold trivially if the records had no cell of some state.
test("the records have cells of each state, and verdicts on the right services", async () => {
  const [bugs, queue] = [await judgeRecord(loadRecord("bugs")), await judgeRecord(loadRecord("queue"))];
  const listServices = (wanted: string) =>
    [...new Set([...bugs.cells].flatMap(([key, state]) => (state === wanted ? key.split(" ")[1] : [])))].sort();
  expect(listServices("failed")).toEqual(["no-deadline", "no-revision", "one-endpoint"].map((name) => `service:${name}`));
  expect(listServices("not judged")).toEqual(expect.arrayContaining(["service:never-reconnects", "service:no-fence"]));
  expect(listServices("passed")).toEqual(expect.arrayContaining(["service:no-revision", "service:no-fence"]));
  expect([bugs.outcome, queue.outcome]).toEqual(["failed", "passed"]);
});
