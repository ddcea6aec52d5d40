// This is the command under `run --chaos --faults`. It takes its Participants as JSON, and prints a Truth for each once its input closes.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { lastSeen } from "../../kit/until.ts";
import { startClientProcess } from "../client-process.ts";
import { printResult, readCluster, resumeFaults } from "../held-run.ts";
import { compareWithHistory, parseReceipt, type Receipt, type Side } from "../record.ts";
import { ApiWriter, storeWriter, type Writer } from "../writers.ts";
import type { Context, Harm } from "./context.ts";
import { turnOnUsers } from "./setups.ts";
import { findRow, type Participant, scopeOf } from "./table.ts";

const FEED_EVERY_MS = 600;
/** A longer interval between two of the driver's own writes is an outage, which does not count against a client. */
const FEED_GAP_MS_MAX = 4_000;
const FEED_CALL_MS_MAX = 2_500;
const NOTABLE_GAP_MS = 15_000;
const START_MS_MAX = 300_000;
const CATCH_UP_MS_MAX = 120_000;

/** A client's own record of a run. */
export interface Truth {
  readonly harms: readonly Harm[];
  /** The longest time in which the cluster took writes, and the client made no progress. */
  readonly longestStallMs: number;
  /** Whether the client still made progress at the end. */
  readonly hasCaughtUp: boolean;
}

export interface Plan {
  readonly participants: readonly Participant[];
  readonly hasUsers: boolean;
}

const { participants, hasUsers } = JSON.parse(process.argv[2] as string) as Plan;
const { spec } = readCluster();
const storeUrls = spec.masters.map(({ clientUrls }) => clientUrls[0] as string);
if (hasUsers) Object.assign(process.env, await turnOnUsers(storeUrls));
/** The clients take the addresses that any command gets, which lead through the relay. Only the driver's own writes bypass it. */
function findRelayedEndpoints(side: Side): readonly string[] {
  if (side === "store") return (process.env["ETCD_ENDPOINTS"] as string).split(",");
  return [/server: "?([^\s"]+)/.exec(readFileSync(process.env["KUBECONFIG"] as string, "utf8"))?.[1] as string];
}
const scopesOf = (side: Side, watches: boolean): string[] =>
  participants.filter((one) => one.side === side && one.watches === watches).map(scopeOf);

const storeFeeder = storeWriter(storeUrls, scopesOf("store", true), FEED_CALL_MS_MAX);
const feeders: Writer[] = participants.some(({ side }) => side === "store") ? [storeFeeder] : [];
if (participants.some(({ side }) => side === "api")) {
  const apiUrls = spec.masters.map(({ apiUrl }) => apiUrl as string);
  feeders.push(await new ApiWriter(apiUrls, scopesOf("api", true), "witness").start(scopesOf("api", false)));
}
/** The time for which the cluster has taken writes. */
let servedMs = 0;
let isFeeding = true;

async function feed(feeder: Writer): Promise<void> {
  for (let step = 0; isFeeding; step++) {
    const startMs = Date.now();
    await Promise.all([feeder.write(step), sleep(FEED_EVERY_MS)]);
    const tookMs = Date.now() - startMs;
    if (feeder === feeders[0]) servedMs += Math.min(tookMs, FEED_GAP_MS_MAX);
    if (tookMs > NOTABLE_GAP_MS)
      console.error(`    the driver could not write to the ${feeder === storeFeeder ? "store" : "API"} for ${tookMs} ms`);
  }
  await feeder.close();
}

class ClientRecord {
  readonly participant: Participant;
  lastProgressMs = Number.NEGATIVE_INFINITY;
  #longestStallMs = 0;
  readonly #receipts: Receipt[] = [];
  readonly #harms = new Set<Harm>();

  constructor(participant: Participant) {
    this.participant = participant;
  }

  start(): this {
    const { name, side, command } = this.participant;
    const context: Context = {
      name,
      scope: scopeOf(this.participant),
      endpoints: findRelayedEndpoints(side),
      record: (kind, revision, key = "") => this.#receive({ kind, revision, key, atMs: Date.now() }),
      progress: () => this.#noteProgress(),
      harm: (kind) => this.#harms.add(kind),
      knownRevision: () => storeFeeder.history.at(-1)?.revision ?? 0,
    };
    if (command === undefined) void findRow(name).run?.(context);
    else startClientProcess(name, [...command, `${context.scope}=${context.endpoints.join()}`], (line) => this.#readLine(line));
    return this;
  }

  conclude(lastFaultMs: number): Truth {
    const [scope, firstRevision] = [scopeOf(this.participant), this.#receipts[0]?.revision ?? 0];
    const changes = feeders.flatMap(({ history }) => history).filter((change) => change.scope === scope && change.revision > firstRevision);
    const { skipped, repeated } = compareWithHistory(this.#receipts, changes);
    if (skipped.length > 0) this.#harms.add("skipped");
    if (repeated > 0) this.#harms.add("repeated");
    const longestStallMs = Math.max(this.#longestStallMs, servedMs - this.lastProgressMs);
    return { harms: [...this.#harms], longestStallMs, hasCaughtUp: this.lastProgressMs > lastFaultMs };
  }

  #readLine(line: string): void {
    if (line === "progress") this.#noteProgress();
    else if (line.startsWith("harm ")) this.#harms.add(line.slice("harm ".length) as Harm);
    else this.#receive(parseReceipt(line));
  }

  #receive(receipt: Receipt): void {
    this.#receipts.push(receipt);
    if (receipt.kind !== "list") this.#noteProgress();
  }

  #noteProgress(): void {
    if (this.lastProgressMs >= 0) this.#longestStallMs = Math.max(this.#longestStallMs, servedMs - this.lastProgressMs);
    this.lastProgressMs = servedMs;
  }
}

/** Returns the names of the clients that made no progress in time. */
function waitForProgress(awaited: readonly ClientRecord[], limitMs: number): Promise<readonly string[]> {
  const sinceMs = servedMs;
  const listSilent = () => awaited.filter(({ lastProgressMs }) => lastProgressMs <= sinceMs).map(({ participant }) => participant.name);
  const time = { nowMs: () => servedMs, sleep };
  return lastSeen(listSilent, ({ length }) => length === 0, { timeoutMs: limitMs, everyMs: FEED_EVERY_MS, time });
}

const feeding = Promise.all(feeders.map(feed));
const records = participants.map((participant) => new ClientRecord(participant).start());
const silent = await waitForProgress(records, START_MS_MAX);
if (silent.length > 0) throw new Error(`no progress before the first fault: ${silent.join(", ")}`);
resumeFaults();
await once(process.stdin.resume(), "end");
const lastFaultMs = servedMs;
await waitForProgress(
  records.filter(({ participant }) => !participant.mayStall),
  CATCH_UP_MS_MAX,
);
isFeeding = false;
await feeding;
printResult(records.map((record) => record.conclude(lastFaultMs)));
