import { afterEach, expect, test } from "vitest";
import { FollowedFile } from "../../../src/control-plane/apiserver/index.ts";
import { familiesText } from "../../../src/lib/base/index.ts";
import type { Log } from "../../../src/lib/host/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { sumOf } from "../../kit/samples.ts";
import { until } from "../../kit/until.ts";

const LOOK_MS = 2_000;
const AGAIN_MS = 60_000;
const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

test("a changed file is used once it is whole; a wrong one is told of, and the one before stays", async () => {
  const clock = new MovableClock();
  const errors: unknown[] = [];
  const log: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: (_, fields) => errors.push(fields?.["why"]), with: () => log };
  let text = "good 1";
  const used: string[] = [];
  const tried: string[] = [];
  const use = (changed: string): void => {
    tried.push(changed);
    if (!changed.startsWith("good")) throw new Error(`${changed} is wrong`);
    used.push(changed);
  };
  const identity = { hostname: "h", address: "a" };
  const file = new FollowedFile({ kind: "authentication", path: "auth.yaml", text, read: () => text, use, identity, clock, log });
  file.start();
  ends.push(() => file.stop());
  const count = (status: string): number =>
    sumOf(familiesText(file.families()), ["apiserver_authentication_config_controller_automatic_reloads_total", `status="${status}"`]) ?? 0;
  /** Looks again and again. */
  const looking = setInterval(() => clock.advance(LOOK_MS), 5);
  ends.push(() => clearInterval(looking));

  text = "good 2";
  await until("it is used", () => used.join() === "good 2");
  text = "bad";
  await until("it is refused", () => count("failure") === 1);
  expect([used, errors]).toEqual([["good 2"], ["bad is wrong"]]);
  await until("it is tried again after a while", () => count("failure") === 2);
  expect(tried).toEqual(["good 2", "bad", "bad"]);
  text = "good 3";
  await until("the next one is used", () => used.join() === "good 2,good 3");
  expect(count("success")).toBe(2);
  clock.advance(AGAIN_MS);
  expect(used).toHaveLength(2);
});
