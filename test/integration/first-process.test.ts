// A container's first process has PID 1, for which the kernel drops every signal that has no handler.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";
import { folderFor } from "../kit/folder.ts";
import { missingProgram, missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const ENDED_BY_SIGTERM = 143;
const SEND = 'process.kill(1, "SIGTERM")';
const IS_RESTARTED = 'process.execArgv.some((flag) => flag.startsWith("--min-semi-space-size"))';

/** Node.js runs `preload` before the program, so that the signal comes at an exact moment. */
function startAsInit(args: readonly string[], preload = ""): ChildProcess {
  const folder = folderFor("trimast-init-");
  writeFileSync(join(folder, "preload.cjs"), preload);
  const namespaces = ["--net", "--pid", "--mount-proc", "--fork", "--kill-child"];
  const options = { cwd: folder, env: { PATH: process.env["PATH"], HOME: folder } };
  const child = spawn("unshare", [...namespaces, process.execPath, "--require", "./preload.cjs", PROGRAM, ...args], options);
  onTestFinished(() => stopProcess(child));
  return child;
}
const exitCodeOf = async (child: ChildProcess): Promise<unknown> => (await once(child, "exit"))[0];

describe.skipIf(lacks(missingRoot(), missingProgram("unshare")))("as PID 1", () => {
  test.for(["etcd", "up", "master", "serve"])("%s exits on a SIGTERM that came while Node.js started", async (command) => {
    expect(await exitCodeOf(startAsInit([command, "--data-dir", "data"], SEND))).toBe(ENDED_BY_SIGTERM);
  });

  test("etcd exits on SIGTERM while it waits for discovery", async () => {
    const child = startAsInit(["etcd", "--discovery-token", "t", "--discovery-endpoints", "http://127.0.0.1:1"]);
    let log = "";
    child.stderr?.on("data", (text) => (log += text));
    await until("discovery has begun", () => log.includes("discovery"));
    process.kill(Number.parseInt(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, "utf8"), 10), "SIGTERM");
    expect(await exitCodeOf(child)).toBe(ENDED_BY_SIGTERM);
  });

  test("a program's own handler replaces the default action", async () => {
    const preload = `process.on("newListener", (name) => name === "SIGINT" && ${SEND}); process.on("SIGTERM", () => setImmediate(() => process.exit(7)));`;
    expect(await exitCodeOf(startAsInit(["etcd"], preload))).toBe(7);
  });

  test.for([
    ["before", `if (!${IS_RESTARTED}) process.on("newListener", (name) => name === "SIGINT" && ${SEND});`],
    ["after", `if (${IS_RESTARTED}) ${SEND};`],
  ])("etcd exits on a SIGTERM just %s Node.js restarts", async ([, preload]) => {
    expect(await exitCodeOf(startAsInit(["etcd"], preload))).toBe(ENDED_BY_SIGTERM);
  });
});
