import { type ChildProcess, spawn } from "node:child_process";
import { afterEach, describe, expect, test } from "vitest";
import {
  formatRef,
  getProcessRef,
  identify,
  type ProcessRef,
  parseRef,
  reviveRef,
  signal,
  stateOf,
} from "../../../src/lib/host/process/index.ts";
import { until } from "../../kit/until.ts";

const children: ChildProcess[] = [];
afterEach(() => {
  for (const child of children.splice(0)) child.kill("SIGKILL");
});
function startInnocent(): number {
  const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], { stdio: "ignore" });
  children.push(child);
  return child.pid ?? 0;
}

/** Linux has both sources, so `ps` can be read here as other systems read it. */
describe.runIf(process.platform === "linux").each(["linux", "darwin"])("a process on %s", (platform) => {
  test("runs, is paused, runs on, and is gone", async () => {
    const ref = getProcessRef(startInnocent(), platform);
    expect(ref.startedAt).toMatch(/^\d+$/);
    expect(stateOf(ref, platform)).toBe("running");
    children[0]?.kill("SIGSTOP");
    await until("it is paused", () => stateOf(ref, platform) === "paused");
    children[0]?.kill("SIGCONT");
    await until("it runs", () => stateOf(ref, platform) === "running");
    children[0]?.kill("SIGKILL");
    await until("it is gone", () => stateOf(ref, platform) === "gone");
    expect(identify(ref.pid, platform)).toBeUndefined();
  });

  test("is not the one that had its pid before", () => {
    const ref = getProcessRef(startInnocent(), platform);
    expect(stateOf({ ...ref, startedAt: "1" }, platform)).toBe("gone");
    expect(stateOf({ ...ref, startedAt: "" }, platform)).toBe("unproven");
  });
});

describe.runIf(process.platform === "linux")("after a reboot", () => {
  test("the same pid and ticks are another process, unless the boot was never written down", () => {
    const ref = getProcessRef(startInnocent());
    expect(ref.bootId).toMatch(/^[0-9a-f-]{36}$/);
    const cases: readonly (readonly [ProcessRef, string])[] = [
      [ref, "running"],
      [{ ...ref, bootId: "another" }, "gone"],
      [{ pid: ref.pid, startedAt: ref.startedAt }, "running"],
    ];
    for (const [remembered, state] of cases) expect(stateOf(remembered)).toBe(state);
    expect(signal({ ...ref, bootId: "another" }, "SIGKILL")).toBe(false);
    expect(stateOf(ref)).toBe("running");
  });
});

test("Windows tells no start: a pid that is in use proves nothing, and one that is free does", () => {
  expect(getProcessRef(process.pid, "win32")).toEqual({ pid: process.pid, startedAt: "" });
  expect(stateOf({ pid: process.pid, startedAt: "" }, "win32")).toBe("unproven");
  expect(stateOf({ pid: 999_999_999, startedAt: "" }, "win32")).toBe("gone");
});

test.each([0, -1, Number.NaN])("pid %s names no process: signalling it would reach whole groups", (pid) => {
  expect(stateOf({ pid, startedAt: "" })).toBe("gone");
  expect(signal({ pid, startedAt: "" }, "SIGCONT")).toBe(false);
});

describe("in files", () => {
  test.each<readonly [string, ProcessRef | undefined]>([
    ["12 345 boot\n", { pid: 12, startedAt: "345", bootId: "boot" }],
    ["12 345\n", { pid: 12, startedAt: "345" }],
    ["12", { pid: 12, startedAt: "" }],
    ["", undefined],
    ["-1 3", undefined],
    ["x", undefined],
  ])("%j names %j", (text, ref) => {
    expect(parseRef(text)).toEqual(ref);
    if (ref !== undefined) expect(parseRef(formatRef(ref))).toEqual(ref);
  });

  test("records of containers from earlier releases are read", () => {
    const text = '{"id":"a","process":{"pid":7,"startTicks":"99"},"config":{"startTicks":1}}';
    expect(JSON.parse(text, reviveRef)).toEqual({ id: "a", process: { pid: 7, startedAt: "99" }, config: { startTicks: 1 } });
  });
});
