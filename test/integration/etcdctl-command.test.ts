// Needs Linux: it passes raw bytes in arguments, and reads process titles from /proc.
// test/beside/etcdctl compares single commands with etcdctl. This file has what needs a cluster, several processes or a fault.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, statSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { Line } from "../beside/etcdctl/generate.ts";
import { linkEtcdctl, runAsProcess, TRIMAST } from "../beside/etcdctl/programs.ts";
import { TestCa } from "../kit/certificates.ts";
import { Workshop } from "../kit/command-line.ts";
import { launchEtcd } from "../kit/etcd-member.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const shop = new Workshop();
const DIRECTORY = ["--data-dir", shop.path("cluster")];
const run = (args: readonly string[], more: Omit<Line, "args"> = {}) => runAsProcess([process.execPath, TRIMAST], { args, ...more });
const etcdctl = (...args: readonly string[]) => run(["etcdctl", ...DIRECTORY, ...args]);
const kv = (args: readonly string[], more?: Omit<Line, "args">) => run(["kv", ...args, ...DIRECTORY], more);

const children: ChildProcess[] = [];
function start(...args: readonly string[]) {
  const child = spawn(process.execPath, [TRIMAST, ...args]);
  children.push(child);
  const started = {
    child,
    stdout: "",
    exited: once(child, "close").then(([code]) => code),
    printed: (text: string | RegExp) => until(`${args.join(" ")} prints ${text}`, () => started.stdout.match(text) !== null),
  };
  child.stdout.on("data", (chunk: Buffer) => (started.stdout += chunk.toString("latin1")));
  return started;
}
const startEtcdctl = (...args: readonly string[]) => start("etcdctl", ...DIRECTORY, ...args);
const grant = async (ttl: number): Promise<string> => (await etcdctl("lease", "grant", String(ttl))).stdout.split(" ")[1] ?? "";

beforeAll(() => shop.done("up", ...DIRECTORY, "--roles", "store", "--ports", "auto", "--detach"), 120_000);
afterEach(() => Promise.all(children.splice(0).map((child) => stopProcess(child))));
afterAll(() => shop.close());

describe("trimast etcdctl", { timeout: 120_000 }, () => {
  test("finds all endpoints of the local cluster, moves its leader and saves a private snapshot", async () => {
    const readRoles = async () =>
      (await etcdctl("endpoint", "status")).stdout
        .trimEnd()
        .split("\n")
        .map((row) => row.split(", "));
    const follower = (await readRoles()).find((row) => row[8] === "false")?.[1] ?? "";
    expect((await etcdctl("move-leader", follower)).stdout).toMatch(new RegExp(`^Leadership transferred from \\w+ to ${follower}\n$`));
    expect((await readRoles()).find((row) => row[8] === "true")?.[1]).toBe(follower);
    expect((await etcdctl("endpoint", "health", "--cluster")).stdout.match(/is healthy/g)).toHaveLength(3);

    expect((await etcdctl("snapshot", "save", shop.path("saved.db"))).code).toBe(0);
    expect([statSync(shop.path("saved.db")).mode & 0o777, existsSync(shop.path("saved.db.part"))]).toEqual([0o600, false]);
    await shop.done("snapshot", "status", "saved.db");
  });

  test.each([
    [["--name", "misspelt", "del", "a"], 1, "misspelt"],
    [["--name=", "del", "a"], 128, "is empty"],
    [[...DIRECTORY, "--endpoints", "unix:none", "del", "a"], 128, "only one of them"],
    [["--endpoints=", "endpoint", "health"], 2, "no available endpoints"],
    [[...DIRECTORY, "lease", "revoek", "1"], 1, "unknown command"],
    [["snapshot", "restore", "file"], 1, "trimast snapshot restore"],
    [["make-mirror", "elsewhere"], 4, "not supported"],
    [["--endpoints", "unix:none", "--command-timeout=300ms", "user", "list"], 1, "context deadline exceeded"],
    [["--endpoints", "unix:none", "--command-timeout=300ms", "lease", "keep-alive", "1"], 2, "could not be renewed"],
  ])("refuses %j", async (args, code, message) => {
    expect(await run(["etcdctl", ...args])).toMatchObject({ code, stdout: "", stderr: expect.stringContaining(message) });
  });

  test("a lock and an election pass to the next candidate", async () => {
    const holder = startEtcdctl("lock", "job");
    await holder.printed("job/");
    const [waiter, quitter] = [startEtcdctl("lock", "job", "echo", "ran"), startEtcdctl("lock", "job")];
    await until("both wait", async () => (await etcdctl("get", "job/", "--prefix")).stdout.match(/job/g)?.length === 3);
    quitter.child.kill("SIGTERM");
    expect([await quitter.exited, waiter.stdout]).toEqual([1, ""]);
    holder.child.kill("SIGINT");
    expect([await holder.exited, await waiter.exited, waiter.stdout]).toEqual([0, 0, "ran\n"]);
    expect((await etcdctl("get", "job/", "--prefix")).stdout).toBe("");

    const observer = startEtcdctl("elect", "-l", "vote");
    const first = startEtcdctl("elect", "vote", "one");
    await observer.printed("one");
    startEtcdctl("elect", "vote", "two");
    first.child.kill("SIGINT");
    await observer.printed(/one\nvote\/\w+\ntwo\n$/);
  });

  test("the holder of a lock fails when its lease is revoked", async () => {
    const holder = startEtcdctl("lock", "--ttl", "3", "lost");
    await holder.printed("\n");
    await etcdctl("lease", "revoke", /lost\/(\w+)/.exec(holder.stdout)?.[1] ?? "");
    expect(await holder.exited).toBe(1);
  });

  test("an interactive watch prints events and progress, and ends with its input", async () => {
    const watch = startEtcdctl("watch", "-i");
    await etcdctl("put", "w 1", "x");
    watch.child.stdin.write('watch "w " --prefix --rev 1\n');
    await watch.printed("PUT\nw 1\nx\n");
    await until("a progress notification", () => watch.child.stdin.write("progress\n") && /progress notify: \d+\n/.test(watch.stdout));
    watch.child.stdin.end();
    expect(await watch.exited).toBe(3);
  });

  test("through a link, it waits for a server with TLS, and hides passwords from the process list", async () => {
    const ca = new TestCa();
    const [server, client] = [ca.issue("server"), ca.issue("client")];
    const [port, peerPort] = await freePorts(2);
    const [, link = ""] = linkEtcdctl(shop.directory);
    const tls = [`--endpoints=127.0.0.1:${port}`, `--cacert=${ca.caFile}`, `--cert=${client.certFile}`, `--key=${client.keyFile}`];
    const secrets = ["--user", "root:hunter1", "user", "add", "ann:hunter2"];
    const child = spawn(process.execPath, [link, ...tls, "--dial-timeout=60s", "--command-timeout=60s", ...secrets], { stdio: "ignore" });
    children.push(child);
    const exited = once(child, "exit");
    await until("the title has no password", () => /^(?!.*hunter).*ann:/s.test(readFileSync(`/proc/${child.pid}/cmdline`, "latin1")));
    const member = {
      name: "default",
      dataDir: shop.path("tls"),
      endpoint: `https://127.0.0.1:${port}`,
      peerUrl: `http://127.0.0.1:${peerPort}`,
    };
    const flags = [
      `--cert-file=${server.certFile}`,
      `--key-file=${server.keyFile}`,
      `--trusted-ca-file=${ca.caFile}`,
      "--client-cert-auth",
    ];
    children.push(launchEtcd([process.execPath, TRIMAST, "etcd"], member, flags));
    expect((await exited)[0]).toBe(0);
    const list = (...args: readonly string[]) => runAsProcess([process.execPath, link], { args: [...args, "user", "list"] });
    expect((await list(...tls)).stdout).toBe("ann\n");
    expect((await list(...tls.toSpliced(1, 1), "--command-timeout=500ms")).code).toBe(1);
    ca.remove();
  });
});

describe("trimast kv", { timeout: 120_000 }, () => {
  test("keys and values keep their bytes, also in a watch with previous values", async () => {
    const value = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte));
    await kv(["put", "caf\xe9"], { input: value });
    await kv(["put", "caf\xe8", "\xff"]);
    expect((await kv(["get", "caf", "--prefix"])).stdout).toBe(`caf\xe8\n\xff\ncaf\xe9\n${value}\n`);
    await kv(["put", "caf\xe8", "\xfe"]);
    await start("kv", "watch", "caf", "--prefix", "--rev", "1", "--prev-kv", ...DIRECTORY).printed("PUT\ncaf\xe8\n\xff\ncaf\xe8\n\xfe\n");
    const throughNpx = await kv(["del", "caf\xef\xbf\xbd"], { env: { npm_config_user_agent: "npm" } });
    expect(throughNpx).toMatchObject({ code: 2, stderr: expect.stringContaining("not valid UTF-8") });
  });

  test("put refuses empty and endless input, and waits for slow input beyond its timeout", async () => {
    expect((await kv(["put", "config"])).code).toBe(2);
    const endless = await runAsProcess(["sh", "-c", 'exec "$@" </dev/zero', "sh", process.execPath, TRIMAST], {
      args: ["kv", "put", "k", ...DIRECTORY],
    });
    expect(endless).toMatchObject({ code: 2, stderr: expect.stringContaining("larger than 64 MiB") });
    const slow = ["sh", "-c", '(sleep 4; echo late) | "$@"', "sh", process.execPath, TRIMAST];
    expect((await runAsProcess(slow, { args: ["kv", "put", "config", "--timeout", "3s", ...DIRECTORY] })).stdout).toBe("OK\n");
  });

  test("both keep-alive commands outlast a loss of the quorum that is longer than a request's timeout", async () => {
    const [first, second] = [await grant(24), await grant(24)];
    const keepers = [start("kv", "lease", "keep-alive", first, ...DIRECTORY), startEtcdctl("lease", "keep-alive", second)];
    for (const keeper of keepers) await keeper.printed("keepalived");
    await shop.done("pause", "m1", "m2", ...DIRECTORY);
    // The next renewal is due after 8 s, so it is 6 s late when this read gives up.
    expect((await kv(["get", "a", "--timeout", "14s"])).code).not.toBe(0);
    await shop.done("heal", ...DIRECTORY);
    for (const keeper of keepers) await keeper.printed(/keepalived.*\n.*keepalived/);
    expect(keepers.map(({ child }) => child.exitCode)).toEqual([null, null]);
  });
});

test("-o value leaves out keys and labels", async () => {
  const value = (...args: readonly string[]) => shop.done(...args, "-o", "value", ...DIRECTORY);
  const granted = await value("kv", "lease", "grant", "900");
  expect(granted).toMatch(/^[\da-f]+\n$/);
  const id = granted.trim();
  await value("kv", "put", "bare", "one");
  expect(await value("kv", "put", "bare", "two", "--prev-kv", "--lease", id)).toBe("OK\none\n");
  expect(await value("kv", "lease", "keep-alive", id, "--once")).toBe("900\n");
  expect(await value("kv", "lease", "ttl", id, "--keys")).toMatch(/^[89]\d\d\nbare\n$/);
  expect(await value("kv", "lease", "list")).toMatch(new RegExp(`^([\\da-f]+\\n)*${id}\\n([\\da-f]+\\n)*$`));
  expect(await value("kv", "del", "bare", "--prev-kv")).toBe("1\ntwo\n");
  expect(await value("kv", "lease", "revoke", id)).toBe(granted);
  expect(await shop.run(["snapshot", "save", "bare.db", "-o", "value", ...DIRECTORY])).toMatchObject({
    stdout: "bare.db\n",
    stderr: expect.stringContaining("saved bare.db"),
  });
});
