// Clients write and watch while masters are stopped and restarted on purpose. No call may fail.
import { type ChildProcess, spawn } from "node:child_process";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LOAD_BALANCER_DELAY_MS } from "../../src/cluster/limits/index.ts";
import type { MasterSpec } from "../../src/cluster/settings/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { clusterFlag, type EtcdMember, launchEtcd } from "../kit/etcd-member.ts";
import { Fleet } from "../kit/fleet.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { type Client, type ClientReport, listOtherClients, programClient } from "./planned-clients.ts";

/** gRPC retries a refused address after a second. Without this pause, the client would seldom be connected to the next master that stops. */
const RECONNECT_MS = 1_500;

export interface PlannedOptions {
  readonly only: readonly string[] | undefined;
  readonly masters: number;
  readonly repeats: number | undefined;
  /** A folder with `etcd`, which then takes the place of `trimast etcd`. */
  readonly peers: string | undefined;
  readonly progress: (line: string) => void;
}
interface Subject {
  readonly clients: readonly Client[];
  change(round: number): Promise<unknown>;
  close(): Promise<void>;
}

async function isLeader({ endpoint }: EtcdMember): Promise<boolean> {
  const response = await fetch(`${endpoint}/v3/maintenance/status`, { method: "POST", body: "{}" });
  const status = (await response.json()) as { leader: string; header: { member_id: string } };
  return status.leader === status.header.member_id;
}

/** Members with etcd's command line get SIGTERM, leaders and followers in turn. */
async function startMembers({ masters, peers }: PlannedOptions): Promise<Subject> {
  const at = new Workshop();
  const urls = (await freePorts(2 * masters)).map((port) => `http://127.0.0.1:${port}`);
  const members = urls.slice(masters).map((peerUrl, i) => ({ name: `e${i}`, dataDir: at.path(`e${i}`), endpoint: urls[i] ?? "", peerUrl }));
  const command =
    peers === undefined ? [process.execPath, resolve(process.env["TRIMAST_CLI"] ?? "dist/trimast.js"), "etcd"] : [`${peers}/etcd`];
  const children = new Map<EtcdMember, ChildProcess>();
  const launch = async (member: EtcdMember): Promise<void> => {
    children.set(member, launchEtcd(command, member, clusterFlag(members), { logFile: at.path(`${member.name}.log`) }));
    await until(`${member.name} is healthy`, async () => (await fetch(`${member.endpoint}/health`)).ok);
  };
  process.on("exit", () => [...children.values()].map((child) => child.kill("SIGKILL")));
  await Promise.all(members.map(launch));
  return {
    clients: [programClient("steady-go", ["store", members.map(({ endpoint }) => endpoint).join()])],
    change: async (round) => {
      const victim = await until("a member has the role", async () => {
        const roles = await Promise.all(members.map(isLeader));
        return members[roles.indexOf(round % 2 === 0)];
      });
      await stopProcess(children.get(victim), "SIGTERM");
      await launch(victim);
    },
    close: () => Promise.all([...children.values()].map((child) => stopProcess(child))).then(() => at.close()),
  };
}

type Change = (cluster: { readonly run: (...args: string[]) => Promise<string> }, round: number) => Promise<unknown>;

const ofLocalCluster =
  (change: Change) =>
  async ({ masters }: PlannedOptions): Promise<Subject> => {
    const at = new Workshop();
    const run = (...args: string[]) => at.done(...args, "--data-dir", "data");
    await run("up", "--detach", "--masters", `${masters}`, "--nodes", "0", "--ports", "auto", "--no-context");
    const endpoints = at.clusterFile("data").spec.masters.flatMap(({ advertiseClientUrls }) => advertiseClientUrls);
    return {
      clients: [programClient("steady-go", ["store", endpoints.join()]), programClient("steady-go", ["api", at.path("data/kubeconfig")])],
      change: (round) => change({ run }, round),
      close: () => at.close(),
    };
  };

const stopOneMaster: Change = async ({ run }, round) => {
  const { members } = JSON.parse(await run("status", "-o", "json")) as { members: { name: string; role: string }[] };
  const candidates = members.filter(({ role }) => (role === "leader") === (round % 2 === 0));
  const victim = candidates[round % candidates.length];
  if (victim === undefined) throw new Error("no master has the role");
  await run("stop", victim.name);
  await run("start", victim.name);
  await run("wait", "--for", "ready");
};

/** These are the settings of docs/operations/masters-by-hand.md, and the same for the store, whose port has no TLS here. */
function describeHaproxy(ports: Record<"api" | "store", number | undefined>, masters: readonly MasterSpec[]): string {
  const section = (name: "api" | "store", urlOf: (master: MasterSpec) => string | undefined, check: string): readonly string[] => [
    `listen ${name}`,
    `  bind 127.0.0.1:${ports[name]}`,
    "  option httpchk GET /readyz",
    ...masters.map((master) => `  server ${master.name} ${new URL(urlOf(master) ?? "").host} ${check}`),
  ];
  return [
    ...["defaults", "  mode tcp", "  timeout connect 5s", "  timeout client 1h", "  timeout server 1h"],
    ...section("api", ({ apiUrl }) => apiUrl, "check check-ssl verify none"),
    ...section("store", ({ advertiseClientUrls }) => advertiseClientUrls[0], "check"),
    "",
  ].join("\n");
}

/** Every kind of client calls twice: directly, and through HAProxy. */
async function startRollingRestarts({ masters }: PlannedOptions): Promise<Subject> {
  const at = new Workshop();
  const run = (...args: string[]) => at.done(...args, "--data-dir", "data");
  const listed = Array.from({ length: masters }, (_, i) => ({
    name: `m${i + 1}`,
    client: `127.0.0.1:${i + 1}2379`,
    peer: `127.0.0.1:${i + 1}2380`,
  }));
  const spec = { masters: listed, nodes: 0, shutdownDelay: `${LOAD_BALANCER_DELAY_MS}ms` };
  at.write("cluster.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
  await run("up", "--detach", "--config", "cluster.yaml", "--ports", "auto", "--no-context");
  const stored = at.clusterFile("data").spec;
  const [api, store] = await freePorts(2);
  at.write("haproxy.cfg", describeHaproxy({ api, store }, stored.masters));
  at.write("balanced-kubeconfig", at.read("data/kubeconfig").replaceAll(stored.front ?? "", `https://127.0.0.1:${api}`));
  const haproxy = spawn("haproxy", ["-db", "-f", at.path("haproxy.cfg")], { stdio: "ignore" });
  process.on("exit", () => haproxy.kill());
  await until("HAProxy forwards", async () => (await fetch(`http://127.0.0.1:${store}/readyz`)).ok);
  const endpoints = stored.masters.flatMap(({ advertiseClientUrls }) => advertiseClientUrls);
  const balanced = listOtherClients([`http://127.0.0.1:${store}`], at.path("balanced-kubeconfig"));
  return {
    clients: [
      ...listOtherClients(endpoints, at.path("data/kubeconfig")),
      ...balanced.map((client) => ({ ...client, name: `${client.name}, behind HAProxy` })),
    ],
    change: () => run("restart", "--rolling"),
    close: () => at.close().finally(() => haproxy.kill()),
  };
}

/** This cycle has each of the six changes among the three sizes once. */
const SIZES = [3, 1, 5, 1, 3, 5];

/** The cluster begins with five masters, so that the client of the store gets all endpoints. A master returns at its earlier addresses. */
const startResizing = (options: PlannedOptions): Promise<Subject> =>
  ofLocalCluster(({ run }, round) => run("resize", `${SIZES[round % SIZES.length]}`))({ ...options, masters: 5 });

const MACHINES = { a: "10.86.0.1", b: "10.86.0.2", c: "10.86.0.3" };
const VIRTUAL_IP = "10.86.0.100";

/** Three machines of `init` and `join` share a virtual IP. The clients run on a fourth machine. This needs root. */
const ofMachines = (change: (fleet: Fleet, round: number) => Promise<unknown>) => async (): Promise<Subject> => {
  const fleet = new Fleet({ ...MACHINES, client: "10.86.0.9" });
  const [forB = [], forC = []] = await fleet.init("a", "--front", VIRTUAL_IP);
  await until("a is ready", () => fleet.trimast("a", "wait", "--for", "ready"));
  await fleet.join("b", forB);
  await fleet.join("c", forC);
  await fleet.expectMembers("a", 3);
  const files = ["etcd-ca.crt", "etcd.crt", "etcd.key"].map((name) => join(fleet.dataDir("a"), "pki", name));
  const endpoints = Object.values(MACHINES).map((address) => `https://${address}:2379`);
  return {
    clients: [
      programClient("steady-go", ["store", endpoints.join(), ...files], fleet.lan.inside("client", [])),
      programClient("steady-go", ["api", join(fleet.dataDir("a"), "kubeconfig")], fleet.lan.inside("client", [])),
    ],
    change: (round) => change(fleet, round),
    close: () => fleet.close(),
  };
};

/** In turn, this stops the service of the leader, of a follower, and of the master with the virtual IP. */
async function stopOneService(fleet: Fleet, round: number): Promise<void> {
  const { members } = await fleet.expectMembers("a", 3);
  const holder = await until(
    "a master has the virtual IP",
    async () => /front \S+ is at (\w+)/.exec(await fleet.trimast("a", "status"))?.[1],
  );
  const withRole = (role: string) => members.find((member) => member.role === role)?.name ?? "";
  const victim = [withRole("leader"), withRole("follower"), holder][round % 3] ?? "";
  await fleet.stop(victim);
  fleet.powerOn(victim);
  await fleet.trimast(victim, "wait", "--for", "ready");
}

const SCENARIOS: Readonly<Record<string, { readonly repeats: number; readonly start: (options: PlannedOptions) => Promise<Subject> }>> = {
  members: { repeats: 50, start: startMembers },
  stops: { repeats: 50, start: ofLocalCluster(stopOneMaster) },
  rolling: { repeats: 20, start: ofLocalCluster(({ run }) => run("restart", "--rolling")) },
  clients: { repeats: 20, start: startRollingRestarts },
  resize: { repeats: 20, start: startResizing },
  "machine-stops": { repeats: 30, start: ofMachines(stopOneService) },
  "machine-rolling": { repeats: 10, start: ofMachines((fleet) => fleet.trimast("a", "restart", "--rolling")) },
};

const isClean = ({ calls, errors, events, storedTwice = 0, lostEvents = 0 }: ClientReport): boolean =>
  calls > 0 && events !== 0 && Object.keys(errors).length + storedTwice + lostEvents === 0;

/** Prints each client's report, and resolves with true if all are clean. SIGUSR2 ends the run after the current round. */
export async function runPlannedChanges(options: PlannedOptions, print: (line: string) => void): Promise<boolean> {
  let areClean = true;
  let isCutShort = false;
  process.once("SIGUSR2", () => {
    isCutShort = true;
  });
  for (const name of options.only ?? (options.peers === undefined ? Object.keys(SCENARIOS) : ["members"])) {
    if (isCutShort) break;
    const scenario = SCENARIOS[name];
    if (scenario === undefined) throw new Error(`no scenario ${name}; there are: ${Object.keys(SCENARIOS).join(", ")}`);
    const repeats = options.repeats ?? scenario.repeats;
    const subject = await scenario.start(options);
    try {
      const clients = await Promise.all(subject.clients.map((client) => client.start()));
      let round = 0;
      for (; round < repeats && !isCutShort; round++) {
        await sleep(RECONNECT_MS);
        await subject.change(round);
        options.progress(`${name}: ${round + 1} of ${repeats}`);
      }
      for (const [i, report] of (await Promise.all(clients.map((finish) => finish()))).entries()) {
        print(`${name}, ${round} times, ${subject.clients[i]?.name}: ${JSON.stringify(report)}`);
        areClean &&= isClean(report);
      }
    } finally {
      await subject.close();
    }
  }
  return areClean;
}
