import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Metadata } from "@grpc/grpc-js";
import { WatchService } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { connect as connectStore } from "../../../src/library/entries/kv.ts";
import { HOST, Relay } from "../../../src/testing/cluster/relay.ts";
import { until } from "../../kit/until.ts";
import { findRow } from "../../libraries/bugs/table.ts";
import { connect, openStream } from "../../libraries/store-calls.ts";
import type { Subject } from "./subjects.ts";
import { CLIENTS, expectedOutcomes, type Fault, type Outcome, type Outcomes, SCOPE } from "./table.ts";

/** These are frozen until the first write after the fault, so that no race decides whether they must resume from the history. */
const LATE_CLIENTS = ["watcher", "no-revision"];
const FIRST_KEY = `${SCOPE}first-after-the-fault`;
const WRITE_EVERY_MS = 250;
const WRITES_MAX = 400;
/** A client has stalled if it is still silent this many writes after the others have recovered. */
const GRACE_WRITES = 12;
/** One line may stem from a read that was answered before the fault. */
const PROGRESS_LINES_MIN = 2;

function startDriver(names: readonly string[], urls: readonly string[], lines: string[]) {
  const env = { ...process.env, ETCD_ENDPOINTS: urls.join() };
  const child = spawn(process.execPath, [resolve("test/chaos/parity/driver.ts"), ...names], { env, stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(child, "close");
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await closed;
  };
  return { child, [Symbol.asyncDispose]: stop };
}

/**
 * Returns addresses for these masters that refuse connections until `open`. Without them, a client that misses a deadline on a busy
 * machine would leave the first master before the fault.
 */
async function startGate(urls: readonly string[]) {
  const relays = await Promise.all(
    urls.map((url) => Relay.open({ serverPort: Number(new URL(url).port), findRejectionReason: undefined, onActivity: () => {} })),
  );
  const refusals = relays.map((relay) => relay.refuseConnections());
  return {
    urls: relays.map(({ port }) => `http://${HOST}:${port}`),
    open: () => {
      for (const end of refusals) end();
    },
    [Symbol.dispose]: () => {
      for (const relay of relays) relay.close();
    },
  };
}

async function waitUntilLeaderless(url: string): Promise<void> {
  const client = connect(url);
  let details = "";
  const stream = openStream(client, WatchService.watch, Metadata.fromHttp2Headers({ hasleader: "true" }));
  stream.on("error", ({ message }) => (details = message)).resume();
  try {
    await until(`${url} ends a watch for lack of a leader`, () => details.includes("no leader"));
  } finally {
    stream.cancel();
    client.close();
  }
}

const INJECT: Readonly<Record<Fault, (subject: Subject, first: string, others: readonly string[]) => Promise<unknown>>> = {
  kill: (subject, first) => subject.kill(first),
  pause: (subject, first) => subject.pause(first),
  partition: async (subject, first) => {
    await subject.partition(first);
    await waitUntilLeaderless(first);
  },
  "lost majority": async (subject, first, others) => {
    for (const url of others) await subject.kill(url);
    await waitUntilLeaderless(first);
    await subject.repair();
  },
};

/** Starts all clients at the leader, injects the fault, and returns what became of each. The caller repairs the subject. */
export async function playFault(subject: Subject, fault: Fault): Promise<Outcomes> {
  const [first = "", ...others] = await subject.listUrls();
  using gate = await startGate(others);
  const urls = [first, ...gate.urls];
  const lines: string[] = [];
  const promptClients = CLIENTS.filter((name) => !LATE_CLIENTS.includes(name));
  await using _prompt = startDriver(promptClients, urls, lines);
  await using late = startDriver(LATE_CLIENTS, urls, lines);
  await using writer = connectStore({ endpoints: others });
  const write = (key: string) => until(`${key} is written`, () => writer.kv.put(key, "").then(() => true));
  const writeUntil = async (key: string, isDone: () => boolean, writesMax: number): Promise<void> => {
    for (let count = 0; count < writesMax && !isDone(); count++) await Promise.all([write(key), sleep(WRITE_EVERY_MS)]);
  };
  const hasProgressed = (key: string, fromLine: number) => (name: string) =>
    lines.slice(fromLine).filter((line) => line === name || line === `${name} ${key}`).length >= PROGRESS_LINES_MIN;

  const haveStarted = () => CLIENTS.every(hasProgressed(`${SCOPE}before`, 0));
  await writeUntil(`${SCOPE}before`, haveStarted, WRITES_MAX);
  if (!haveStarted()) throw new Error("a client made no progress before the fault");
  late.child.kill("SIGSTOP");
  await INJECT[fault](subject, first, others);
  await write(FIRST_KEY);
  gate.open();
  late.child.kill("SIGCONT");

  const hasRecovered = hasProgressed(`${SCOPE}after`, lines.length);
  const awaited = CLIENTS.filter((name) => expectedOutcomes(fault)[name] !== "stalls");
  await writeUntil(`${SCOPE}after`, () => awaited.every(hasRecovered), WRITES_MAX);
  await writeUntil(`${SCOPE}after`, () => CLIENTS.every(hasRecovered), GRACE_WRITES);
  const judge = (name: string): Outcome => {
    if (!hasRecovered(name)) return "stalls";
    return findRow(name).watches && !lines.includes(`${name} ${FIRST_KEY}`) ? "skips" : "survives";
  };
  return Object.fromEntries(CLIENTS.map((name) => [name, judge(name)]));
}
