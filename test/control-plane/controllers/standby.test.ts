// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { startControllers } from "../../../src/control-plane/controllers/index.ts";
import { startScheduler } from "../../../src/control-plane/scheduler/index.ts";
import { fromKubeconfig, httpsTransport, RestClient, type Transport, type TransportRequest } from "../../../src/kube/client/index.ts";
import type { Clock } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

let cluster: TestCluster;
let kubeconfig: string;
beforeAll(async () => {
  cluster = await startCluster();
  ({ kubeconfig } = await cluster.https());
});
afterAll(() => cluster.stop());

const clock = createNodeClock();
const common = { clock, log: createNodeLog({ level: "error" }), election: { retryPeriodMs: 100 } };
const LOOPS = {
  scheduler: (client: RestClient, identity: string, more = {}) =>
    startScheduler({ ...common, ...more, random: createNodeRandom(), identity, client }),
  controllers: (client: RestClient, identity: string, more = {}) =>
    startControllers({ ...common, ...more, random: createNodeRandom(), identity, client: () => client }),
};

/** One of two that stand for election, and whether it looks at what its watches bring. */
function candidate(kind: keyof typeof LOOPS, identity: string) {
  const watches: TransportRequest[] = [];
  const inner = httpsTransport(fromKubeconfig(kubeconfig, { directory: "." }));
  const transport: Transport = {
    request: (request) => {
      if (request.isLate !== undefined) watches.push(request);
      return inner.request(request);
    },
    close: () => inner.close(),
  };
  const loop = LOOPS[kind](new RestClient({ transport, clock, userAgent: identity }), identity);
  return { loop, areLate: () => new Set(watches.map((w) => w.isLate?.())) };
}

test.each(["scheduler", "controllers"] as const)("who stands by looks at no change until it takes over: %s", async (kind) => {
  const first = candidate(kind, "first");
  await until("one leads", () => first.loop.isLeader);
  const second = candidate(kind, "second");
  try {
    await until("both watch, and only who leads looks", () => {
      expect([...first.areLate(), ...second.areLate()]).toEqual([false, true]);
      return true;
    });
    await first.loop.stop();
    await until("the other takes over", () => second.loop.isLeader && !second.areLate().has(true));
  } finally {
    await first.loop.stop();
    await second.loop.stop();
  }
});

test.each(["scheduler", "controllers"] as const)("a candidate that is deposed while its caches wake stands again: %s", async (kind) => {
  const state = { skippedMs: 0, isUnfit: false, wasDeposed: false };
  const isWaking = (): boolean => loop.isLeader && !state.wasDeposed;
  // Waking seems to take long, so it gives other work a turn. In that turn the master steps aside for a moment.
  const slow: Clock = {
    wallMs: () => clock.wallMs(),
    after: (delayMs, run) => clock.after(delayMs, run),
    monotonicMs: () => clock.monotonicMs() + state.skippedMs,
    soon: (run) => {
      if (isWaking()) {
        Object.assign(state, { isUnfit: true, wasDeposed: true });
        loop.nudge();
        state.isUnfit = false;
      }
      clock.soon(run);
    },
  };
  const client = new RestClient({ transport: httpsTransport(fromKubeconfig(kubeconfig, { directory: "." })), clock, userAgent: kind });
  // Masters set `isAlive` too. Without it `isLeader` reads the clock, and this clock reads `isLeader`.
  const election = { ...common.election, isUnfit: () => state.isUnfit, isAlive: () => true };
  const loop = LOOPS[kind](client, "only", { clock: slow, election });
  slow.monotonicMs = () => {
    if (isWaking()) state.skippedMs += 20;
    return clock.monotonicMs() + state.skippedMs;
  };
  await until("it leads again", () => state.wasDeposed && loop.isLeader);
  await loop.stop();
});
