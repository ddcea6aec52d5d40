import { RESOURCES } from "../../../src/kube/api/index.ts";
import { isAlreadyExists, type RestClient } from "../../../src/kube/client/index.ts";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import type { Clock, Log } from "../../../src/lib/host/index.ts";
import { pause } from "../../../src/lib/host/index.ts";
import { timeOf, until } from "../../kit/until.ts";
import { violation, withFindings } from "../../kit/violation.ts";
import { type AttackOptions, attackWith, type MasterVerbs } from "../attack.ts";
import { broken, type Event, snapshot, stuckIn, unsettled, versionsOf } from "./checks.ts";
import { IDLE_MS, type LoopsReport } from "./report.ts";
import { Witness } from "./witness.ts";
import { insist, type Load, NAMESPACE, THINGS, THINGS_DEFINITION, unless, type Wanted, Workload } from "./workload.ts";

export const NODE_COUNT = 5;
const NODE_FAULTS = ["kill nodes", "pause nodes"] as const;
const POLL_MS = 400;
const POLL_MS_MAX = 5_000;

/** The process of the hollow nodes. */
export interface NodeVerbs {
  kill(): Promise<void>;
  /** Does nothing if it runs. */
  start(): void;
  pause(): void;
  resume(): void;
}
/** Three masters with controllers and scheduler, and hollow nodes. They are either real processes or simulated. */
export interface LoopsCluster {
  readonly masters: MasterVerbs;
  readonly nodes: NodeVerbs;
  readonly log: Log;
  /** A new client. Its clock is the campaign's. */
  client(): RestClient;
  /** Runs further steps once the cluster has settled, and returns the violated invariants. */
  encore?(client: RestClient): Promise<readonly string[]>;
}
export interface LoopsOptions extends AttackOptions, Load {
  readonly seed: number;
  /** The workload continues after the faults until it has created this many objects, so that slow machines cover as much. */
  readonly createdMin?: number;
  /** The time limit for reaching the desired state once all masters are up. */
  readonly settleMs: number;
}

/** Runs a workload while masters and nodes fail, and then checks that the cluster reaches the desired state. */
export async function playLoops(cluster: LoopsCluster, options: LoopsOptions): Promise<LoopsReport> {
  const { seed } = options;
  const random = seededRandom(seed);
  const client = cluster.client();
  const { clock } = client;
  await defineThings(client, options);
  const witness = new Witness({ client: cluster.client(), clock, random: random.fork("witness"), log: cluster.log });
  const workload = new Workload({ ...options, client, random: random.fork("workload") });
  const { wanted, counts } = workload;
  const faults: string[] = [];
  try {
    const working = workload.run();
    const attacked = Promise.all([
      attackWith(cluster.masters, options, random.fork("attack"), faults),
      attackNodes(cluster, options, random.fork("nodes"), faults),
    ]).then(() => waitFor("enough was made", () => counts.created >= (options.createdMin ?? 0), clock, options));
    // Await both together, so that a failure of one does not leave the other's rejection unhandled.
    await Promise.all([attacked.finally(() => workload.stop()), working]);
    const settled = await settle(client, wanted, options);
    const later = settled.unsettled.length === 0 ? await cluster.encore?.(client) : undefined;
    const { items: events } = await insist("events", () => client.resource<Event>(RESOURCES.events, NAMESPACE).listAll(), clock);
    const never = [...broken(wanted, witness, events), ...(later ?? [])];
    return { seed, faults, counts, podsSeen: witness.pods.size, ...settled, broken: never, warnings: warningsOf(events) };
  } catch (error) {
    throw withFindings(error, broken(wanted, witness, []).map(violation));
  } finally {
    workload.stop();
    await witness.stop();
  }
}

async function defineThings(client: RestClient, options: LoopsOptions): Promise<void> {
  const definitions = client.resource(RESOURCES.customResourceDefinitions);
  await insist("the kind of things", () => definitions.create(THINGS_DEFINITION).catch(unless(isAlreadyExists)), client.clock);
  const things = client.resource(THINGS, NAMESPACE);
  await waitFor("things are served", () => things.list().then(Boolean, () => false), client.clock, options);
}

async function waitFor(what: string, holds: () => boolean | Promise<boolean>, clock: Clock, { settleMs }: LoopsOptions): Promise<void> {
  await until(what, holds, { timeoutMs: settleMs, everyMs: POLL_MS, endsAtError: true, time: timeOf(clock) });
}

/** Alternately kills and pauses the nodes, independently of the masters' faults, and brings them back each time. */
async function attackNodes(
  { nodes, masters: { clock } }: LoopsCluster,
  options: AttackOptions,
  random: Random,
  done: string[],
): Promise<void> {
  const { durationMs, harmMs, calmMs, progress } = options;
  const end = clock.monotonicMs() + durationMs;
  for (let i = 0; clock.monotonicMs() < end; i++) {
    await pause(clock, calmMs + random.below(calmMs));
    const fault = NODE_FAULTS[i % NODE_FAULTS.length] ?? "kill nodes";
    done.push(fault);
    progress(fault);
    if (fault === "kill nodes") await nodes.kill();
    else nodes.pause();
    await pause(clock, harmMs + random.below(harmMs * 2));
    if (fault === "kill nodes") nodes.start();
    else nodes.resume();
  }
}

type Settled = Pick<LoopsReport, "settledMs" | "unsettled" | "stuck" | "idleMs">;

/** Waits until the cluster reaches the desired state, goes idle without reaching it, or runs out of time. */
export async function settle(
  client: RestClient,
  wanted: readonly Wanted[],
  { settleMs }: Pick<LoopsOptions, "settleMs">,
): Promise<Settled> {
  const { clock } = client;
  const fromMs = clock.monotonicMs();
  let [versions, idleMs, pauseMs] = ["", 0, 0];
  for (;;) {
    const state = await snapshot(client);
    // Only the pauses count: a machine that is slow or stands still must not make a cluster seem idle.
    idleMs = versionsOf(state) === versions ? idleMs + pauseMs : 0;
    versions = versionsOf(state);
    const open = unsettled(wanted, state);
    const settledMs = clock.monotonicMs() - fromMs;
    if (open.length === 0 || idleMs >= IDLE_MS || settledMs > settleMs)
      return { settledMs, unsettled: open, stuck: stuckIn(wanted, state), idleMs };
    pauseMs = Math.min(POLL_MS + idleMs, POLL_MS_MAX);
    await pause(clock, pauseMs);
  }
}

function warningsOf(events: readonly Event[]): ReadonlyMap<string, number> {
  const warnings = new Map<string, number>();
  for (const e of events) if (e.type === "Warning") warnings.set(e.reason ?? "", (warnings.get(e.reason ?? "") ?? 0) + (e.count ?? 1));
  return warnings;
}
