import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { Workshop } from "../kit/command-line.js";
import { until } from "../kit/until.js";

/** Masters that run and are useless: the commands that make them so, what `status` says, and what our client does. */

const at = new Workshop();
const D = ["--data-dir", "d"] as const;
const trimast = (...args: readonly string[]): Promise<string> => at.done(...args, ...D);
const statusSays = (text: string | RegExp): Promise<unknown> =>
  until(`status says ${text}`, async () => (await at.run(["status", ...D])).stdout.match(text) !== null);

beforeAll(() => trimast("up", "--detach", "--masters", "3", "--roles", "store", "--ports", "auto"));
afterEach(async () => {
  await trimast("heal");
  await trimast("wait", "--for=ready");
});
afterAll(() => at.close());

describe("faults as commands", () => {
  test("links, disks and clocks are shown until heal", async () => {
    await trimast("cut", "m1", "m2", "--one-way");
    await trimast("disk", "m3", "--slow", "20ms");
    const shown = await trimast("clock", "m2", "-5m");
    for (const line of ["what m1 sends to m2 is lost", "the disk of m3 is slowed by 20 ms", "the clock of m2 is 300 s behind"])
      expect(shown).toContain(`${line}   fix: trimast heal`);
    expect(await trimast("cut", "m2", "m1", "--one-way")).toContain("m1 and m2 are cut off from each other");
    expect(await trimast("heal")).not.toContain("fix: trimast heal");
  });

  test("a write waits while two disks hang, and goes on when one is back", async () => {
    await trimast("disk", "m1", "--hang");
    await trimast("disk", "m2", "--hang");
    expect((await at.run(["kv", "put", "a", "1", "--timeout", "1s", ...D])).code).toBe(4);
    await trimast("disk", "m1", "--hang", "--for", "100ms");
    await until("a write passes", async () => (await at.run(["kv", "put", "a", "2", ...D])).code === 0);
    await statusSays("the disk of m2 hangs");
  });

  test("follower names another master each time, and mistakes are refused", async () => {
    expect(await trimast("cut", "follower", "follower")).toMatch(/nothing passes between (m\d) and (?!\1)m\d/);
    for (const args of ["cut m1 m1", "disk m1", "clock m1 +5m --bogus"])
      expect((await at.run([...args.split(" "), ...D])).code, args).toBe(2);
  });
});
