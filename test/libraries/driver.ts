import { setTimeout as sleep } from "node:timers/promises";
import { startClientProcess } from "./client-process.ts";
import { printResult, readCluster, resumeFaults } from "./held-run.ts";
import { compareWithHistory, lastRevision, parseReceipt, type Receipt, type Side, type WatcherRecord } from "./record.ts";
import { ApiWriter, storeWriter, type Writer } from "./writers.ts";

// This is the command under `run --chaos`. It takes a Plan as JSON, and prints a WatcherRecord for each watcher as JSON.

const STEP_MS = { store: 150, api: 500 } as const;
/** A watcher that is still behind after this time counts as deaf. It is longer than the libraries' usual backoffs. */
const CATCH_UP_MS_MAX = 120_000;
const START_MS_MAX = 90_000;

export interface ClientPlan {
  readonly name: string;
  readonly command: readonly string[];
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
  readonly endpoints: readonly string[];
  readonly canFailOver: boolean;
  readonly receipts: Receipt[];
}

const plan = JSON.parse(process.argv[2] as string) as Plan;
const { spec } = readCluster();
const endpoints = spec.masters.map((master) => (plan.side === "api" ? master.apiUrl : master.clientUrls[0]) as string);

/** One watcher is pinned to each master, so that every kill breaks a watch. Two more can fail over, and share their keys. */
function planWatchers(client: ClientPlan): Watcher[] {
  const watcherAt = (name: string, at: readonly string[]): Watcher => {
    const scope = plan.side === "api" ? `${client.name}-${name}` : `${client.name}/${name}/`;
    return { client, scope, endpoints: at, canFailOver: name === "any", receipts: [] };
  };
  const shared = [endpoints, endpoints.toReversed()].map((all) => watcherAt("any", plan.side === "api" ? [spec.front as string] : all));
  return [...endpoints.map((endpoint, index) => watcherAt(`m${index + 1}`, [endpoint])), ...shared];
}

function startClient({ name, command }: ClientPlan, watchers: readonly Watcher[]): () => Promise<unknown> {
  return startClientProcess(name, [...command, ...watchers.map(({ scope, endpoints: at }) => `${scope}=${at.join(",")}`)], (line) => {
    const receipt = parseReceipt(line);
    watchers[receipt.watcher]?.receipts.push(receipt);
  });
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
const stops = plan.clients.map((client) =>
  startClient(
    client,
    watchers.filter((watcher) => watcher.client === client),
  ),
);
let step = 0;
async function writeUntil(isDone: () => boolean): Promise<void> {
  for (; !isDone(); await sleep(STEP_MS[plan.side])) await writer.write(step++);
}

const startDeadlineMs = Date.now() + START_MS_MAX;
const hasEvent = ({ receipts }: Watcher): boolean => receipts.some(({ kind }) => kind !== "list");
await writeUntil(() => watchers.every(hasEvent) || Date.now() > startDeadlineMs);
const silent = watchers.find((watcher) => !hasEvent(watcher));
if (silent !== undefined) throw new Error(`the watcher of ${silent.scope} got no event before the first fault`);
const startRevision = lastRevision(watchers.flatMap(({ receipts }) => receipts));
resumeFaults();
await writeUntil(() => countKills() > 0);
const earliestEndMs = Date.now() + plan.afterFirstKillMs;
await writeUntil(() => countKills() >= plan.kills && Date.now() >= earliestEndMs);
const [goal, deadlineMs] = [writer.history.at(-1)?.revision ?? 0, Date.now() + CATCH_UP_MS_MAX];
const isBehind = ({ receipts }: Watcher): boolean => lastRevision(receipts) <= goal;
await writeUntil(() => !watchers.some((watcher) => !watcher.client.isDeaf && isBehind(watcher)) || Date.now() > deadlineMs);
await Promise.all(stops.map((stop) => stop()));
await writer.close();

const { history } = writer;
const records = watchers.map((watcher): WatcherRecord => {
  const { client, scope, canFailOver, receipts } = watcher;
  const changes = history.filter((change) => change.scope === scope && change.revision > startRevision);
  return { client: client.name, scope, canFailOver, isDeaf: isBehind(watcher), ...compareWithHistory(receipts, changes) };
});
printResult(records);
