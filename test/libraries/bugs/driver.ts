// This is the load beside the clients. It takes its Participants as JSON, changes what they watch, and follows their records.
import { renameSync, statSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readCluster } from "../cluster.ts";
import { compareWithHistory, parseReceipt, type Receipt, type Side } from "../record.ts";
import { followRecord, inJobFolder } from "../services.ts";
import { ApiWriter, storeWriter, type Writer } from "../writers.ts";
import { type Harm, scopeOf } from "./context.ts";
import type { Participant } from "./table.ts";

const FEED_EVERY_MS = 600;
const FOLLOW_EVERY_MS = 200;
/** A longer interval between two of the load's own writes is an outage, which does not count against a client. */
const FEED_GAP_MS_MAX = 4_000;
const FEED_CALL_MS_MAX = 2_500;

/** A client's own record of a run. */
export interface Truth {
  readonly harms: readonly Harm[];
  /** The longest time in which the cluster took writes, and the client made no progress. */
  readonly longestStallMs: number;
  /** Whether the client made progress after the last check had begun. */
  readonly hasCaughtUp: boolean;
}

const participants = JSON.parse(process.argv[2] as string) as readonly Participant[];
const scopesOf = (side: Side, watches: boolean): string[] =>
  participants.filter((one) => one.side === side && one.watches === watches).map(scopeOf);

const storeFeeder = storeWriter((process.env["ETCD_ENDPOINTS"] as string).split(","), scopesOf("store", true), FEED_CALL_MS_MAX);
const feeders: Writer[] = participants.some(({ side }) => side === "store") ? [storeFeeder] : [];
if (participants.some(({ side }) => side === "api")) {
  const apiUrls = readCluster().spec.masters.map(({ apiUrl }) => apiUrl as string);
  feeders.push(await new ApiWriter(apiUrls, scopesOf("api", true), "witness").start(scopesOf("api", false)));
}
/** The time for which the cluster has taken writes. */
let servedMs = 0;

/** Its readers never see half of the text. */
function publish(name: string, text: string): void {
  writeFileSync(inJobFolder(`${name}.new`), text);
  renameSync(inJobFolder(`${name}.new`), inJobFolder(name));
}
const modifiedMs = (name: string): number => statSync(inJobFolder(name), { throwIfNoEntry: false })?.mtimeMs ?? 0;

async function feed(feeder: Writer): Promise<never> {
  for (let step = 0; ; step++) {
    const startMs = Date.now();
    await Promise.all([feeder.write(step), sleep(FEED_EVERY_MS)]);
    if (feeder === feeders[0]) servedMs += Math.min(Date.now() - startMs, FEED_GAP_MS_MAX);
    if (feeder === storeFeeder) publish("revision", `${feeder.history.at(-1)?.revision ?? 0}`);
  }
}

class ClientRecord {
  readonly #participant: Participant;
  readonly #readLines: () => readonly string[];
  readonly #receipts: Receipt[] = [];
  readonly #harms = new Set<Harm>();
  #lastProgressMs: number | undefined;
  #longestStallMs = 0;

  constructor(participant: Participant) {
    this.#participant = participant;
    this.#readLines = followRecord(participant.name);
  }

  /** The harms are published before the progress, so a check that has seen the progress also sees the harms that came with it. */
  follow(): void {
    const { name } = this.#participant;
    const [harmCount, receiptCount] = [this.#harms.size, this.#receipts.length];
    const hasProgress = this.#readLines().filter((line) => this.#readLine(line)).length > 0;
    if (this.#receipts.length > receiptCount) this.#compare();
    if (this.#harms.size > harmCount) publish(`${name}.harms`, `${[...this.#harms].join("\n")}\n`);
    this.#longestStallMs = Math.max(this.#longestStallMs, servedMs - (this.#lastProgressMs ?? servedMs));
    if (!hasProgress) return;
    this.#lastProgressMs = servedMs;
    writeFileSync(inJobFolder(`${name}.progress`), `${servedMs}`);
  }

  conclude(): Truth {
    const hasCaughtUp = modifiedMs(`${this.#participant.name}.progress`) > modifiedMs("checked");
    return { harms: [...this.#harms], longestStallMs: this.#longestStallMs, hasCaughtUp };
  }

  /** Returns whether the line shows progress. */
  #readLine(line: string): boolean {
    if (line === "progress") return true;
    if (line.startsWith("harm ")) {
      this.#harms.add(line.slice("harm ".length) as Harm);
      return false;
    }
    this.#receipts.push(parseReceipt(line));
    return this.#receipts.at(-1)?.kind !== "list";
  }

  #compare(): void {
    const [scope, firstRevision] = [scopeOf(this.#participant), this.#receipts[0]?.revision ?? 0];
    const history = feeders.at(this.#participant.side === "store" ? 0 : -1)?.history ?? [];
    const changes = history.filter((change) => change.scope === scope && change.revision > firstRevision);
    const { skipped, repeated } = compareWithHistory(this.#receipts, changes);
    if (skipped.length > 0) this.#harms.add("skipped");
    if (repeated > 0) this.#harms.add("repeated");
  }
}

const records = participants.map((participant) => new ClientRecord(participant));
setInterval(() => {
  for (const record of records) record.follow();
}, FOLLOW_EVERY_MS);
process.on("SIGTERM", () => {
  publish("truths.json", JSON.stringify(records.map((record) => record.conclude())));
  process.exit();
});
await Promise.all(feeders.map(feed));
