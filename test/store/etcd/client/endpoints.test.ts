// Tier change: it is too slow for the quick tier.
import { expect, test, vi } from "vitest";
import { EtcdError, outcomeOf } from "../../../../src/store/etcd/api/index.ts";
import { Endpoints } from "../../../../src/store/etcd/rpc/client/endpoints.ts";
import { type Outcome, UnaryCall } from "../../../../src/store/etcd/rpc/client/unary.ts";
import { fakeTime } from "./fake-time.ts";

const clock = fakeTime();
const PROMISE_MS = 3_000;
const NEVER = 1e9;

/** A fake endpoint that holds its responses until the test's clock reaches `fromMs`. Its probes fail while it has no leader. */
class Server {
  readonly name: string;
  readonly calls: string[] = [];
  probes = 0;
  fromMs = 0;
  roundTripMs = 1;
  hasLeader = true;
  role: { term: number; isLeader: boolean } | undefined;
  constructor(name: string) {
    this.name = name;
  }
  later(run: () => void): { cancel(): void } {
    return clock.after(Math.max(this.roundTripMs, this.fromMs - clock.monotonicMs()), run);
  }
  close(): void {}
}

function world(...names: readonly string[]) {
  const servers = names.map((name) => new Server(name));
  const probe = (server: Server) => {
    server.probes++;
    return new Promise<boolean>((resolve) => server.later(() => resolve(server.hasLeader)));
  };
  const endpoints = new Endpoints(names, {
    clock,
    probe,
    readRole: async (server) => server.role,
    open: (url) => servers[names.indexOf(url)] as Server,
  });
  const call = (what: "read" | "write", leftMs?: number): Outcome<string>[] => {
    const outcomes: Outcome<string>[] = [];
    const send = (server: Server, done: (outcome: Outcome<string>) => void) => {
      server.calls.push(what);
      return server.later(() => done({ response: server.name }));
    };
    new UnaryCall({ endpoints, clock, isIdempotent: what === "read", context: {}, remainingMs: leftMs, send }, (o) => outcomes.push(o));
    return outcomes;
  };
  return { servers: servers as [Server, Server, Server], call, endpoints };
}

test("a first write goes past a silent endpoint, which never sees it", async () => {
  const { servers, call } = world("a", "b", "c");
  servers[0].fromMs = NEVER;
  const write = call("write");
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect([write, servers[0].calls]).toEqual([[{ response: "b" }], []]);
});

test("at an endpoint that falls silent a read moves on, and a write ends without being sent again", async () => {
  const { servers, call } = world("a", "b", "c");
  call("write");
  await vi.advanceTimersByTimeAsync(10);
  servers[0].fromMs = NEVER;
  const [write, read] = [call("write"), call("read")];
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect([write, read]).toEqual([[{ error: new EtcdError("timeoutConnectionLost") }], [{ response: "b" }]]);
  expect([servers[1].calls, servers[2].calls]).toEqual([["read"], []]);
});

test("a write that was never sent ends as not stored, and one that was as unknown", async () => {
  const [held, sent] = [world("a", "b", "c"), world("a", "b", "c")];
  sent.call("write");
  await vi.advanceTimersByTimeAsync(10);
  for (const server of [...held.servers, sent.servers[0]]) server.fromMs = NEVER;
  const writes = [held.call("write", 100), sent.call("write")];
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect(writes.flat().map((write) => "error" in write && outcomeOf(write.error))).toEqual(["notStored", "unknown"]);
});

test("an election ends no write at a follower, though another member answers first", async () => {
  const { servers, call } = world("a", "b", "c");
  call("write");
  await vi.advanceTimersByTimeAsync(10);
  for (const server of servers) server.fromMs = clock.monotonicMs() + (server.name === "a" ? 2_100 : 2_000);
  const [write, read] = [call("write"), call("read")];
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect([write, read, servers[1].calls]).toEqual([[{ response: "a" }], [{ response: "a" }], []]);
});

test("without a leader anywhere calls stay where they are", async () => {
  const { servers, call } = world("a", "b", "c");
  for (const server of servers) server.hasLeader = false;
  const [write, read] = [call("write"), call("read")];
  await vi.advanceTimersByTimeAsync(20);
  expect([write, read]).toEqual([[{ response: "a" }], [{ response: "a" }]]);
});

test("a write that is held keeps its deadline, and is not sent after it", async () => {
  const { servers, call } = world("a", "b");
  servers[0].fromMs = NEVER;
  const write = call("write", 100);
  await vi.advanceTimersByTimeAsync(100);
  expect(write).toMatchObject([{ error: { code: 4 } }]);
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect(servers.flatMap((server) => server.calls)).toEqual([]);
});

test("a single endpoint is never probed, and an idle client probes no more", async () => {
  const [alone, several] = [world("a"), world("a", "b")];
  for (const { call } of [alone, several]) call("write");
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect([alone.servers[0].probes, several.servers[1].probes, vi.getTimerCount()]).toEqual([0, 0, 0]);
});

test.each([0, 150, 300, 450, 550])(
  "a writer at a leader that loses power %i ms after a probe outlasts the slowest election",
  async (phaseMs) => {
    const { servers, call } = world("a", "b", "c");
    for (let ms = 0; ms <= phaseMs; ms += 50) {
      call("write");
      await vi.advanceTimersByTimeAsync(50);
    }
    const lostMs = clock.monotonicMs();
    for (const server of servers) server.fromMs = server.name === "a" ? NEVER : lostMs + 2_000;
    for (let write = call("write"); !write.some((outcome) => "response" in outcome); await vi.advanceTimersByTimeAsync(50)) {
      expect(clock.monotonicMs() - lostMs).toBeLessThan(2_500);
      if (write.length > 0) write = call("write");
    }
  },
);

/** Returns the outcome of a write to the endpoint `a`, which stalls for 600 ms while the others pass their probes after 330 ms. */
async function stallFirstEndpoint({ wasLeader, laterTerm }: { wasLeader: boolean; laterTerm: number }) {
  const { servers, call } = world("a", "b", "c");
  servers[0].role = { term: 1, isLeader: wasLeader };
  call("write");
  await vi.advanceTimersByTimeAsync(50);
  for (const server of servers) server.fromMs = clock.monotonicMs() + (server.name === "a" ? 600 : 330);
  for (const server of servers.slice(1)) server.role = { term: laterTerm, isLeader: false };
  const write = call("write");
  await vi.advanceTimersByTimeAsync(340);
  const [early, next] = [[...write], call("write")];
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  return { early, outcomes: [...write, ...next], sent: servers.map(({ calls }) => calls.length) };
}

test("a silent leader is left as soon as another endpoint serves in a later term, and its write is not sent again", async () => {
  const unknown = { error: new EtcdError("timeoutConnectionLost") };
  expect(await stallFirstEndpoint({ wasLeader: true, laterTerm: 2 })).toEqual({
    early: [unknown],
    outcomes: [unknown, { response: "b" }],
    sent: [2, 1, 0],
  });
});

test.each([
  ["a leader that keeps its term", { wasLeader: true, laterTerm: 1 }],
  ["a follower during an election", { wasLeader: false, laterTerm: 2 }],
])("a short stall of %s fails no write", async (_name, stall) => {
  expect(await stallFirstEndpoint(stall)).toEqual({ early: [], outcomes: [{ response: "a" }, { response: "a" }], sent: [3, 0, 0] });
});

test("a distant leader that hands over fails no write", async () => {
  const { servers, call } = world("a", "b", "c");
  Object.assign(servers[0], { roundTripMs: 300, role: { term: 1, isLeader: true } });
  const writes = [];
  for (let ms = 0; ms < 3_000; ms += 50) {
    if (ms === 1_500) for (const server of servers) server.role = { term: 2, isLeader: server.name === "b" };
    writes.push(call("write"));
    await vi.advanceTimersByTimeAsync(50);
  }
  await vi.advanceTimersByTimeAsync(PROMISE_MS);
  expect(writes.flat()).toEqual(writes.map(() => ({ response: "a" })));
});

test("a replaced leader is no longer suspect once it has passed its probe", async () => {
  const { servers, call, endpoints } = world("a", "b");
  const first = endpoints.current;
  servers[0].role = { term: 1, isLeader: true };
  servers[1].role = { term: 2, isLeader: true };
  call("write");
  await vi.advanceTimersByTimeAsync(50);
  servers[0].fromMs = clock.monotonicMs() + 500;
  call("write");
  await vi.advanceTimersByTimeAsync(400);
  const whileSilent = endpoints.isSuspect(first);
  await vi.advanceTimersByTimeAsync(200);
  expect([whileSilent, endpoints.isSuspect(first)]).toEqual([true, false]);
});
