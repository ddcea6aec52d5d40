// This is the load beside the watchers under short faults. It takes a Plan as JSON, and saves a WatcherRecord for each watcher.
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readCluster } from "./cluster.ts";
import { compareWithHistory, lastRevision, listScopes, parseReceipt, type Receipt, type Side, type WatcherRecord } from "./record.ts";
import { followRecord, inJobFolder } from "./services.ts";
import { ApiWriter, storeWriter, type Writer } from "./writers.ts";

const STEP_MS = { store: 150, api: 500 } as const;
/** A watcher that is still behind after this time counts as deaf. It is longer than the libraries' usual backoffs. */
const CATCH_UP_MS_MAX = 120_000;
const START_MS_MAX = 90_000;

export interface ClientPlan {
  readonly name: string;
  /** The client never reconnects, so the driver does not wait for it to catch up. */
  readonly isDeaf: boolean;
}
export interface Plan {
  readonly side: Side;
  readonly clients: readonly ClientPlan[];
  /** The run continues until this many masters have been killed and restarted. */
  readonly kills: number;
  /** The run also continues for at least this long after the first kill. */
  readonly afterFirstKillMs: number;
}

interface Watcher {
  readonly client: ClientPlan;
  readonly scope: string;
  readonly canFailOver: boolean;
  readonly receipts: Receipt[];
}

const plan = JSON.parse(process.argv[2] as string) as Plan;
const endpoints =
  plan.side === "api"
    ? readCluster().spec.masters.map(({ apiUrl }) => apiUrl as string)
    : (process.env["ETCD_ENDPOINTS"] as string).split(",");

const planWatchers = (client: ClientPlan): Watcher[] =>
  listScopes(client.name, plan.side).map((scope, i) => ({ client, scope, canFailOver: i >= endpoints.length, receipts: [] }));

/** Returns a function that gives the client's watchers their new receipts. */
function followClient(client: ClientPlan): () => void {
  const [readLines, own] = [followRecord(client.name), watchers.filter((watcher) => watcher.client === client)];
  return () => {
    for (const receipt of readLines().map(parseReceipt)) own[receipt.watcher]?.receipts.push(receipt);
  };
}

const seenPids = new Set<number>();
function countKills(): number {
  for (const { pid } of readCluster().masters) seenPids.add(pid);
  return seenPids.size - endpoints.length;
}

const watchers = plan.clients.flatMap(planWatchers);
countKills();
const scopes = [...new Set(watchers.map(({ scope }) => scope))];
const writer: Writer = plan.side === "store" ? storeWriter(endpoints, scopes) : await new ApiWriter(endpoints, scopes).start();
const followers = plan.clients.map(followClient);
let step = 0;
async function writeUntil(isDone: () => boolean): Promise<void> {
  for (; !isDone(); await sleep(STEP_MS[plan.side])) {
    await writer.write(step++);
    for (const follow of followers) follow();
  }
}

const startDeadlineMs = Date.now() + START_MS_MAX;
const hasEvent = ({ receipts }: Watcher): boolean => receipts.some(({ kind }) => kind !== "list");
await writeUntil(() => watchers.every(hasEvent) || Date.now() > startDeadlineMs);
const silent = watchers.find((watcher) => !hasEvent(watcher));
if (silent !== undefined) throw new Error(`the watcher of ${silent.scope} got no event before the first fault`);
const startRevision = lastRevision(watchers.flatMap(({ receipts }) => receipts));
writeFileSync(inJobFolder("started"), "");
await writeUntil(() => countKills() > 0);
const earliestEndMs = Date.now() + plan.afterFirstKillMs;
await writeUntil(() => countKills() >= plan.kills && Date.now() >= earliestEndMs);
const [goal, deadlineMs] = [writer.history.at(-1)?.revision ?? 0, Date.now() + CATCH_UP_MS_MAX];
const isBehind = ({ receipts }: Watcher): boolean => lastRevision(receipts) <= goal;
await writeUntil(() => !watchers.some((watcher) => !watcher.client.isDeaf && isBehind(watcher)) || Date.now() > deadlineMs);
await writer.close();
for (const follow of followers) follow();

const { history } = writer;
const records = watchers.map((watcher): WatcherRecord => {
  const { client, scope, canFailOver, receipts } = watcher;
  const changes = history.filter((change) => change.scope === scope && change.revision > startRevision);
  return { client: client.name, scope, canFailOver, isDeaf: isBehind(watcher), ...compareWithHistory(receipts, changes) };
});
writeFileSync(inJobFolder("watchers.json"), JSON.stringify(records));
process.exit();
