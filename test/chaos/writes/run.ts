import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { controlGet, type MasterStatus } from "../../../src/cluster/control/index.ts";
import { controlSocketPath, logPath } from "../../../src/cluster/directory/index.ts";
import { assertDefined, type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { PROGRAM, TestApi } from "../../kit/api.ts";
import { awakeMs, until } from "../../kit/until.ts";
import { violation, withFindings } from "../../kit/violation.ts";
import { serveWebhook } from "../../kit/webhook.ts";
import { pick } from "../../sim/weather.ts";
import { MASTERS, type Reply, type Sent, type Surroundings } from "../../sim/writes/client.ts";
import { calm, FAULT_NAMES, type Fault, type Harm, type Harms, SLOW_LINK_MS, strike } from "../../sim/writes/faults.ts";
import { KIND_NAMES } from "../../sim/writes/history.ts";
import { findingLines, judge } from "../../sim/writes/judge.ts";
import { changesOf } from "../../sim/writes/objects.ts";
import { setUp } from "../../sim/writes/setup.ts";
import { Workload } from "../../sim/writes/workload.ts";
import { insistOn } from "../attack.ts";
import { cacheDifferences } from "../caches/run.ts";
import { rangeOf } from "../requests.ts";
import { Watcher } from "../watchers.ts";
import { Connections } from "./connections.ts";

export interface WritesChaosOptions {
  readonly seed: number;
  readonly durationMs: number;
  /** The run continues past `durationMs` until each of these events has been counted, or every fault has been injected. */
  readonly wanted: readonly string[];
  readonly progress: (line: string) => void;
}
export interface WritesChaosReport {
  readonly counts: ReadonlyMap<string, number>;
  readonly wrong: readonly string[];
}

const CALL_PAUSE_MS = 20;
/** A review and the response of its request reach this process on different sockets. The time counts only while this process runs. */
const REVIEW_LAG_MS = 1_000;
const ASK_MS_MAX = 5_000;
/** Each reading advances the clock by this much, so that no two events have the same time. */
const CLOCK_STEP_MS = 1e-6;

/** Runs the simulator's API write workload and history checker against three real masters, over HTTP/1.1 and HTTP/2. */
export async function runWritesChaos(options: WritesChaosOptions): Promise<WritesChaosReport> {
  const api = await TestApi.start(3);
  const abandon = (): void => void execFileSync(process.execPath, [PROGRAM, "down", "--data-dir", api.directory], { stdio: "ignore" });
  process.once("exit", abandon);
  const random = seededRandom(options.seed);
  const clients = new Clients(api, random.fork("protocols"));
  const workload = new Workload(clients);
  const webhook = await serveWebhook(({ path, body }) => workload.review(path, body));
  // The store compacts its history during a long run, so a watch records it from the start.
  const truth = new Watcher({ id: 0, endpoints: api.stores, prefix: "/registry/", from: 1 });
  try {
    await setUp(clients, { webhook: { url: webhook.url, caBundle: webhook.caBundle }, crowded: KIND_NAMES });
    const attacking = attack(clients, api, options, random.fork("faults")).finally(() => workload.stop());
    const ends = await Promise.allSettled([attacking, workload.run(random.fork("workload"), CALL_PAUSE_MS)]);
    await catchUp(api, truth);
    const wrong = findingLines(judge({ ...workload.record, changes: changesOf(truth.record.receivedEvents), reviewLagMs: REVIEW_LAG_MS }));
    // The history is judged after a missed time limit too: a violation may be its cause, and must not get a second try.
    for (const end of ends) if (end.status === "rejected") throw withFindings(end.reason, wrong.map(violation));
    return { counts: clients.counts, wrong: [...wrong, ...(await cacheDifferences(api))] };
  } finally {
    truth.stop();
    clients.close();
    process.off("exit", abandon);
    await Promise.all([api.stop(), webhook.stop()]);
  }
}

export const writesReportText = ({ counts, wrong }: WritesChaosReport): string =>
  [
    ...[...counts].sort().map(([name, times]) => `${String(times).padStart(8)}  ${name}`),
    ...(wrong.length === 0 ? ["the history is clean"] : wrong.map(violation)),
  ].join("\n");

/** Injects each fault once in order, and then random ones. */
async function attack(clients: Clients, api: TestApi, options: WritesChaosOptions, random: Random): Promise<void> {
  const endMs = performance.now() + options.durationMs;
  const harms = harmsOf(api);
  const isExercised = (): boolean => options.wanted.every((what) => clients.counts.has(what));
  await calm(clients, random);
  for (let i = 0; performance.now() < endMs || (i < FAULT_NAMES.length && !isExercised()); i++) {
    const fault: Fault = FAULT_NAMES[i] ?? pick(random, FAULT_NAMES);
    options.progress(fault);
    await strike(clients, harms, fault, random);
    const logs = MASTERS.map((master) => readFileSync(logPath(api.directory, nameOf(master)), "utf8"));
    const stepsAside = logs.join("").split("the API steps aside").length - 1;
    if (stepsAside > 0) clients.counts.set("master: steps aside", stepsAside);
  }
}

async function catchUp(api: TestApi, truth: Watcher): Promise<void> {
  const store = new RemoteEtcd({ endpoints: api.stores });
  const read = () => store.range({ deadlineMonotonicMs: performance.now() + ASK_MS_MAX }, rangeOf("/"));
  const { header } = await until("the store tells its revision", read).finally(() => store.close());
  await until("the store's history is read", () => truth.record.upTo >= header.revision);
}

const nameOf = (master: number): string => `m${master + 1}`;

/** Injects and heals faults through the CLI. */
function harmsOf(api: TestApi): Harms {
  const commands: Readonly<Record<Harm, (name: string) => { readonly begin: readonly string[]; readonly end: readonly string[] }>> = {
    kill: (name) => ({ begin: ["kill", name], end: ["start", "--all"] }),
    pause: (name) => ({ begin: ["pause", name], end: ["resume", name] }),
    "cut off": (name) => ({ begin: ["partition", name], end: ["heal"] }),
    "hang the disk of": (name) => ({ begin: ["disk", name, "--hang"], end: ["heal"] }),
    "slow down": (name) => ({ begin: ["slow", name, `${SLOW_LINK_MS}ms`], end: ["heal"] }),
  };
  const ends = new Map<string, readonly string[]>();
  const statusOf = (master: number) =>
    controlGet<MasterStatus>(controlSocketPath(api.directory, nameOf(master)), "/status", { timeoutMs: ASK_MS_MAX });
  return {
    // A master that has ended by itself does not answer, which fails the run.
    leader: () =>
      until("all masters answer, and one leads", async () => {
        const statuses = await Promise.all(MASTERS.map(statusOf));
        return MASTERS.find((master) => statuses[master]?.role === "leader");
      }),
    begin: async (harm, master) => {
      const { begin, end } = commands[harm](nameOf(master));
      ends.set(end.join(" "), end);
      await insistOn(api, ...begin);
    },
    heal: async () => {
      await Promise.all([...ends.values()].map((end) => insistOn(api, ...end)));
      ends.clear();
    },
  };
}

class Clients implements Surroundings {
  readonly counts = new Map<string, number>();
  readonly clock: Surroundings["clock"] = {
    monotonicMs: () => awakeMs() + this.#readings++ * CLOCK_STEP_MS,
    after: (ms, run) => {
      const timer = setTimeout(run, ms);
      return { cancel: () => clearTimeout(timer) };
    },
  };
  readonly #masters: readonly Connections[];
  readonly #random: Random;
  #readings = 0;

  constructor(api: TestApi, random: Random) {
    this.#masters = api.servers.map((url) => new Connections(url, api.access));
    this.#random = random;
  }
  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }
  note(): void {}
  close(): void {
    for (const connections of this.#masters) connections.close();
  }

  send(master: number, sent: Sent): Promise<Reply> {
    const connections = assertDefined(this.#masters[master], "a master");
    const protocol = this.#random.chance(1, 2) ? "HTTP/1.1" : "HTTP/2";
    const onEnded = (): void => {
      if (sent.signal.aborted) this.count(`${protocol}: disconnects that the server confirmed`);
      sent.onEnded?.();
    };
    const counted = sent.onEnded === undefined ? sent : { ...sent, onEnded };
    this.count(`${protocol}: requests`);
    return protocol === "HTTP/2" ? connections.overHttp2(counted) : connections.overHttp1(counted);
  }
}
