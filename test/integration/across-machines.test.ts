// Three masters on three machines (network namespaces), as docs/operations/masters-by-hand.md has it: one is cut off, one is replaced for good.
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { MachineApi } from "../kit/machine-api.ts";
import { canMakeMachines, Lan, missingForMachines } from "../kit/machines.ts";
import { blockOf } from "../kit/manual.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

const SHARED = "10.77.0.100";
const addressOf = (name: string): string => `10.77.0.${name.slice(1)}`;
const CLIENT = "certs/etcd";
const HANDOVER = "handing over the leadership";

const PAGE = "operations/masters-by-hand.md";

/** Returns the page's cluster file for this network. `third` is the name of the third master, which a test replaces. */
const configOf = (third: string): string =>
  blockOf(PAGE, "yaml")
    .replaceAll("10.0.0.3:", `${addressOf(third)}:`)
    .replaceAll("10.0.0.", "10.77.0.")
    .replace("m3", third);
/** Returns the arguments of the page's first `trimast` command in a block of that language, with the test's cluster file. */
const argumentsOf = (language: string, config: string): readonly string[] =>
  (/trimast ((?:certs|master) --.*)/.exec(blockOf(PAGE, language))?.[1] ?? "").replace(/\S*cluster\.yaml/, config).split(" ");

/** Said here, because a skipped test is easily overlooked. */
const possible = canMakeMachines();
if (!possible) console.warn("skipped: masters on several machines need root on Linux, and `ip`");

describe.skipIf(lacks(missingForMachines(), missingProgram("curl")))("masters on three machines", () => {
  let directory = "";
  let lan: Lan;
  let api: MachineApi;
  const cwd = () => ({ cwd: directory });
  const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
  const kubectl = (...args: readonly string[]) => lan.run("desk", ["kubectl", "--kubeconfig", "certs/kubeconfig", ...args], cwd());
  const etcdctl = (by: string, ...args: readonly string[]) => {
    const secure = ["--cacert", `${CLIENT}-ca.crt`, "--cert", `${CLIENT}-client.crt`, "--key", `${CLIENT}-client.key`];
    return lan.run("desk", ["etcdctl", "--endpoints", `https://${addressOf(by)}:2379`, ...secure, ...args], cwd());
  };
  const status = async (on: string, dataDir = on) =>
    JSON.parse(await lan.trimast(on, ["status", "-o", "json", "--data-dir", dataDir], cwd())) as {
      readonly quorum: { readonly members: number; readonly up: number; readonly leader: string | null };
      readonly members: readonly { readonly name: string; readonly state: string; readonly role: string | null }[];
    };
  const holderOf = async (loop: string): Promise<string> =>
    (await kubectl("get", "lease", "-n", "kube-system", loop, "-o", "jsonpath={.spec.holderIdentity}")).trim();

  /** What copying the folder to the machine does. */
  const copyCertificates = (name: string): void => cpSync(join(directory, "certs", name), join(directory, name), { recursive: true });
  const startMaster = (name: string, config: string, ...more: readonly string[]): void => {
    const args = argumentsOf("ini", config).map((word) => (word === "m1" || word === "/var/lib/trimast" ? name : word));
    // The master must never use the directory of a real installation.
    expect(args.filter((word) => word.startsWith("/"))).toEqual([]);
    lan.start(name, name, [...args, ...more], cwd());
  };
  const allAreUp = (on: string, dataDir = on): Promise<string> =>
    until(`${on} sees three masters and a leader`, async () => {
      const { up, leader } = (await status(on, dataDir)).quorum;
      return up === 3 && leader !== null && leader;
    });
  async function deploy(name: string): Promise<void> {
    await until(`${name} is created`, async () => (await kubectl("create", "deployment", name, "--image=web", "--replicas=3")) !== "");
    await until(`${name} is ready`, async () => (await api.get(RESOURCES.deployments, name)).status?.readyReplicas === 3);
  }

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "trimast-machines-"));
    lan = new Lan(directory);
    for (const name of ["m1", "m2", "m3", "m4"]) lan.add(name, addressOf(name));
    lan.add("desk", "10.77.0.50");
    api = new MachineApi((command) => lan.inside("desk", command), join(directory, "certs/kubeconfig"));
    write("c.yaml", configOf("m3"));
  });
  afterAll(async () => {
    await api.close();
    await lan.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test("a master without the cluster's certificates names the file and the command", async () => {
    const started = lan.trimast("m1", ["master", "--config", "c.yaml", "--name", "m1", "--data-dir", "m1"], cwd());
    await expect(started).rejects.toThrow(/TE0114 m1 needs m1\/pki\/ca\.crt[\s\S]*trimast certs --config c\.yaml --out certs/);
  });

  test("with them the three are a whole cluster: pods run on nodes of a fourth machine, and their logs can be read", async () => {
    await lan.trimast("desk", argumentsOf("sh", "c.yaml"), cwd());
    for (const name of ["m1", "m2", "m3"]) {
      copyCertificates(name);
      startMaster(name, "c.yaml");
    }
    lan.moveAddress(SHARED, "m1");
    await allAreUp("m2").catch((error: Error) => {
      throw new Error(`${error.message}\n${lan.log("m1")}`);
    });
    lan.start("nodes", "desk", ["node", "add", "--hollow", "3", "--kubeconfig", "certs/kubeconfig"], cwd());
    await deploy("first");
    expect(await kubectl("logs", "deployment/first")).toBeDefined();
    // Each master answers on its own address too, with a certificate for it.
    for (const name of ["m1", "m2", "m3"])
      expect(await kubectl("--server", `https://${addressOf(name)}:6443`, "get", "--raw", "/readyz")).toBe("ok");
  });

  test("the machine that schedules is cut off: the others go on, and it comes back", async () => {
    const lost = await holderOf("kube-scheduler");
    const left = ["m1", "m2", "m3"].find((name) => name !== lost) ?? "";
    lan.setLink(lost, "down");
    lan.moveAddress(SHARED, left);
    await deploy("second");
    expect(await holderOf("kube-scheduler")).not.toBe(lost);
    await until(`${left} misses ${lost}`, async () =>
      (await status(left)).members.some((m) => m.name === lost && m.state === "unreachable"),
    );
    await until(`${lost} does not know`, () =>
      lan.trimast(lost, ["status", "--data-dir", lost], cwd()).then(
        () => false,
        (error: Error & { readonly stdout?: string }) =>
          `${error.stdout} ${error.message}`.includes("whether there is a quorum is unknown from here"),
      ),
    );
    lan.setLink(lost, "up");
    await allAreUp(lost);
    await until("the other machines answer for themselves", async () => (await status(lost)).members.every((m) => m.role !== null));
  });

  test("a machine is lost for good: another one takes its place, and counts", async () => {
    lan.moveAddress(SHARED, "m1");
    await lan.kill("m3");
    rmSync(join(directory, "m3"), { recursive: true });
    const line = (await etcdctl("m1", "member", "list")).split("\n").find((text) => text.includes(", m3, "));
    const id = line?.split(",")[0] ?? "";
    // As in etcd, members that were connected again a moment ago do not count as healthy yet.
    await until("m3 is removed", async () => (await etcdctl("m1", "member", "remove", id)) !== "");
    const at = `--peer-urls=https://${addressOf("m4")}:2380`;
    await until("m4 is added", async () => (await etcdctl("m1", "member", "add", "m4", at)) !== "");
    write("new.yaml", configOf("m4"));
    await lan.trimast("desk", ["certs", "--config", "new.yaml", "--out", "certs"], cwd());
    copyCertificates("m4");
    startMaster("m4", "new.yaml", "--initial-cluster-state", "existing");
    await allAreUp("m4");
    // The others take the new file when they are started the next time.
    await lan.kill("m2", "SIGTERM");
    startMaster("m2", "new.yaml");
    await allAreUp("m2");
    // With m2 gone nothing is decided without the new one.
    await lan.kill("m2");
    await deploy("third");
  });

  test("a master whose directory was wiped is refused, and rejoins from its own machine only", async () => {
    rmSync(join(directory, "m2", "m2"), { recursive: true });
    const started = lan.trimast("m2", ["master", "--config", "new.yaml", "--name", "m2", "--data-dir", "m2"], cwd());
    await expect(started).rejects.toThrow(/TE0119[\s\S]*trimast rejoin m2 --config new\.yaml --data-dir \S+m2\n/);
    const rejoinOn = (on: string) => lan.trimast(on, ["rejoin", "m2", "--config", "new.yaml", "--data-dir", on, "--timeout", "30s"], cwd());
    await expect(rejoinOn("m1")).rejects.toThrow("m2 runs on another machine");
    await rejoinOn("m2");
    startMaster("m2", "new.yaml");
    await allAreUp("m2");
  });

  test("machines that shut down together do not wait for each other", async () => {
    const names = ["m1", "m2", "m4"];
    const codes = await Promise.all(names.map((name) => lan.kill(name, "SIGTERM")));
    expect(codes.filter((code) => code !== undefined && code !== 0)).toEqual([]);

    // The order of such stops is a race, so the two cases for a leader are played one by one. No timeout ends a leadership meanwhile.
    write("stores.yaml", `${configOf("m4")}  store: { electionTimeout: 50s }\n`);
    await lan.trimast("desk", ["certs", "--config", "stores.yaml", "--out", "stores"], cwd());
    const dataDir = (name: string) => ["--data-dir", `stores/${name}`];
    for (const name of names)
      lan.start(`store-${name}`, name, ["master", "--config", "stores.yaml", "--name", name, "--roles", "store", ...dataDir(name)], cwd());
    const stop = async (name: string): Promise<string> => {
      expect(await lan.kill(`store-${name}`, "SIGTERM")).toBe(0);
      return lan.log(`store-${name}`);
    };
    const first = await allAreUp("m1", "stores/m1");
    // After a write, the leader knows a follower that keeps up.
    await until("a write is acknowledged", () => lan.trimast(first, ["kv", "put", "a", "b", ...dataDir(first)], cwd()));
    expect(await stop(first), "a leader whose followers still run").toContain(HANDOVER);

    const [one = "", other = ""] = names.filter((name) => name !== first);
    const leader = await until("another one leads", async () => {
      const { leader } = (await status(one, `stores/${one}`)).quorum;
      return (leader === one || leader === other) && leader;
    });
    expect(await stop(leader === one ? other : one), "a follower").not.toContain(HANDOVER);
    const metrics = [
      "curl",
      "-sS",
      "--cacert",
      "stores/etcd-ca.crt",
      "--cert",
      "stores/etcd-client.crt",
      "--key",
      "stores/etcd-client.key",
    ];
    await until("it still leads, and has lost its links", async () => {
      const page = await lan.run("desk", [...metrics, `https://${addressOf(leader)}:2379/metrics`], cwd());
      return /^etcd_server_is_leader 1$/m.test(page) && !/^etcd_network_active_peers\S* 1$/m.test(page);
    });
    expect(await stop(leader), "a leader whose followers have stopped").not.toContain(HANDOVER);
  });
});
