import { temporaryPki } from "../../cluster/pki/index.ts";
import type { FaultKind } from "../../faults/table/index.ts";
import { type Random, seededRandom } from "../../lib/base/index.ts";
import type { Identifiers } from "../../lib/host/index.ts";
import { startInWorld } from "./cluster.ts";
import { followStore } from "./follow-store.ts";
import { resolveSourceSnapshot } from "./from-backup.ts";
import { checkOptions, refuseName } from "./options.ts";
import type { ClusterSnapshot } from "./snapshot.ts";
import { Trace } from "./trace.ts";
import type { ClusterOptions, TestCluster } from "./types.ts";
import { VirtualTime } from "./virtual-time.ts";
import { virtualWaiting, waitingMethods } from "./waiting.ts";
import { type Duration, toMilliseconds, type World } from "./world.ts";

export interface VirtualOptions extends ClusterOptions {
  /** Time stands still until the test moves it. Default: the machine's time. */
  readonly time: "virtual";
  /** Seed of all random choices: the same seed and the same steps give the same trace. Default: 1. */
  readonly seed?: number;
  /** The cluster's time at its start. Default: 2026-01-01T00:00:00Z. */
  readonly startsAt?: Date;
}

/** A cluster whose time is the test's: an hour passes as fast as its work can be done. */
export interface VirtualCluster<_Kind extends FaultKind = never> extends TestCluster {
  readonly seed: number;
  now(): Date;
  /** Lets so much time pass, with all work that falls due in it. */
  advance(time: Duration): Promise<void>;
  /** A hash over each change that the store made so far, in order. */
  trace(): string;
  clone(options?: ClusterOptions): Promise<VirtualCluster>;
}

const STARTS_AT = Date.UTC(2026, 0, 1);
/** The only candidate renews its Leases 30 times less often than Kubernetes: that would be most of an idle hour's work. */
const ELECTION = { leaseMs: 450_000, renewDeadlineMs: 300_000, retryPeriodMs: 60_000 };
/** Bits that say that a UUID has version 4 and RFC 9562's variant. */
const UUID_VERSION = 0x40;
const UUID_VARIANT = 0x80;

/** Keys of all clusters in virtual time: stored objects contain them, so new keys would change the trace. They are valid at any time. */
let keys: World["keys"] | undefined;
const sharedKeys = (): World["keys"] => {
  keys ??= temporaryPki({ notBefore: new Date(Date.UTC(2000, 0, 1)), days: 36_500 });
  return keys;
};

export async function startVirtual({ time, seed = 1, startsAt, ...options }: VirtualOptions): Promise<VirtualCluster> {
  if (time !== "virtual") throw new RangeError(`time is "virtual", or left out for the machine's, not ${JSON.stringify(time)}`);
  if (Number.isNaN(startsAt?.getTime())) throw new RangeError("startsAt is an invalid Date");
  // A backup may have been saved from a cluster with the same seed, so it counts as a generation.
  const generation = options.from === undefined ? 0 : 1;
  return startAt({ seed, generation, startMs: startsAt?.getTime() ?? STARTS_AT, from: undefined }, options);
}

interface Beginning {
  readonly seed: number;
  /** 0 for a new cluster, 1 for its clones, 2 for theirs. */
  readonly generation: number;
  readonly startMs: number;
  readonly from: ClusterSnapshot | undefined;
}
async function startAt({ seed, generation, startMs, from: original }: Beginning, options: ClusterOptions): Promise<VirtualCluster> {
  checkOptions(options);
  const from = await resolveSourceSnapshot(options, original);
  const time = new VirtualTime(startMs);
  // A clone must not draw the names and UIDs that it has inherited. Clones of one cluster share a stream on purpose, so that a test's
  // trace does not depend on how many tests ran before it.
  const random = generation === 0 ? seededRandom(seed) : seededRandom(seed).fork(`clone ${generation}`);
  const during: World["advanceTimeUntilSettled"] = (work) => time.during(work);
  const world: World = {
    clock: time.clock,
    random,
    ids: identifiersOf(random.fork("ids")),
    keys: sharedKeys(),
    hasVirtualTime: true,
    election: ELECTION,
    advanceTimeUntilSettled: during,
  };
  const { cluster, store, masters, takeSnapshot: image } = await time.during(startInWorld(world, options, from));
  time.watchElsewhere(() => masters.serving?.readyApi?.requestsElsewhere() ?? 0);
  const member = () => masters.serving?.store.member;
  const trace = new Trace();
  const following = followStore(store, world, from === undefined ? 0 : (member()?.mvcc.revision() ?? 0), (events) => trace.add(events));
  const now = (): Date => new Date(time.clock.wallMs());
  const stop = async (...names: readonly unknown[]): Promise<void> => {
    refuseName(names);
    following.stop();
    await cluster.stop();
    time.end();
  };
  return {
    ...cluster,
    ...waitingMethods(virtualWaiting(time, () => member()?.state.appliedIndex ?? 0)),
    seed,
    now,
    advance: async (ms) => time.reach(time.nowMs + toMilliseconds(ms)),
    trace: () => trace.read(),
    clone: async (more = {}) => {
      const from = await image();
      return startAt({ seed, generation: generation + 1, startMs: now().getTime(), from }, more);
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

export function identifiersOf(random: Random): Identifiers {
  return {
    below: (bound) => random.below(bound),
    uuid: () => {
      const bytes = Buffer.alloc(16);
      for (let at = 0; at < bytes.length; at += 4) bytes.writeUInt32BE(random.uint32(), at);
      bytes[6] = ((bytes[6] ?? 0) & 0x0f) | UUID_VERSION;
      bytes[8] = ((bytes[8] ?? 0) & 0x3f) | UUID_VARIANT;
      return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    },
  };
}
