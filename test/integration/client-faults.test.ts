import { execFile, spawn } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { ClientsView } from "../../src/faults/conduct/index.ts";
import { FAULT_KINDS, type FaultView, getFaultDefinition } from "../../src/faults/table/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";
import { Workshop } from "../kit/command-line.ts";
import { doneInProcess, runInProcess } from "../kit/in-process.ts";
import { missingProgram, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

/** `trimast fault` and `trimast clients` on real masters, with real clients. */

const KUBECTL = clientProgram("kubectl", NEWEST_CLIENT) ?? "";
const at = new Workshop();
const D = ["--data-dir", "d"] as const;
const trimast = (line: string): Promise<string> => at.done(...line.split(" "), ...D);
const ask = (line: string): Promise<string> => doneInProcess(...line.split(" "), "--data-dir", at.path("d"));
const env = { PATH: process.env["PATH"], HOME: at.directory, KUBECONFIG: at.path("d", "kubeconfig") };
const AS_APP = "--as app --as-group system:masters";
const kubectl = async (line: string): Promise<string> => (await promisify(execFile)(KUBECTL, line.split(" "), { env })).stdout;
const storeUrl = (): string => at.clusterFile("d").spec.masters[0]?.clientUrls[0] ?? "";
const etcdctl = (line: string) => promisify(execFile)("etcdctl", ["--endpoints", storeUrl(), ...line.split(" ")], { env });
const faults = async () => (JSON.parse(await ask("status -o json")) as { clientFaults: FaultView[] }).clientFaults;
const watchesOf = async (user: string) =>
  (JSON.parse(await ask("clients -o json")) as ClientsView).clients.find((one) => one.user === user)?.watches ?? [];

function background(program: string, args: readonly string[]) {
  const child = spawn(program, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  const seen = { text: "", child };
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => (seen.text += chunk.toString()));
  onTestFinished(() => void child.kill("SIGKILL"));
  return seen;
}

describe.skipIf(lacks(missingUnless(KUBECTL, "kubectl"), missingProgram("etcdctl")))("faults for clients", () => {
  beforeAll(() => trimast("up --detach --masters 3 --nodes 1 --ports auto --no-context"));
  afterEach(() => ask("heal"));
  afterAll(() => at.close());

  test("a fault hits a watch that was open before, and status and clients show it until heal", async () => {
    const watch = background(KUBECTL, `get secrets --watch -o name ${AS_APP}`.split(" "));
    await until("it watches", async () => (await watchesOf("app")).length === 1);
    expect(await trimast("fault --user app watch-late secret 1h")).toContain("has already affected open watches");
    await kubectl("create secret generic late");
    await until("the event is held", async () => (await watchesOf("app"))[0]?.heldEvents === 1);
    for (const verb of ["status", "clients"]) expect(await trimast(verb)).toContain("fault for app: watch-late secrets 3600 s (1 hit)");
    expect([await faults(), watch.text]).toMatchObject([[{ kind: "watch-late", user: "app", target: "secrets", hits: 1 }], ""]);
    await trimast("heal");
    await until("the event", () => watch.text === "secret/late\n");
    expect(await faults()).toEqual([]);
  });

  test("--for ends a fault; the administrator is told that the nodes meet it too", async () => {
    expect(await trimast("fault --user kubernetes-admin write-error secrets --for 1s")).toContain("the hollow nodes");
    await until("it is over", async () => (await faults()).length === 0);
    await kubectl("create secret generic after");
  });

  test("clients of the store meet faults, and the API does not", async () => {
    const watch = background("etcdctl", ["--endpoints", storeUrl(), "watch", "--prefix", "k/"]);
    await until("it watches", async () => (await watchesOf("system:anonymous")).length === 1);
    await trimast("fault --user system:anonymous --store write-timeout");
    await expect(etcdctl("put k/a 1")).rejects.toThrow("request timed out");
    await kubectl("create configmap untouched");
    await until("the write was stored", () => watch.text.includes("k/a"));
    await trimast("fault --user system:anonymous --store watch-expire k/");
    await until("the compaction", () => watch.text.includes("compacted"));
  });

  test("after a compaction, kv watch fails, and with --resync it prints the keys and goes on", async () => {
    await etcdctl("put r/a 1");
    await trimast("fault --user system:anonymous --store watch-expire r/");
    await expect(trimast("kv watch r/ --prefix --rev 1")).rejects.toThrow("--resync");
    const watch = background(process.execPath, [
      PROGRAM,
      "kv",
      "watch",
      "r/",
      "--prefix",
      "--rev",
      "1",
      "--resync",
      "--endpoints",
      storeUrl(),
    ]);
    await until("the reset", () => watch.text.includes("RESET"));
    await etcdctl("put r/b 2");
    await until("the next event", () => watch.text.endsWith("2\n"));
    expect(watch.text).toBe("RESET\nPUT\nr/a\n1\nPUT\nr/b\n2\n");
  });

  test("the masters count --skip, --times and hits together", async () => {
    const { masters } = at.clusterFile("d").spec;
    const create = (i: number) => kubectl(`create configmap counted-${i} --server ${masters[i % 3]?.apiUrl} ${AS_APP}`);
    await ask("fault --user app write-timeout configmaps --skip 1 --times 2");
    await create(0);
    await expect(create(1)).rejects.toThrow("write-timeout");
    await until("the hit is shown", async () => (await faults())[0]?.hits === 1);
    await expect(create(2)).rejects.toThrow("write-timeout");
    await create(3);
    await until("it is over on all", async () => (await faults()).length === 0);

    await ask("fault --user system:anonymous --store write-error --times 5");
    const put = (i: number) => fetch(`${masters[i % 3]?.clientUrls[0]}/v3/kv/put`, { method: "POST", body: '{"key":"YQ=="}' });
    const answers = await Promise.all(Array.from({ length: 30 }, (_, i) => put(i)));
    expect(answers.filter(({ ok }) => !ok)).toHaveLength(5);
    expect(readdirSync(at.path("d")).filter((name) => name.endsWith(".tally"))).toEqual([]);
  });

  test.each([
    ["kill-before", "is not stored", ""],
    ["kill", "is stored", "configmap/killed\n"],
  ])("%s ends the client before the answer to a write that %s", async (kind, fate, stored) => {
    const client = background("sh", [
      "-c",
      `while [ ! -e "$HOME/${kind}" ]; do sleep 0.05; done; exec "$0" create configmap killed ${AS_APP}`,
      KUBECTL,
    ]);
    const killing = trimast(`fault --user app ${kind} configmaps --pid ${client.child.pid}`);
    await until("it is set", async () => (await faults()).length === 1);
    at.write(kind, "");
    expect(await killing).toContain(`its write ${fate}, and was never answered`);
    await until("it is dead", () => client.child.signalCode === "SIGKILL");
    expect([client.text, await kubectl("get configmap killed -o name --ignore-not-found"), await faults()]).toEqual(["", stored, []]);
  });

  test("mistakes are refused, and nothing is set", async () => {
    for (const [line, text] of [
      ["--user app watch-end secretz", "Did you mean secrets?"],
      ["--user app watch-lat 1s", "Did you mean watch-late?"],
      ["watch-end", "--user is required"],
      ["--user app --for 1s", "requires a fault as an argument"],
      ["--user app watch-late", "needs a delay"],
      ["--user app watch-expire --times 2", "has no count"],
      ["--user app stale-list --revision 999999", "only at revision"],
      ["--user app write-error --pid 2", "--pid is for the fault kill"],
      ["--user app server-away", "trimast kill NAME for each master"],
      ...FAULT_KINDS.filter((kind) => getFaultDefinition(kind).injectionPoint === "connection").map(
        (kind) => [`--user app ${kind}`, "all clients"] as const,
      ),
      ["--user app kill", "kill needs --pid"],
    ] as const) {
      const { code, stderr } = await runInProcess(["fault", ...line.split(" "), "--data-dir", at.path("d")]);
      expect([code, stderr], line).toEqual([2, expect.stringContaining(text)]);
    }
    expect(await faults()).toEqual([]);
    const listed = await trimast("fault");
    expect(FAULT_KINDS.filter((kind) => !listed.includes(kind))).toEqual([]);
  });

  test("only the owner's control socket takes a fault", async () => {
    const body = JSON.stringify({ kind: "set", id: "x", fault: { kind: "write-error", side: "store", user: "app" } });
    at.write("fault.json", body);
    await expect(kubectl(`create --raw /clients -f ${at.path("fault.json")}`)).rejects.toThrow("NotFound");
    expect((await fetch(`${storeUrl()}/clients`, { method: "POST", body })).status).toBe(404);
    expect([statSync(at.path("d", "run")).mode & 0o077, await faults()]).toEqual([0, []]);
  });

  test("kill-leader kills the leader at a stored write", async () => {
    const killing = trimast("fault --user app kill-leader configmaps");
    await until("it is set", async () => (await faults()).length === 1);
    background(KUBECTL, `create configmap failover ${AS_APP}`.split(" "));
    expect(await killing).toMatch(/m\d.* killed/);
    await until("the write has survived", () => kubectl("get configmap failover"));
    expect(await trimast("fault --user app watch-end")).toMatch(/not set on m\d/);
  });
});
