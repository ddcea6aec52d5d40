// A command acts on the cluster that was named, or refuses, also when other stores have taken the ports of its masters.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { connect } from "../kit/etcd.ts";
import { clusterFlag, launchEtcd } from "../kit/etcd-member.ts";
import { missingProgram, missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const UP = ["up", "--detach", "--no-context", "--roles", "store"];
/** Accepts the masters' streams, as a member would, and prints what arrives on them. */
const IMPOSTOR = `require("node:http2").createServer().on("sessionError", () => {}).on("stream", (stream) => {
  stream.on("error", () => {}).on("data", () => console.log("frame")).on("close", () => console.log("closed"));
  stream.respond({ ":status": 200, "content-type": "application/grpc" });
}).listen(process.argv[1], "127.0.0.1")`;
const at = new Workshop();
afterAll(() => at.close());

const onBlue = (...args: string[]) => at.run([...args, "--data-dir", "blue"]);
const clientUrlOf = (name: string) => at.clusterFile("blue").spec.masters.find((m) => m.name === name)?.clientUrls[0] ?? "";

async function keysAt(url: string) {
  const { api, close } = await connect([url]);
  const { kvs } = await api.range({}, rangeRequest({ key: utf8("\0"), rangeEnd: utf8("\0") })).finally(close);
  return kvs.map(({ key, value }) => `${Buffer.from(key)}=${Buffer.from(value)}`);
}
async function putAt(url: string, value: string) {
  const { api, close } = await connect([url]);
  await api.put({}, putRequest({ key: utf8("owner"), value: utf8(value) })).finally(close);
}

async function startEtcdAt(endpoint: string, folder: string) {
  const member = { name: "e1", dataDir: at.path(folder), endpoint, peerUrl: `http://127.0.0.1:${(await freePorts(1))[0]}` };
  const child = launchEtcd(["etcd"], member, clusterFlag([member]));
  return () => stopProcess(child);
}
async function startClusterAt(endpoint: string, folder: string) {
  const masters = [{ name: "m1", client: new URL(endpoint).host, peer: `127.0.0.1:${(await freePorts(1))[0]}` }];
  at.write("green.json", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { masters } }));
  await at.done(...UP, "--config", "green.json", "--data-dir", folder);
  return async () => void (await at.done("down", "--data-dir", folder));
}

describe.skipIf(lacks(missingProgram("etcd")))("with another store at the address of a master that is down", () => {
  beforeAll(async () => {
    await at.done(...UP, "--ports", "auto", "--data-dir", "blue");
    await at.done("kv", "put", "owner", "blue", "--data-dir", "blue");
  });

  test.each([
    ["a second cluster", startClusterAt, "green"],
    ["etcd", startEtcdAt, "etcd"],
  ])("no command reaches %s", async (_, startAt, folder) => {
    const url = clientUrlOf("m1");
    const watch = spawn(process.execPath, [resolve("dist/trimast.js"), "kv", "watch", "owner", "--data-dir", at.path("blue")]);
    let events = "";
    watch.stdout.on("data", (chunk) => (events += chunk));
    onTestFinished(async () => void (watch.kill("SIGKILL") && (await once(watch, "exit"))));
    const watchSees = (value: string) =>
      until(`the watch shows ${value}`, async () => (await onBlue("kv", "put", "owner", value)).code === 0 && events.includes(value));
    await watchSees("before");

    await at.done("kill", "m1", "--data-dir", "blue");
    const stop = await startAt(url, folder);
    onTestFinished(async () => {
      await stop();
      await at.done("start", "--all", "--data-dir", "blue");
    });
    await putAt(url, "stranger");
    await watchSees("blue");
    expect((await onBlue("kv", "get", "owner", "-o", "value")).stdout).toBe("blue\n");
    expect((await onBlue("kv", "put", "second", "key")).code).toBe(0);
    expect((await onBlue("kv", "del", "second")).stdout).toBe("1\n");
    expect((await onBlue("snapshot", "save", `${folder}.db`)).code).toBe(0);
    expect(at.read(`${folder}.db`)).not.toContain("stranger");

    // A backup of the other store must not get this cluster's private keys.
    await onBlue("snapshot", "save", `${folder}-explicit.db`, "--endpoints", url);
    expect(existsSync(at.path(`${folder}-explicit.db.cluster`))).toBe(false);

    // The watch now has no other master to go to, and keeps dialling the taken port.
    await at.done("kill", "m2", "--data-dir", "blue");
    await at.done("kill", "m3", "--data-dir", "blue");
    for (const args of [
      ["kv", "put", "owner", "late"],
      ["kv", "del", "", "--prefix"],
      ["kv", "get", "owner"],
      ["etcdctl", "del", "", "--prefix", "--command-timeout=1s"],
      ["kv", "lease", "grant", "60"],
      ["snapshot", "save", "late.db"],
      ["finish-upgrade", "--yes"],
      ["resize", "1"],
      ["status"],
    ]) {
      const { code, stdout } = await onBlue(...args);
      expect({ args, isRefused: code !== 0 }).toEqual({ args, isRefused: true });
      expect(stdout).not.toContain("stranger");
    }
    await putAt(url, "stranger again");
    expect(await keysAt(url), violation("a command changed another store")).toEqual(["owner=stranger again"]);
    expect(events).not.toContain("stranger");
  });

  test.skipIf(lacks(missingRoot(), missingProgram("setpriv")))("the masters send no handshake to another user at a peer port", async () => {
    await at.done("kill", "m1", "--data-dir", "blue");
    const { port } = new URL(at.clusterFile("blue").spec.masters[0]?.peerUrls[0] ?? "");
    const asNobody = ["--reuid=65534", "--regid=65534", "--clear-groups"];
    // Node.js may be installed where that user cannot reach it, so the program is opened here.
    const node = openSync(process.execPath, "r");
    const impostor = spawn("setpriv", [...asNobody, "/proc/self/fd/3", "-e", IMPOSTOR, port], {
      cwd: "/",
      env: {},
      stdio: ["ignore", "pipe", "inherit", node],
    });
    closeSync(node);
    let seen = "";
    impostor.stdout?.on("data", (chunk) => (seen += chunk));
    onTestFinished(async () => {
      await stopProcess(impostor);
      await at.done("start", "--all", "--data-dir", "blue");
    });
    await until("the masters have dialled it several times", () => seen.split("\n").length > 4);
    expect(seen, violation("another user could pose as a member")).not.toContain("frame");
  });

  test("a cluster on the command line overrules TRIMAST_ENDPOINTS", async () => {
    const env = { TRIMAST_ENDPOINTS: `http://127.0.0.1:${(await freePorts(1))[0]}` };
    expect(await at.run(["kv", "get", "owner", "-o", "value", "--data-dir", "blue"], { env })).toMatchObject({ stdout: "blue\n" });
  });
});

test.each([
  [["--name", "scratch"], {}, "no cluster is named scratch"],
  [["--data-dir", "typo"], {}, "no cluster in"],
  [[], { TRIMAST_NAME: "scratch" }, "no cluster is named scratch"],
  [[], { TRIMAST_DATA_DIR: "typo" }, "no cluster in"],
  [["--name", "scratch"], { TRIMAST_ENDPOINTS: "127.0.0.1:1" }, "no cluster is named scratch"],
])("a cluster that does not exist is an error: %j %j", async (flags, env, message) => {
  for (const command of [
    ["kv", "del", "jobs/", "--prefix"],
    ["etcdctl", "del", "jobs/", "--prefix"],
    ["snapshot", "save", "typo.db"],
  ]) {
    const { code, stderr } = await at.run([...command, ...flags], { env });
    expect(stderr).toContain(message);
    expect(code).not.toBe(0);
  }
});
