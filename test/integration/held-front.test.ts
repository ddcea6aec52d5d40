// Three masters in network namespaces manage the front's virtual IP. It must move to another master however its holder fails.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { has } from "../kit/etcd.ts";
import { folderFor } from "../kit/folder.ts";
import { Lan, missingForMachines } from "../kit/machines.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const FRONT = "10.77.0.100";
const MASTERS = ["m1", "m2", "m3"] as const;
const addressOf = (name: string): string => `10.77.0.${name.slice(1)}`;
const configOf = (front: string, masters: readonly string[], hostOf = addressOf): string => `apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  front: "${front}:6443"
  holdFront: true
  tls: { cluster: true }
  masters:
${masters.map((m) => `    - { name: ${m}, client: "${hostOf(m)}:2379", peer: "${hostOf(m)}:2380", apiserver: "${hostOf(m)}:6443" }`).join("\n")}
`;

/** Opens one connection after the other. It prints a line after the first, and the number of refusals at the end. */
const CONNECT_UNTIL_INPUT_ENDS = `
  let [count, refused] = [0, 0];
  process.stdin.resume().on("end", () => (console.log(refused + " refused"), process.exit()));
  const next = () => {
    const socket = require("node:net").connect(6443, process.argv[1], () => (count++ === 0 && console.log("connected"), socket.destroy()));
    socket.on("error", ({ code }) => (refused += code === "ECONNREFUSED")).on("close", () => setTimeout(next, 5));
  };
  next();`;

describe.skipIf(lacks(missingForMachines() ?? missingUnless(has("perl", ["-v"]), "perl")))("masters that hold the front", () => {
  const cwd = folderFor("trimast-front-");
  let lan: Lan;
  const on = (name: string, ...command: readonly string[]): string => {
    const [program = "", ...args] = lan.inside(name, command);
    return execFileSync(program, args, { encoding: "utf8" });
  };
  const holders = (): readonly string[] => MASTERS.filter((name) => on(name, "ip", "address").includes(` ${FRONT}/`));
  const macOf = (name: string): string => JSON.parse(on(name, "ip", "-j", "link", "show", "eth0"))[0].address;
  const pidOf = (name: string): number => JSON.parse(readFileSync(join(cwd, name, "cluster.json"), "utf8")).masters[0].pid;
  const start = (name: string): void =>
    lan.start(name, name, ["master", "--config", "c.yaml", "--name", name, "--data-dir", name], { cwd });
  const status = (name: string) => lan.trimast(name, ["status", "--data-dir", name], { cwd });
  const kubectl = (...args: readonly string[]) =>
    lan.run("desk", ["kubectl", "--kubeconfig", "certs/kubeconfig", "--request-timeout=5s", ...args], { cwd });
  const isServed = () => until("the front answers", async () => (await kubectl("get", "--raw", "/readyz")) === "ok");
  const findHolder = async (): Promise<string> => {
    await until("all are up", async () => (await status("m1")).includes("can lose 1 more"));
    return until("one holds it", () => holders()[0]);
  };

  /** The client sends nothing meanwhile, so only a gratuitous ARP can update its neighbour cache. */
  async function expectMoveFrom(lost: string): Promise<void> {
    const next = await until("another master holds it", () => holders().find((name) => name !== lost));
    expect(holders(), violation("two masters hold the front's address")).not.toContain(lost);
    await until("the neighbour's cache follows", () => on("desk", "ip", "neighbour", "show", FRONT).includes(macOf(holders()[0] ?? next)));
    await isServed();
  }

  beforeAll(async () => {
    lan = new Lan(cwd);
    for (const name of MASTERS) lan.add(name, addressOf(name));
    lan.add("desk", "10.77.0.50");
    // Delay the client's own ARP probes, which would find the new holder within seconds even without an announcement.
    on("desk", "sh", "-c", "echo 3600 > /proc/sys/net/ipv4/neigh/eth0/delay_first_probe_time");
    writeFileSync(join(cwd, "c.yaml"), configOf(FRONT, MASTERS));
    await lan.trimast("desk", ["certs", "--config", "c.yaml", "--out", "certs"], { cwd });
    on("m3", "ip", "address", "add", `${FRONT}/32`, "dev", "eth0");
    for (const name of MASTERS) {
      cpSync(join(cwd, "certs", name), join(cwd, name), { recursive: true });
      start(name);
    }
    await until("the leftover is gone", () => !/10\.77\.0\.100.*forever/.test(on("m3", "ip", "-o", "address")));
    await isServed();
  }, 120_000);
  afterAll(() => lan.close());

  test("one master has it, status names that one, and its other traffic keeps its own address", async () => {
    const holder = await findHolder();
    expect(holders()).toEqual([holder]);
    await until("status names it", async () => (await status("m2")).includes(`front ${FRONT} is at ${holders()[0]}`));
    expect(on(holder, "ip", "route", "get", "10.77.0.50")).toContain(`src ${addressOf(holder)} `);
  });

  test("it moves when the holder's cable is pulled", async () => {
    const lost = await findHolder();
    lan.setLink(lost, "down");
    await expectMoveFrom(lost).finally(() => lan.setLink(lost, "up"));
  });

  test("it leaves a holder that is frozen with its child processes", async () => {
    const lost = await findHolder();
    const pid = pidOf(lost);
    const pids = [
      pid,
      ...execFileSync("pgrep", ["-P", `${pid}`], { encoding: "utf8" })
        .trim()
        .split("\n")
        .map(Number),
    ];
    for (const one of pids) process.kill(one, "SIGSTOP");
    await expectMoveFrom(lost).finally(() => pids.map((one) => process.kill(one, "SIGCONT")));
  });

  test.each(["SIGKILL", "SIGTERM"] as const)("it moves after %s", async (signal) => {
    const lost = await findHolder();
    await lan.kill(lost, signal);
    if (signal === "SIGTERM") expect(lan.log(lost)).toContain("front address removed");
    await expectMoveFrom(lost).finally(() => start(lost));
  });

  test("no connection is refused while the holder stops", async () => {
    const lost = await findHolder();
    await isServed();
    const [program = "", ...args] = lan.inside("desk", [process.execPath, "-e", CONNECT_UNTIL_INPUT_ENDS, FRONT]);
    const client = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void client.kill());
    await once(client.stdout, "data");
    await lan.kill(lost, "SIGTERM");
    await expectMoveFrom(lost).finally(() => start(lost));
    client.stdin.end();
    expect(String((await once(client.stdout, "data"))[0])).toBe("0 refused\n");
  });

  test("a removed holder ends an idle watch without an error before it gives up the address", async () => {
    const lost = await findHolder();
    await isServed();
    const command = ["kubectl", "--kubeconfig", "certs/kubeconfig", "get", "--raw", "/api/v1/namespaces?watch=true"];
    const [program = "", ...args] = lan.inside("desk", command);
    const watch = spawn(program, args, { cwd, stdio: ["ignore", "pipe", "inherit"] });
    onTestFinished(() => void watch.kill());
    await once(watch.stdout, "data");
    const other = lost === "m1" ? "m2" : "m1";
    await lan.trimast(other, ["remove", lost, "--data-dir", other], { cwd });
    await until("the watch has ended", () => watch.exitCode !== null);
    expect(watch.exitCode).toBe(0);
    await expectMoveFrom(lost);
  });

  test("an IPv6 front is announced too, is no source address, and stays while the store is full", async () => {
    const [front, at] = ["fd77::100", ["--data-dir", "six"]];
    lan.add("six", "10.77.0.6");
    on("six", "ip", "address", "add", "fd77::6/64", "dev", "eth0", "nodad");
    on("desk", "ip", "address", "add", "fd77::50/64", "dev", "eth0", "nodad");
    on("desk", "ip", "neighbour", "add", front, "lladdr", "02:00:00:00:00:01", "dev", "eth0", "nud", "stale");
    for (const name of MASTERS) await lan.kill(name);
    const run = ["master", "--config", "six.yaml", "--name", "m6", ...at];
    writeFileSync(
      join(cwd, "six.yaml"),
      configOf("[fd78::100]", ["m6"], () => "[fd77::6]"),
    );
    await expect(lan.trimast("six", run, { cwd })).rejects.toThrow(/TE0130 the virtual IP fd78::100 is not in any subnet of this machine/);

    writeFileSync(join(cwd, "six.yaml"), `${configOf(`[${front}]`, ["m6"], () => "[fd77::6]")}  store: { quota: 1Mi }\n`);
    lan.start("six", "six", run, { cwd });
    await until("the neighbour's cache follows", () => on("desk", "ip", "neighbour", "show", front).includes(macOf("six")));
    expect(on("six", "ip", "route", "get", "fd77::101")).toContain("src fd77::6 ");
    await until("the store is full", () =>
      lan.trimast("six", ["kv", "put", "big", "x".repeat(120_000), ...at], { cwd }).then(
        () => false,
        ({ message }: Error) => message.includes("space exceeded"),
      ),
    );
    await until("the leader holds it again", () => /front address removed[\s\S]*front address added/.test(lan.log("six")));
    expect(await lan.run("desk", ["kubectl", "--kubeconfig", "six/kubeconfig", "get", "namespaces"], { cwd })).toContain("kube-system");
  }, 120_000);
});
