import { generateKeyPairSync } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { open } from "../../../src/library/entries/kv.ts";
import { Workshop } from "../../kit/command-line.ts";
import { Fleet } from "../../kit/fleet.ts";
import { MachineFolders } from "../../kit/machine-folders.ts";
import { missingForMachines } from "../../kit/machines.ts";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { prove } from "./table.ts";

const LOST = violation("following the advice has lost a key");
type Run = (args: readonly string[]) => Promise<string>;

let at: Workshop;
let lan: MachineFolders;
beforeEach(async () => {
  at = new Workshop();
  lan = await MachineFolders.create(at);
});
afterEach(async () => {
  await lan.close();
  if (existsSync(at.path(".trimast"))) await at.run(["down"]);
  await at.close();
});

const run: Run = async (args) => {
  const { stdout, stderr } = await at.run(args);
  return stdout + stderr;
};

/** The commands in a message's advice, without those that have a placeholder. */
function commandsIn(text: string): readonly (readonly string[])[] {
  const advice = [...text.matchAll(/\b(?:fix|next|heal|start): (.*)/gi)].map(([, line = ""]) => line);
  expect(advice, text).not.toEqual([]);
  const clauses = advice.flatMap((line) => line.split(/[,;:.] | {2,}| or /)).map((clause) => clause.trim().replace(/^then /, ""));
  const commands = new Set(clauses.filter((clause) => clause.startsWith("trimast ") && !/ [A-Z]{3,}\b/.test(clause)));
  return [...commands].map((command) => command.split(" ").slice(1));
}

/** Runs each advised command as printed, and returns their verbs. Only `up` is changed: it gets `--detach`, so that it exits. */
async function follow(text: string, type: Run = run, directory = at.directory): Promise<readonly string[]> {
  const commands = commandsIn(text);
  for (const args of commands) {
    expect(await type(args[0] === "up" ? [...args, "--detach"] : args), text).not.toMatch(/TE(0001|0002|0110|1001)/);
    expect(existsSync(join(directory, ".trimast")), `a second cluster after ${text}`).toBe(false);
  }
  return commands.map(([verb = ""]) => verb);
}

async function whileTaken<T>(address: string, work: () => Promise<T>): Promise<T> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((done) => server.listen(Number(address.split(":")[1]), "127.0.0.1", done));
  return work().finally(() => server.close());
}

async function ofUp(): Promise<void> {
  const D = ["--data-dir", "d"];
  lan.configure("c.yaml", 1, 2, 3);
  await at.done("up", "--detach", "--config", "c.yaml", "--roles", "store", ...D);
  await lan.put(1, "a");
  expect(await follow(await run(["down", ...D]))).toEqual(["up"]);
  await at.done("kill", "m2", ...D);
  expect(await follow(await run(["kill", "m2", ...D]))).toEqual(["start"]);
  await at.done("kill", "m3", ...D);
  rmSync(at.path("d/m3"), { recursive: true });
  await lan.put(2, "b");
  expect(await follow(await run(["status", ...D]))).toContain("rejoin");
  expect(await lan.keys(3), LOST).toEqual(["a", "b"]);
}

/** The advice must not be `up` or `start --all`, which would bootstrap the other machines' masters in this machine's directory. */
async function ofMaster(): Promise<void> {
  const D = ["--data-dir", "h3"];
  lan.configure("c.yaml", 1, 2, 3);
  for (const n of [1, 2, 3]) lan.start(n, "c.yaml");
  await lan.put(3, "a");
  await lan.allStarted(1);
  const stopped = await run(["down", ...D]);
  await lan.service(3).ended;
  const taken = await whileTaken(lan.client(3), () => lan.refusal(lan.start(3, "c.yaml")));
  const others = await Promise.all([["status"], ["heal"], ["kubectl"]].map((args) => run([...args, ...D])));
  for (const text of [stopped, taken, ...others]) await follow(text);
  expect(existsSync(at.path("h3/m1"))).toBe(false);
  rmSync(at.path("h3"), { recursive: true });
  expect(await follow(await lan.refusal(lan.start(3, "c.yaml")))).toEqual(["rejoin"]);
  lan.start(3, "c.yaml");
  expect(await lan.keys(3), LOST).toEqual(["a"]);
}

/** Links the machine's data directory to /var/lib/trimast. It must run in a private mount namespace. */
const AT_USUAL_PLACE = `mount -t tmpfs none /var/lib && ln -s "$TRIMAST_DATA_DIR" /var/lib/trimast && exec env -u TRIMAST_DATA_DIR -u KUBECONFIG "$@"`;

async function ofInit(): Promise<void> {
  const fleet = new Fleet({ a: "10.78.0.1" });
  const type: Run = async (args) =>
    (await fleet.exec("a", ["unshare", "--mount", "sh", "-c", AT_USUAL_PLACE, "sh", ...fleet.command(...args)])).text;
  onTestFinished(async () => {
    if (existsSync(join(fleet.directory, ".trimast"))) await type(["down"]);
    await fleet.close();
  });
  await fleet.init("a");
  await until("a takes a write", () => fleet.trimast("a", "kv", "put", "a", "1"));
  await fleet.stop("a");
  expect(await type(["up", "--detach"])).toContain("TE1001 /var/lib/trimast belongs to the service");
  expect(await type(["import", "etcd"])).toContain("TE1001 /var/lib/trimast belongs to the service");
  expect(await type(["snapshot", "restore", "b.db", "--data-dir", "/var/lib/trimast"])).toContain("fix:  trimast recover --from");
  expect(await type(["start", "--all", "--data-dir", "other"])).toContain("fix:  trimast up --data-dir other");
  const texts = await Promise.all([["status"], ["heal"], ["kill", "a"], ["dashboard"]].map(type));
  writeFileSync(join(fleet.dataDir("a"), "cluster.json"), "{");
  for (const text of [...texts, await type(["status"]), await type(["verify"])]) await follow(text, type, fleet.directory);
  expect(texts[0]).toContain("systemctl start trimast");
  fleet.powerOn("a");
  expect(await until("a is read", () => fleet.trimast("a", "kv", "get", "a", "-o", "value")), LOST).toBe("1\n");
  await fleet.stop("a");

  // Make the directory look like a worker's, without running a node.
  const file = join(fleet.dataDir("a"), "machine.json");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), role: "worker" }));
  for (const name of ["kubeconfig", "cluster.json"]) rmSync(join(fleet.dataDir("a"), name));
  for (const args of [["kubectl"], ["status"]]) expect(await type(args)).toContain("fix:  repeat the command on a master");
}

async function ofEtcd(): Promise<void> {
  const [client, peer] = [`http://${lan.client(1)}`, `http://${lan.peer(1)}`];
  const urls = ["--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer];
  const args = ["etcd", "--data-dir", "e", ...urls];
  lan.run(1, args);
  await lan.put(1, "a");
  const locked = await run(args);
  await lan.stop(1);
  const taken = await whileTaken(lan.client(1), () => run(args));
  for (const text of [locked, taken, await run(["status", "--data-dir", "e"])]) expect(await follow(text)).toEqual([]);
  lan.run(1, args);
  expect(await lan.keys(1), LOST).toEqual(["a"]);
}

/** Starts an API server on a port that is in use, against a running store, and follows the error's advice. */
async function ofApiServer(argsFor: (store: string, port: string) => readonly string[]): Promise<void> {
  lan.configure("c.yaml", 1);
  lan.start(1, "c.yaml");
  await lan.put(1, "a");
  const port = lan.client(2).split(":")[1] ?? "";
  const text = await whileTaken(lan.client(2), () => run(argsFor(`http://${lan.client(1)}`, port)));
  expect(text).toContain(port);
  await follow(text);
  expect(await lan.keys(1), LOST).toContain("a");
}

function kubeApiserverArgs(store: string, port: string): readonly string[] {
  at.write("sa.key", String(generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem" })));
  const tokens = [
    "--service-account-key-file=sa.key",
    "--service-account-signing-key-file=sa.key",
    "--service-account-issuer=https://localhost",
  ];
  return ["kube-apiserver", `--etcd-servers=${store}`, "--bind-address=127.0.0.1", `--secure-port=${port}`, "--cert-dir=k", ...tokens];
}

async function ofKv(): Promise<void> {
  const peers = Object.fromEntries([1, 2, 3].map((n) => [`m${n}`, lan.peer(n)]));
  const openMember = async (name: string) => {
    const kv = await open({ dataDir: at.path(name), name, peers });
    onTestFinished(() => kv.close());
    return kv;
  };
  const [first, second, third] = await Promise.all([openMember("m1"), openMember("m2"), openMember("m3")]);
  await third.put("a", "1");
  await third.close();
  for (const name of ["wal", "promise.1", "promise.2"]) rmSync(at.path("m3", name), { recursive: true });
  const advice = await openMember("m3").then(() => "it opens", String);
  await Promise.all([first.close(), second.close()]);
  expect(advice).toContain("api.memberAdd");
  expect(advice).not.toMatch(/trimast [a-z]|etcdctl|--force/);
}

prove("each fix, run as printed, does no harm", {
  up: () => test("a stopped cluster, a dead master and a lost disk", ofUp),
  master: () => test("a stopped master, a taken port and a new machine", ofMaster),
  init: () => test.skipIf(lacks(missingForMachines()))("a stopped service, a damaged file and a worker; up founds nothing", ofInit),
  etcd: () => test("a locked directory, a taken port and a command of another kind", ofEtcd),
  "kube-apiserver": () => test("a taken port", () => ofApiServer(kubeApiserverArgs)),
  apiserver: () =>
    test("a taken port", () =>
      ofApiServer((store, port) => ["apiserver", "--data-dir", "api", "--etcd-endpoints", store, "--listen", `127.0.0.1:${port}`])),
  kv: () => test("a lost log: the advice names calls, not commands", ofKv),
});
