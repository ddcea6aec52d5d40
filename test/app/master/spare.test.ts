import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { sparesAmong } from "../../../src/app/cluster/processes/supervisor.js";
import { QUIET_MS, SPARE_MS_MAX, type SpareFacts, whenSpareIsDue } from "../../../src/app/master/api/spare.js";
import { type Clock, descriptorOf } from "../../../src/lib/host/index.js";
import { IS_WINDOWS } from "../../kit/systems.js";

test.each([
  [1, []],
  [2, []],
  [3, ["m3"]],
  [4, ["m4"]],
  [5, ["m4", "m5"]],
])("of %i masters, %j are spares: no quorum consists of spares alone", (count, spares) => {
  expect(sparesAmong(["m2", "m3", "m4", "m5"].slice(0, count - 1))).toEqual(spares);
});

const writesUntil = (lastMs: number) => (nowMs: number) => ({ appliedIndex: Math.min(nowMs, lastMs), isNeeded: false });

test.each<readonly [string, (nowMs: number) => SpareFacts | undefined, number]>([
  ["at once if it is needed", () => ({ appliedIndex: 1, isNeeded: true }), 0],
  ["when it becomes needed under writes", (nowMs) => ({ appliedIndex: nowMs, isNeeded: nowMs >= 2_000 }), 2_000],
  ["soon if nothing is written", writesUntil(0), QUIET_MS],
  ["when writes pause", writesUntil(3_000), 3_000 + QUIET_MS],
  ["in the end if they never do", writesUntil(Number.POSITIVE_INFINITY), SPARE_MS_MAX],
  ["soon if its member is not open yet", () => undefined, QUIET_MS],
])("a spare master loads its API %s", async (_, factsAt, dueMs) => {
  let nowMs = 0;
  const after = (delayMs: number, run: () => void) => {
    nowMs += delayMs;
    queueMicrotask(run);
    return { cancel: () => {} };
  };
  await whenSpareIsDue({ monotonicMs: () => nowMs, after } as Partial<Clock> as Clock, () => factsAt(nowMs));
  expect(nowMs).toBe(dueMs);
});

// A socket cannot be inherited on Windows.
test.skipIf(IS_WINDOWS)("a spare notices a client at its socket, and leaves the connection to the API", async () => {
  const bundle = execFileSync(process.execPath, ["scripts/run-ts.mjs", "test/app/master/spare-main.ts", "--print-bundle"], {
    encoding: "utf8",
  });
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const [{ port }, fd] = [server.address() as AddressInfo, descriptorOf(server) as number];
  const child = spawn(process.execPath, [bundle.trim()], { stdio: ["ignore", "pipe", "inherit", fd, fd] });
  const exit = once(child, "exit");
  server.close();
  try {
    expect(String(await once(child.stdout as NodeJS.ReadableStream, "data"))).toBe("client: false");
    expect(await text(connect(port, "127.0.0.1"))).toBe("served");
    expect(await exit).toEqual([0, null]);
  } finally {
    child.kill("SIGKILL");
  }
});
