import { spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { getProcessRef, type ProcessRef, type ProcessState, signal, stateOf } from "../../../src/lib/host/process/index.ts";
import { runOnce } from "../../../src/testing/chaos/hook.ts";
import { SupervisedProcess } from "../../../src/testing/chaos/supervised.ts";
import { GroupProcess, RunLog } from "../../../src/testing/try/process.ts";
import { PROGRAM } from "../../kit/api.ts";
import { Workshop } from "../../kit/command-line.ts";
import { missingLinux, missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";

const at = new Workshop();
const daemons: ProcessRef[] = [];
afterAll(() => {
  for (const daemon of daemons) signal(daemon, "SIGKILL");
  return at.close();
});
const cleanup = { killOnExit: () => {} };
const envOf = (name: string): NodeJS.ProcessEnv => ({ ...process.env, KUBECACHEDIR: at.path(`${name}-cache`) });

/** The script ends once its daemon has written its pid to the file of this name. */
const startDaemon = (name: string): string => `perl ${resolve(import.meta.dirname, "daemon.pl")} ${at.path(name)}`;
const serve = (name: string): readonly string[] => ["sh", "-c", `${startDaemon(name)}; exec sleep 60`];

async function findDaemon(name: string): Promise<ProcessRef> {
  await until("the daemon has started", () => existsSync(at.path(name)));
  const daemon = getProcessRef(Number(readFileSync(at.path(name), "utf8")));
  daemons.push(daemon);
  return daemon;
}
const reach = (daemon: ProcessRef, state: ProcessState) => until(`the daemon is ${state}`, () => stateOf(daemon) === state);

async function startService(name: string) {
  const options = { instance: name, service: name, replica: 1, command: serve(name), env: envOf(name) };
  const service = new SupervisedProcess(options, { stdout: process.stderr.fd, cleanup });
  await service.spawn();
  return { service, daemon: await findDaemon(name) };
}

describe.skipIf(lacks(missingLinux(), missingProgram("perl"), missingProgram("prlimit")))("a daemon with a title of its own", () => {
  test("is paused, resumed and killed with its service, and with no other", async () => {
    const [own, other] = [await startService("own"), await startService("other")];
    own.service.setPaused(true);
    await reach(own.daemon, "paused");
    own.service.setPaused(false);
    await reach(own.daemon, "running");
    await own.service.takeDown("kill");
    await reach(own.daemon, "gone");
    expect([stateOf(other.daemon), existsSync(at.path("own.terminated"))]).toEqual(["running", false]);
    await other.service.takeDown("stop");
    expect([stateOf(other.daemon), existsSync(at.path("other.terminated"))]).toEqual(["gone", true]);
  });

  test("ends with its hook", async () => {
    const options = { env: envOf("hook"), patienceMs: 30_000, cleanup, signal: new AbortController().signal };
    expect(await runOnce({ flag: "--setup", commandLine: startDaemon("hook") }, options)).toBeUndefined();
    await reach(await findDaemon("hook"), "gone");
  });

  test("is paused and killed with its controller under try", async () => {
    const controller = new GroupProcess("try", serve("try"), { env: envOf("try"), log: new RunLog(), registerForCleanup: () => {} });
    const daemon = await findDaemon("try");
    controller.setPaused(true);
    await reach(daemon, "paused");
    await controller.kill();
    await reach(daemon, "gone");
  });

  test("is killed by the helper after run has got SIGKILL", async () => {
    const args = [PROGRAM, "run", "--no-recording", "--roles", "store", "--", ...serve("run")];
    const run = spawn(process.execPath, args, { env: { ...process.env, TMPDIR: at.directory }, stdio: "ignore" });
    const daemon = await findDaemon("run").finally(() => run.kill("SIGKILL"));
    await reach(daemon, "gone");
    await until("the helper has removed the cluster", () => !readdirSync(at.directory).some((name) => name.startsWith("trimast")));
  });
});
