// What early suspicion gains when a leader falls silent, and what it costs when the leader is only late.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { programPath } from "../../src/cluster/processes/index.ts";
import { DEFAULT_STORE } from "../../src/cluster/settings/index.ts";
import { connect } from "../../src/library/entries/kv.ts";
import { RemoteAdmin } from "../../src/store/etcd/rpc/client/index.ts";
import { describeEvent, type MemberReport } from "../../src/store/raft/story/index.ts";
import { wait } from "../chaos/clients.ts";
import { bothWays, clientUrlOf, MEMBERS, Network } from "../chaos/links/network.ts";
import { BEAT, CONFIG_MAPS, call } from "../chaos/sick/clients.ts";
import { startOurs } from "../chaos/sick/ours.ts";
import { Links } from "../chaos/sick/relays.ts";
import { measure, patientAt } from "../chaos/sick/run.ts";
import type { Subject } from "../chaos/sick/subject.ts";
import { until } from "../kit/until.ts";
import { aloneInNetwork } from "./alone.ts";
import { Putter } from "./failover.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { inTime, leaderOf, type System, startTrimastEtcd, withApi } from "./systems.ts";
import { type Row, type Times, toTimeRows } from "./table.ts";

/** With these flags, `trimast etcd` has the timing of `trimast up`. The first one alone gives it to an earlier release. */
const HEARTBEAT = `--heartbeat-interval=${DEFAULT_STORE.heartbeatMs}`;
const AS_IN_UP = [HEARTBEAT, "--early-suspicion"];
const FAULTS = ["paused", "cut off"] as const;
const FAULT_MS_MIN = 2_000;
const WRITE_EVERY_MS = 5;
const REQUEST_EVERY_MS = 20;
const COMPACT_EVERY = 100;
/** A random part keeps the fault out of step with heartbeats and probes. */
const loadFirst = () => wait(1_000 + Math.random() * 500);
const previousProgram = ({ previous }: BenchOptions) => (previous === undefined ? undefined : join(previous, "dist/trimast.js"));

/** The network has room for one cluster, so each side plays all its rounds before the other one starts. */
export const silentLeaderBench = (options: BenchOptions): Promise<Row[]> =>
  aloneInNetwork("silent-leader", async () => {
    const ours = await playRounds([process.execPath, programPath("trimast"), "etcd", ...AS_IN_UP], options);
    // Only Trimast's timing depends on the delays of its start.
    const peer = options.peerBinary === undefined ? [] : await playRounds([options.peerBinary], { ...options, settleSeconds: 0 });
    return toTimeRows({ ours, peer });
  });

async function playRounds(command: readonly string[], options: BenchOptions): Promise<Times[]> {
  const network = new Network("direct");
  const rounds: Times[] = [];
  try {
    network.startEtcd(command);
    await network.findLeader();
    await wait(options.settleSeconds * 1_000);
    while (rounds.length < options.pairs) {
      const times = await silenceLeaders(network);
      options.progress(`${command[0]}: ${[...times.values()].map(Math.round).join(", ")} ms`);
      rounds.push(times);
    }
    return rounds;
  } finally {
    await network.stop();
  }
}

async function silenceLeaders(network: Network): Promise<Times> {
  const times = new Map<string, number>();
  for (const fault of FAULTS) {
    const { leader } = await network.findLeader();
    const survivors = MEMBERS.filter((member) => member !== leader).map(clientUrlOf);
    const putters = survivors.map((endpoint) => new Putter(endpoint));
    const writer = startWriter([clientUrlOf(leader), ...survivors]);
    await loadFirst();
    if (fault === "paused") network.signal(leader, "SIGSTOP");
    else network.block(bothWays(leader, MEMBERS), "drop");
    const struckMs = performance.now();
    for (const putter of putters) putter.countFrom(struckMs);
    times.set(`leader ${fault}, until a survivor acknowledges a put`, (await Promise.race(putters.map(({ first }) => first))) - struckMs);
    times.set(`leader ${fault}, the gap of trimast/kv`, await writer.finish());
    for (const putter of putters) putter.stop();
    // After a shorter fault, the members would conclude that their leaders are often late.
    await wait(FAULT_MS_MIN);
    network.signal(leader, "SIGCONT");
    network.heal();
  }
  return times;
}

/** Writes one key after another. `finish` waits for the next success, and returns the longest time between two. */
function startWriter(endpoints: readonly string[], bytes = 1) {
  const api = connect({ endpoints });
  const value = "v".repeat(bytes);
  const state = { isFinishing: false, failures: 0 };
  const writing = (async () => {
    let [lastMs, longestMs] = [Number.NaN, 0];
    for (let count = 1; ; count++) {
      try {
        const revision = await api.kv.put("writer", value);
        longestMs = Math.max(longestMs, performance.now() - lastMs || 0);
        lastMs = performance.now();
        if (state.isFinishing) return longestMs;
        if (bytes > 1 && count % COMPACT_EVERY === 0) await api.compact({}, { revision, physical: false }).catch(() => {});
      } catch {
        state.failures++;
      }
      await wait(WRITE_EVERY_MS);
    }
  })();
  const finish = () => {
    state.isFinishing = true;
    return writing.finally(() => api.close());
  };
  return { state, finish };
}

const API_CLIENTS = { "new connections": "a new request", "our API client": "trimast/client" };

/** The clients and the faults are those of `npm run chaos -- sick`. */
export async function sharedAddressBench(options: BenchOptions): Promise<Row[]> {
  const previous = previousProgram(options);
  const field = { ours: await startOurs(), peer: previous === undefined ? undefined : await startOurs("hollow", previous) };
  const strike = async (subject: Subject): Promise<Times> => {
    const times = new Map<string, number>();
    for (const fault of FAULTS) {
      const patient = await until("a leader is known", () => patientAt(subject, "leader"));
      const clients = Object.keys(API_CLIENTS);
      const gaps = await measure(subject, fault, patient, {
        sickMs: { min: FAULT_MS_MIN, max: 20_000 },
        clients,
        everyMs: REQUEST_EVERY_MS,
        progress: options.progress,
      });
      for (const [client, name] of Object.entries(API_CLIENTS)) times.set(`leader ${fault}, ${name}`, gaps.get(client)?.ms ?? Number.NaN);
    }
    options.progress(`${[...times.values()].map(Math.round).join(", ")} ms`);
    return times;
  };
  try {
    await alternate(field, 1, (subject) =>
      until("the API takes a write", () => call(subject, { method: "POST", path: CONFIG_MAPS, body: BEAT })),
    );
    await wait(options.settleSeconds * 1_000);
    return toTimeRows(await alternate(field, options.pairs, strike));
  } finally {
    await alternate(field, 1, (subject) => subject.stop());
  }
}

const SPINNERS = 8;
const LARGE_BYTES = 256 * 1024;
const WRITERS = 4;
const JITTER_MS = 100;
const JUMP_MS = 600;

/** Each disturbance begins suddenly, after the clusters have settled, and returns the function that ends it. */
const DISTURBANCES: Readonly<Record<string, { readonly bytes: number; readonly isRelayed: boolean; begin(relays: Links): () => void }>> = {
  "spinning processes and large puts": {
    bytes: LARGE_BYTES,
    isRelayed: false,
    begin: () => {
      const spinners = Array.from({ length: SPINNERS }, () => spawn("sh", ["-c", "while kill -0 $PPID; do :; done"], { stdio: "ignore" }));
      return () => spinners.map((spinner) => spinner.kill("SIGKILL"));
    },
  },
  [`${JITTER_MS} ms of jitter`]: {
    bytes: 1,
    isRelayed: true,
    begin: (relays) => {
      relays.jitterMs = JITTER_MS;
      return () => {};
    },
  },
  [`a jump to round trips of ${JUMP_MS} ms`]: {
    bytes: 1,
    isRelayed: true,
    begin: (relays) => {
      // These relays do not know which member has opened a connection.
      for (const way of MEMBERS.flatMap((member) => [`undefined>${member}`, `${member}>undefined`])) relays.delays.set(way, JUMP_MS / 2);
      return () => {};
    },
  },
};

/** Both releases run at the same time, for `--seconds`, so that they meet the same disturbance. */
export async function electionsBench(options: BenchOptions): Promise<Row[]> {
  const previous = previousProgram(options);
  const rows: Row[] = [];
  for (const [name, { bytes, isRelayed, begin }] of Object.entries(DISTURBANCES).filter(([name]) => options.only?.test(name) ?? true)) {
    const relays = new Links();
    const path = isRelayed ? { relays } : {};
    const systems = [await startTrimastEtcd({ ...path, flags: AS_IN_UP })];
    try {
      if (previous !== undefined) systems.push(await startTrimastEtcd({ ...path, flags: [HEARTBEAT] }, previous));
      await wait(options.settleSeconds * 1_000);
      const [beganMs, ended] = [Date.now(), wait(options.seconds * 1_000)];
      const counting = systems.map((system) => countElections(system, bytes, ended));
      const end = begin(relays);
      const [ours, peer] = await Promise.all(counting).finally(end);
      for (const line of await describeDecisions(systems[0] as System, beganMs)) options.progress(line);
      for (const unit of ["elections", "failed writes"] as const)
        rows.push({ name, unit, better: "lower", ours: ours ? [ours[unit]] : [], peer: peer ? [peer[unit]] : [] });
    } finally {
      await Promise.all(systems.map((system) => system.stop()));
      relays.close();
    }
  }
  return rows;
}

async function countElections(system: System, bytes: number, ended: Promise<unknown>) {
  const readTerm = async () => (await withApi(await leaderOf(system), (api) => api.status(inTime(20_000)))).raftTerm;
  const endpoints = system.members.map(({ endpoint }) => endpoint);
  const firstTerm = await readTerm();
  const writers = Array.from({ length: WRITERS }, (_, i) => startWriter([...endpoints.slice(i % 3), ...endpoints.slice(0, i % 3)], bytes));
  await ended;
  await Promise.all(writers.map((writer) => writer.finish()));
  return { elections: (await readTerm()) - firstTerm, "failed writes": writers.reduce((sum, { state }) => sum + state.failures, 0) };
}

/** A count does not say whether a suspicion, a timeout or a transfer began an election, but the members' own decisions do. */
async function describeDecisions({ members }: System, sinceMs: number): Promise<string[]> {
  const reports = members.map(async ({ endpoint }) => {
    const admin = new RemoteAdmin({ endpoints: [endpoint] });
    const { json } = await admin.raft(inTime(20_000)).finally(() => admin.close());
    return (JSON.parse(json) as MemberReport).events;
  });
  const events = (await Promise.all(reports)).flat().filter(({ atMs }) => atMs >= sinceMs);
  return events
    .toSorted((a, b) => a.atMs - b.atMs)
    .map((event) => `${((event.atMs - sinceMs) / 1_000).toFixed(3)} s: ${describeEvent(event)}`);
}
