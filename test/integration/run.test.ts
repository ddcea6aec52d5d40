import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { watchForDirectoryRemoval } from "../../src/cluster/directory/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingLinux, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

const at = new Workshop();
const temporaries: string[] = [];
afterAll(async () => {
  await at.close();
  for (const directory of temporaries) rmSync(directory, { recursive: true, force: true });
});

const TRIMAST = `"${process.execPath}" "${PROGRAM}"`;
const KUBECTL = clientProgram("kubectl", NEWEST_CLIENT);
const SMALL = ["--masters", "1", "--roles", "store"];

/** A temporary directory for one command. Every process that descends from the command has its name in the environment. */
function place() {
  const TMPDIR = mkdtempSync(join(tmpdir(), "t-"));
  temporaries.push(TMPDIR);
  const isOwn = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/environ`, "latin1").includes(`TMPDIR=${TMPDIR}\0`);
    } catch {
      return false;
    }
  };
  const processes = () => readdirSync("/proc").filter(isOwn);
  const start = (...args: readonly string[]) => {
    const child = spawn(process.execPath, [PROGRAM, ...args], {
      cwd: at.directory,
      env: { ...process.env, TMPDIR },
      detached: true,
      stdio: "ignore",
    });
    return { pid: child.pid as number, ended: new Promise((resolve) => child.on("exit", (code, signal) => resolve(code ?? signal))) };
  };
  return {
    env: { TMPDIR },
    start,
    processes,
    left: () => [...readdirSync(TMPDIR).filter((name) => name.startsWith("trimast")), ...processes()],
  };
}

describe.skipIf(lacks(missingLinux(), missingUnless(KUBECTL, "kubectl")))("run", () => {
  test("the command has a whole cluster, and stdout to itself; nothing is left", async () => {
    const { env, left } = place();
    at.write("pod.yaml", "{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: { containers: [{ name: c, image: nginx }] } }");
    const script = `set -e; "${KUBECTL}" apply -f pod.yaml >&2; ${TRIMAST} kill leader >&2; ${TRIMAST} kv put a 1 >&2
      echo "$KUBECONFIG $KUBECACHEDIR $ETCD_ENDPOINTS \${ETCDCTL_ENDPOINTS-none} \${KUBERNETES_SERVICE_HOST-none}"`;
    const foreign = { ETCDCTL_ENDPOINTS: "127.0.0.1:1", KUBERNETES_SERVICE_HOST: "127.0.0.1" };
    const { code, stdout, stderr } = await at.run(["run", "--", "sh", "-c", script], { env: { ...env, ...foreign } });
    expect(code, stderr).toBe(0);
    expect(stderr).toContain("whose pods succeed without running");
    const [kubeconfig = "", cache = "", endpoints = "", ...others] = stdout.split(" ");
    expect([kubeconfig.startsWith(env.TMPDIR), cache.startsWith(env.TMPDIR), endpoints.split(",").length, others]).toEqual([
      true,
      true,
      3,
      ["none", "none\n"],
    ]);
    expect(left()).toEqual([]);
    expect(await at.done("ls")).not.toContain(env.TMPDIR);
    expect(readdirSync(at.directory)).toEqual(["pod.yaml"]);
  });

  test("a command that fails leaves its code and a recording, which replay opens", async () => {
    const { env, left } = place();
    const script = `${TRIMAST} kv put trace 42; exit 7`;
    const { code, stderr } = await at.run(["run", "--masters", "1", "--nodes", "0", "--recording", "r.gz", "--", "sh", "-c", script], {
      env,
    });
    expect([code, stderr, left()]).toEqual([7, expect.stringContaining("trimast replay r.gz"), []]);
    await at.done("replay", "r.gz", "--detach", "--data-dir", "replayed");
    expect(await at.done("kv", "get", "trace", "--data-dir", "replayed")).toContain("42");
    await at.done("down", "--data-dir", "replayed");
    const again = await at.run(["run", "--recording", "r.gz", "--", "true"], { env });
    expect([again.code === 0, again.stderr]).toEqual([false, expect.stringContaining("r.gz")]);
  });

  test.each([
    [["sh", "-c", "kill -USR1 $$"], 138],
    [["no-such-program"], 127],
  ])("%j ends with %i", async (command, code) => {
    const { env, left } = place();
    expect([(await at.run(["run", ...SMALL, "--no-recording", "--", ...command], { env })).code, left()]).toEqual([code, []]);
  });

  test.each([
    { name: "SIGTERM", signal: "SIGTERM", sign: 1, ends: 3 },
    { name: "SIGKILL", signal: "SIGKILL", sign: 1, ends: "SIGKILL" },
    { name: "SIGKILL for its group", signal: "SIGKILL", sign: -1, ends: "SIGKILL" },
  ])("nothing is left after $name", async ({ signal, sign, ends }) => {
    const { env, start, left } = place();
    const script = `trap 'test -d "$TRIMAST_DATA_DIR" && kill $! && exit 3' TERM; sleep 300 & touch "$TMPDIR/began"; wait`;
    const { pid, ended } = start("run", ...SMALL, "--", "sh", "-c", script);
    await until("the command runs", () => existsSync(join(env.TMPDIR, "began")));
    process.kill(sign * pid, signal);
    expect(await ended).toBe(ends);
    await expect.poll(left, { timeout: 60_000 }).toEqual([]);
  });

  test("nothing is left after SIGKILL in the moment that the command starts", async () => {
    const { start, left } = place();
    expect(await start("run", ...SMALL, "--", "sh", "-c", "kill -KILL $PPID; sleep 300").ended).toBe("SIGKILL");
    await expect.poll(left, { timeout: 60_000 }).toEqual([]);
  });

  test.each([2, 4])("nothing is left after SIGKILL during the start, at %i processes", async (count) => {
    const { start, processes, left } = place();
    const { pid } = start("run", "--", "sleep", "300");
    await until("the start has begun", () => processes().length >= count);
    process.kill(pid, "SIGKILL");
    await expect.poll(left, { timeout: 60_000 }).toEqual([]);
  });

  test("the processes of up end when their directory is deleted, attached or not", async () => {
    const { env, start, processes } = place();
    const up = (name: string) => [
      "up",
      "--masters",
      "1",
      "--nodes",
      "1",
      "--ports",
      "auto",
      "--no-context",
      "--data-dir",
      join(env.TMPDIR, "d", name),
    ];
    const attached = start(...up("attached"));
    expect(await start(...up("detached"), "--detach").ended).toBe(0);
    await until(
      "it is ready",
      async () => (await at.run(["wait", "--for=ready", "--data-dir", join(env.TMPDIR, "d", "attached")])).code === 0,
    );
    rmSync(join(env.TMPDIR, "d"), { recursive: true, maxRetries: 5 });
    await expect.poll(processes, { timeout: 60_000 }).toEqual([]);
    await attached.ended;
  });

  test("a directory is gone if it is deleted, emptied or replaced, and not if it lacks a part", async () => {
    const remove = (directory: string, ...names: readonly string[]): void => {
      for (const name of names) rmSync(join(directory, name), { recursive: true });
    };
    const changes: Record<string, (directory: string) => void> = {
      "without its file": (directory) => remove(directory, "cluster.json"),
      "without sockets": (directory) => remove(directory, "run"),
      "without a master": (directory) => remove(directory, "m1"),
      deleted: (directory) => remove(directory, "."),
      emptied: (directory) => remove(directory, "cluster.json", "run", "m1"),
      replaced: (directory) => [renameSync(directory, `${directory}.old`), mkdirSync(join(directory, "run"), { recursive: true })],
    };
    const gone: string[] = [];
    for (const [name, change] of Object.entries(changes)) {
      for (const file of ["cluster.json", "run/a", "m1/a"]) at.write(join(name, file), "");
      watchForDirectoryRemoval(at.path(name), () => gone.push(name), 5);
      change(at.path(name));
    }
    await until("the last is seen", () => gone.includes("replaced"));
    expect(gone).toEqual(["deleted", "emptied", "replaced"]);
  });
});
