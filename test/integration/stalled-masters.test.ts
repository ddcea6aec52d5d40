// Needs Unix: a process that has not opened its control socket cannot be identified on Windows.
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isAlive, signal } from "../../src/cluster/directory/index.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import { getProcessRef } from "../../src/lib/host/process/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { until } from "../kit/until.ts";

/** A master stands still at a point while the file stall-POINT exists, and first writes its pid to stalled-POINT. */
const PRELOAD = `
const fs = require("node:fs");
function stall(point) {
  const isWanted = () => fs.existsSync(__dirname + "/stall-" + point);
  if (isWanted()) fs.writeFileSync(__dirname + "/stalled-" + point, String(process.pid));
  while (isWanted()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
}
if (!require("node:worker_threads").isMainThread) setInterval(stall, 50, "api").unref();
else if (process.argv[1].endsWith("master-process.js")) {
  const { send } = process;
  process.send = (message, ...rest) => {
    if (message.kind === "locked") stall("unrecorded");
    send.call(process, message, ...rest);
    if (message.kind === "locked") stall("recorded");
  };
}
`;

const shop = new Workshop();
const env = { NODE_OPTIONS: nodeOptionsWith(`--require ${JSON.stringify(shop.path("preload.cjs"))}`) };
const run = (...args: readonly string[]) => shop.run([...args, "--data-dir", "d"], { env });

async function whileStalled(point: string, check: (stalledPid: () => Promise<number>) => Promise<void>): Promise<void> {
  const readPid = () => (existsSync(shop.path(`stalled-${point}`)) ? Number(shop.read(`stalled-${point}`)) : 0);
  shop.write(`stall-${point}`, "");
  await check(() => until("a master stalls", () => readPid() > 0).then(readPid)).finally(() => rmSync(shop.path(`stall-${point}`)));
}

beforeAll(async () => {
  shop.write("preload.cjs", PRELOAD);
  expect((await run("up", "--detach", "--no-context", "--nodes", "0", "--ports", "auto")).code).toBe(0);
});
afterAll(() => shop.close());

test("status, doctor and wait notice silent API threads, and the exit code of status stays that of the store", async () => {
  const { front } = shop.clusterFile("d").spec;
  await whileStalled("api", async () => {
    await until("status names all", async () => {
      const { code, stdout } = await run("status", "-o", "json");
      return code === 0 && JSON.parse(stdout).api?.silentMasters.length === 3;
    });
    const [status, doctor, wait] = await Promise.all([run("status"), run("doctor"), run("wait", "--for", "ready", "--timeout", "1s")]);
    for (const { stdout } of [status, doctor]) {
      expect(stdout).toContain("the API of m2 does not respond");
      expect(stdout).toContain(`the API does not respond at ${front}`);
    }
    expect(wait.stderr).toContain(`the API is not ready at ${front}`);
  });
  // kubectl may point this file to another cluster.
  shop.write("d/kubeconfig", shop.read("d/kubeconfig").replace(front ?? "", shop.clusterFile("d").dashboard ?? ""));
  expect((await run("wait", "--for", "ready")).code).toBe(0);
});

test("a master that is starting is reported as such, and up waits for it", async () => {
  await run("kill", "m3");
  const commands: ReturnType<typeof run>[] = [];
  await whileStalled("recorded", async (stalledPid) => {
    commands.push(run("start", "m3"));
    await stalledPid();
    commands.push(run("up", "--detach", "--no-context"));
    await until("status says so", async () => (await run("status")).stdout.includes("m3 is starting"));
    expect((await run("status")).stdout).not.toContain("restart m3");
  });
  const [start, up] = await Promise.all(commands);
  expect([start?.code, up?.code]).toEqual([0, 0]);
  expect(up?.stdout).not.toMatch(/m3 (is starting|does not answer)/);
});

test("a master whose supervisor dies before recording it does not stay", async () => {
  await run("kill", "m3");
  let orphan = getProcessRef(0);
  await whileStalled("unrecorded", async (stalledPid) => {
    const start = run("start", "m3");
    orphan = getProcessRef(await stalledPid());
    signal(assertDefined(shop.clusterFile("d").detachedSupervisor, "the supervisor"), "SIGKILL");
    // The successor starts another m3, which loses the directory's lock to the first.
    expect((await start).stderr).toContain("TE0301");
    expect(shop.clusterFile("d").masters.filter((master) => isAlive(master))).toHaveLength(2);
  });
  await until("it has exited", () => !isAlive(orphan));
  expect((await run("start", "m3")).code).toBe(0);
});

test("start says why a lost supervisor cannot be replaced", async () => {
  const supervisor = assertDefined(shop.clusterFile("d").detachedSupervisor, "the supervisor");
  signal(supervisor, "SIGKILL");
  rmSync(supervisor.socket);
  mkdirSync(supervisor.socket);
  const { code, stderr } = await run("start", "--all").finally(() => rmSync(supervisor.socket, { recursive: true }));
  expect(code).toBe(0);
  expect(stderr).toMatch(/the cluster has no supervisor: m\d: the supervisor did not start: /);
  expect((await run("start", "--all")).stderr).toBe("");
});
