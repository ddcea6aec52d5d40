import { describe, expect, test } from "vitest";
import type { Call } from "../../src/faults/calls/index.ts";
import {
  createAttacks,
  type FaultRecord,
  type Masters,
  Nemesis,
  type NemesisOptions,
  ServiceCheck,
  type Stage,
} from "../../src/faults/chaos/index.ts";
import type { Entry } from "../../src/faults/findings/entries.ts";
import { ClientObserver, toFaultId } from "../../src/faults/findings/index.ts";
import { COMMAND_INSTANCE, type FaultKind, LEASES, validateFault } from "../../src/faults/table/index.ts";
import { seededRandom } from "../../src/lib/base/index.ts";
import { RelayedCalls } from "../../src/testing/chaos/relayed.ts";

const CLIENT = { side: "store", user: COMMAND_INSTANCE, agent: "a" } as const;
const at = (second: number, master: string, details: object) =>
  ({ ...CLIENT, verb: "put", resource: "k", subresource: "", name: "", atMs: second * 1_000, master, source: master, ...details }) as Entry;
const call = (second: number, master: string, more = {}) => at(second, master, { kind: "call", isError: false, ...more });
const open = (second: number, master: string, more = {}) => at(second, master, { kind: "watch opened", watch: 1, selection: "", ...more });
const end = (second: number, how: string) => at(second, "m1", { kind: "watch ended", watch: 1, how });
const send = (second: number, revision: number) => at(second, "m1", { kind: "sent", watch: 1, shown: [{ name: "k", revision }] });
const store = (second: number, more = {}) => at(second, "m2", { kind: "stored", revision: second, digest: second, ...more });
const renew = (second: number, master: string) => at(second, master, { kind: "lease renewal", lease: "1" });
const grant = (second: number, lease: string) => at(second, "m1", { kind: "lease granted", lease, ttlSeconds: 5 });
/** This is a call as the relay records it. */
const relayed = (fromSecond: number, toSecond: number, master: string, more = {}) =>
  ({
    ...{
      side: "store",
      instance: COMMAND_INSTANCE,
      agent: CLIENT.agent,
      key: "k",
      method: "Put",
      isGrpc: true,
      expects: "response",
      outcome: "answered",
      master,
    },
    ...{ kind: "relayed", atMs: fromSecond * 1_000, startMs: fromSecond * 1_000, endMs: toSecond * 1_000, ...more },
  }) as unknown as Entry;
/** Each lost lock is a question for the user. The tables leave those out, and one test of their own has them. */
const listFindings = ({ findings }: ClientObserver, showsLostLocks = false): string =>
  findings.all
    .filter(({ isInconclusive = false }) => isInconclusive === showsLostLocks)
    .map(({ kind, cause, level }) => `${level}: ${cause ?? kind}`)
    .join();
const probe = (observer: ClientObserver, second: number, leases: readonly string[] = []) =>
  observer.addEvent({ kind: "probe", state: { revision: second, leases }, startMs: second * 1_000, endMs: second * 1_000 });

const CALLS = [6, 7, 8, 9].map((second) => call(second, "m1"));
const WATCH = open(1, "m1");
const REVISION = 100;

/** Plays one kind of fault from second 10 on, in virtual time, until it has met every client in the journal. */
async function play(name: string, journal: readonly Entry[], exitSecond = 300, more: Partial<NemesisOptions & Stage> = {}) {
  const faults: FaultRecord[] = [];
  const observer = new ClientObserver(() => Number.POSITIVE_INFINITY, faults);
  const isRelayed = ({ kind }: { kind: string }): boolean => kind === "relayed";
  const calls = journal.filter(isRelayed) as unknown as Call[];
  const relay = new RelayedCalls([], observer);
  const pending = journal.filter((entry) => !isRelayed(entry)).toSorted((a, b) => a.atMs - b.atMs);
  const actions: string[] = [];
  let nowMs = 0;
  const act = async (what: string): Promise<void> => void actions.push(`${nowMs / 1_000} ${what}`);
  const stage: Stage = {
    observer,
    tell: (event) => observer.addEvent(event),
    nodes: { disturb: async () => {}, restore: async () => {}, areNotReady: async () => false },
    masterCount: more.masterCount ?? 3,
    nowMs: () => nowMs,
    isOver: () => nowMs >= exitSecond * 1_000,
    waitUntil: async (condition, limitMs) => {
      for (const endMs = nowMs + limitMs; nowMs < endMs && !condition() && !stage.isOver();) {
        nowMs += 1_000;
        while (pending[0] !== undefined && pending[0].atMs <= nowMs) observer.add(pending.shift() as Entry);
        const ended = calls.filter((call) => call.endMs > nowMs - 1_000 && call.endMs <= nowMs);
        const waiting = calls
          .filter((call) => call.startMs <= nowMs && call.endMs > nowMs)
          .map((call): Call => ({ ...call, endMs: nowMs, outcome: "waiting" }));
        relay.addBatch(
          { atMs: nowMs, ended, waiting, connections: [], notSeen: [], refusals: [], stalls: [], ownResets: 0 },
          Number.POSITIVE_INFINITY,
        );
      }
      if (stage.isOver()) nemesis.stop();
    },
    readRevision: async () => REVISION,
    disturbMaster: act,
    services: more.services ?? { processes: [], disturb: act, restore: act },
    stopMaster: (name) => act(`stop ${name}`),
    setFault: (_, fault) => act(validateFault(fault) ?? `+${fault.kind}`),
    endFault: (id) => act(`-${id.split(" ")[1]}`),
  };
  const kill = (master: string): Promise<void> => {
    observer.endJournal(master);
    return act(master);
  };
  const masters: Masters = {
    names: ["m5", "m4", "m3", "m2", "m1"].slice(-stage.masterCount),
    leader: async () => "m3",
    kill,
    pause: act,
    slow: act,
    partition: (side) => act(side.join()),
    heal: () => act("heal"),
  };
  const wait = (ms: number) => stage.waitUntil(() => false, ms);
  const timing = { baseFaultMs: 2, meanIntervalMs: 2, nowMs: stage.nowMs, wait };
  const nemesis: Nemesis = new Nemesis({
    masters,
    attacks: createAttacks([name], stage),
    random: seededRandom(1),
    ...timing,
    faults,
    ...more,
    onCovered: async () => nemesis.stop(),
  });
  await wait(9_000);
  await nemesis.run();
  for (const entry of pending) observer.add(entry);
  if (stage.isOver()) observer.addEvent({ kind: "exit", instance: COMMAND_INSTANCE, atMs: exitSecond * 1_000 });
  observer.finish(exitSecond * 1_000, () => [], false);
  const outcomes = nemesis.faults.flatMap(({ outcome }) => outcome ?? []);
  const coverage = nemesis.coverageOf(name.replace("-leader", " leader"));
  const untried = outcomes.some(({ hadEffect }) => hadEffect) ? "" : (outcomes[0]?.whyNot ?? coverage);
  return {
    actions: actions.join(", "),
    findings: listFindings(observer),
    text: observer.findings.all[0]?.text,
    untried,
    coverage,
    nemesis,
  };
}

describe("a long fault", () => {
  test.each([
    ["long-kill", "a watch moves", [WATCH, open(12, "m2")], ""],
    ["long-kill", "a watch returns with its master", [WATCH, open(45, "m1", { after: 5 })], "failure: one endpoint"],
    ["long-kill", "a later test starts a new watch there", [WATCH, open(45, "m1")], "not judged: one endpoint"],
    [
      "long-kill",
      "only another client's watch moves",
      [WATCH, open(12, "m2", { user: "b" }), at(13, "m2", { kind: "watch ended", watch: 1 }), open(45, "m1", { after: 5 })],
      "failure: one endpoint",
    ],
    ["long-kill", "calls return with their master", [...CALLS, call(45, "m1")], "not judged: one endpoint"],
    ["long-kill", "they do so although they know another", [call(1, "m2"), ...CALLS, call(45, "m1")], "observation: no failover"],
    ["long-pause", "calls move", [...CALLS, call(15, "m2")], ""],
    ["long-pause", "a call waits", [...CALLS, relayed(10, 71, "m1"), call(71, "m1")], "failure: no deadline"],
    ["long-pause", "a call waits while another is served", [...CALLS, relayed(10, 71, "m1"), call(15, "m2")], "failure: no deadline"],
    ["long-pause", "a deadline outlasts it", [call(9, "m1"), relayed(10, 80, "m1", { hasDeadline: true })], "failure: long wait"],
    ["long-pause", "a rare call waits", [call(9, "m1"), relayed(12, 99, "m1")], "failure: no deadline"],
    ["long-pause", "a call is given up", [...CALLS, relayed(10, 15, "m1", { outcome: "cancelled" }), call(15, "m2")], ""],
    ["long-pause", "a call waits for a lock", [...CALLS, relayed(10, 99, "m1", { expects: "nothing" }), call(15, "m2")], ""],
    ["long-pause", "a call waits at another master", [...CALLS, relayed(10, 99, "m2"), call(15, "m2")], "failure: long wait"],
    [
      "long-pause",
      "a call of the API waits",
      [...CALLS, relayed(10, 101, "m1", { isGrpc: false }), call(101, "m1")].map((entry) => ({
        ...entry,
        side: "api" as const,
      })),
      "warning: no deadline",
    ],
    ["long-pause", "a call over HTTP waits", [...CALLS, relayed(10, 71, "m1", { isGrpc: false }), call(71, "m1")], "warning: no deadline"],
    [
      "long-pause",
      "a renewal waits",
      [call(9, "m1", { verb: "renew" }), relayed(10, 71, "m1", { expects: "renewal" })],
      "failure: no pings",
    ],
    ["long-pause", "a call that bypassed the relay returns", [...CALLS, call(71, "m1")], "observation: no failover"],
    ["long-pause", "a caller is idle", [call(9, "m1")], ""],
    ["long-pause", "a watch waits", [WATCH, send(71, REVISION)], "failure: no pings"],
    [
      "long-pause",
      "a watch waits, and its client calls only after an event",
      [WATCH, ...CALLS, send(71, REVISION), call(72, "m2")],
      "failure: no pings",
    ],
    [
      "long-pause",
      "a watch of the API waits",
      [WATCH, send(101, REVISION)].map((entry) => ({ ...entry, side: "api" as const })),
      "warning: no pings",
    ],
    [
      "long-pause",
      "a watch at the gateway waits",
      [WATCH, relayed(1, 1, "m1", { expects: "opening", isGrpc: false }), send(71, REVISION)],
      "warning: no pings",
    ],
    ["long-pause", "a watch was closed", [WATCH, send(71, REVISION), end(72, "by the client")], ""],
    ["long-cut", "a watch waits", [WATCH, send(41, REVISION)], "failure: no leader required"],
    ["long-cut", "a watch without events waits", [WATCH, send(41, REVISION + 1)], "warning: no leader required"],
    ["long-cut", "a watch is closed", [WATCH, end(12, "by the client")], ""],
    ["all-down", "calls return", [...CALLS, call(50, "m2")], ""],
  ])("%s: %s", async (name, _, journal, findings) => {
    expect((await play(name, [...journal, call(200, "m2")])).findings).toBe(findings);
  });

  const calls = (seconds: readonly number[], key: (second: number) => string) => seconds.map((at) => call(at, "m1", { resource: key(at) }));
  const BEATS = calls([6, 7, 8, 9, 50, 51], () => "jobs/heartbeat");
  test.each([
    ["its calls never return", CALLS, "not judged: gave up"],
    ["only its heartbeat returns, in the same directory", [...BEATS, ...calls([6, 7, 8, 9], () => "jobs/counter")], "not judged: gave up"],
    ["it wrote a new key each time", [...BEATS, ...calls([6, 7, 8, 9], (second) => `results/${second}`)], "not judged: gave up"],
    ["it goes on with further new keys", [...BEATS, ...calls([6, 7, 8, 9, 52], (second) => `results/${second}`)], ""],
    ["it ran every 4 s", [...BEATS, ...calls([-4, 0, 4, 8], () => "slow")], "not judged: gave up"],
    ["it had left those keys before", [...BEATS, ...calls([1, 2, 3, 4], () => "old")], ""],
    ["the call was rare", [...BEATS, ...calls([2, 9], () => "other")], ""],
    ["it only reread the keys of its watch", [WATCH, ...CALLS.map((entry) => ({ ...entry, verb: "read" })), open(45, "m2")], ""],
  ])("may have made a client give up: %s", async (_, journal, findings) => {
    expect((await play("all-down", journal)).findings).toBe(findings);
  });

  test("hits two of five masters at once", async () => {
    const watches = ["m1", "m2", "m3"].flatMap((master) => [
      open(1, master, { user: master }),
      open(12, "m5", { user: master, watch: master }),
    ]);
    expect((await play("long-kill", watches, 300, { masterCount: 5 })).actions).toMatch(/^10 m3, 10 m2, 12 heal/);
  });

  test("takes the leases of one replica of each service at once", async () => {
    const processes = ["a-1", "a-2", "b-1"].map((name) => ({ instance: `service:${name}`, service: name.slice(0, 1) }));
    const journal = processes.map(({ instance }) =>
      store(9, { side: "api", resource: LEASES, name: instance, leaseSeconds: 5, user: instance }),
    );
    const { actions } = await play("lease-loss", journal, 300, { services: { processes } as never });
    expect(actions).toMatch(/^10 \+renewals-withheld, 10 \+renewals-withheld, \d+ -/);
  });

  test("is played again after a stall, but no more often than the run has announced", async () => {
    const { nemesis, coverage } = await play("kill-leader", CALLS, 900, { isBreached: () => true });
    expect([nemesis.faults.length, nemesis.plan.playsMax, nemesis.remaining, coverage]).toEqual([3, 3, 0, "met"]);
  });

  test("proves nothing if the command exits before its limit, but keeps the evidence of a command that exits after it", async () => {
    expect(await play("long-cut", [WATCH], 20)).toMatchObject({ findings: "", coverage: "due" });
    expect((await play("long-pause", [...CALLS, relayed(10, 71, "m1")], 72)).findings).toBe("failure: no deadline");
  });

  const lease = (second: number) => store(second, { side: "api", resource: LEASES, leaseSeconds: 5 });
  test.each([
    ["long-cut", [WATCH, open(1, "m2", { user: "b" }), open(12, "m3", { user: "b" })], "10 m2, 12 heal, 13 m1, 43 heal"],
    ["long-kill", [WATCH, call(9, "m1"), open(12, "m2")], "10 m1, 12 heal"],
    ["rolling-restart", CALLS, "10 stop m2, 10 heal, 10 stop m1, 10 heal, 10 stop m3, 10 heal, 10 heal"],
    ["majority-down", CALLS, "10 m3, 10 m2, 40 heal"],
    [
      "compaction",
      [WATCH, open(14, "m2")],
      "10 +watch-silent, 12 +watch-expire, 12 -watch-silent, 16 -watch-expire, 16 -watch-silent, 16 heal",
    ],
    [
      "watch-drop",
      [WATCH, end(13, "cleanly"), open(13, "m2"), open(16, "m3")],
      "10 +watch-silent, 12 +watch-end, 12 -watch-end, 15 +watch-end, 15 -watch-end, 15 -watch-silent, 18 heal",
    ],
    ["lease-loss", [lease(20)], "20 +renewals-withheld, 30 -renewals-withheld, 30 heal"],
    ["lease-loss", CALLS, ""],
  ])("%s aims at each client, and ends with its answer", async (name, journal, actions) => {
    expect((await play(name, journal)).actions).toBe(actions);
  });
});

const asReplica = (number: number, entries: readonly Entry[]) => entries.map((entry) => ({ ...entry, user: `replica-${number}` }));

describe("a client whose calls alternate between masters", () => {
  const TURNS = [
    ...[5, 6, 7, 8, 9].map((second) => call(second, second % 2 === 0 ? "m2" : "m1")),
    ...[14, 41, 71].map((second) => call(second, "m2")),
  ];
  const fail = (seconds: readonly number[], tookMs: number, instance = "replica-1") =>
    seconds.flatMap((second) => [
      relayed(second - tookMs / 1_000, second, "m1", { outcome: "failed", instance }),
      relayed(second, second + 0.1, "m2", { instance }),
    ]);
  const EACH_SECOND = Array.from({ length: 31 }, (_, i) => 10 + i);
  const heartbeats = EACH_SECOND.map((second) => relayed(second + 0.5, second + 0.5, "m2", { key: "heartbeat" }));
  const refusals = (more = {}) =>
    EACH_SECOND.map((second) => relayed(second, second, "m1", { outcome: "failed", key: `jobs/${second}`, ...more }));

  test("has not left while some stall, so the fault is held and their share is reported", async () => {
    expect(await play("long-cut", [...TURNS, ...fail([21, 28, 35], 7_000, COMMAND_INSTANCE)])).toMatchObject({
      actions: "10 m1, 40 heal",
      findings: "observation: stalled calls",
      text: expect.stringContaining("3 of 6 calls stall, such as Put of k"),
      coverage: "met",
    });
  });

  test("holds only the first round to the limit", async () => {
    const turns = Array.from({ length: 60 }, (_, i) => call(1 + i, ["m1", "m2", "m3"][i % 3] as string));
    const watcher = (master: string, second: number) => [
      open(1, master, { user: master }),
      open(second, "m3", { user: master, watch: master }),
    ];
    const { actions } = await play("long-cut", [...turns, ...watcher("m1", 12), ...watcher("m2", 43)]);
    expect(actions).toBe("10 m1, 40 heal, 41 m2, 43 heal");
  });

  test("has an outage if one kind of call is refused at once through the whole fault", async () => {
    expect(await play("long-cut", [...TURNS, ...heartbeats, ...refusals()])).toMatchObject({
      findings: "failure: stalled calls",
      text: expect.stringMatching(/^had every Put of jobs\/\* fail for 30 s \(31 calls, the last at m1\) while m1 was cut off/),
    });
    expect((await play("long-cut", [...TURNS, ...refusals({ isGrpc: false })])).findings).toBe("warning: no failover");
    expect((await play("long-cut", [...TURNS, ...refusals({ isProbe: true })])).findings).toBe("");
  });

  test.each([
    ["long-cut", "stalls only at first", asReplica(1, [...TURNS, ...fail([19, 20, 21], 7_000)]), "observation: stalled calls"],
    ["long-cut", "requires a leader", asReplica(1, [...TURNS, ...fail([21, 28, 35], 0)]), ""],
    ["long-pause", "stalls until its pings fail", asReplica(1, [...TURNS, ...fail([20, 25, 30], 5_000)]), "observation: stalled calls"],
    ["long-pause", "may be probing to the end", asReplica(1, [...TURNS, ...fail([20, 40, 69], 5_000)]), "observation: stalled calls"],
    ["long-kill", "is a lone command", TURNS, ""],
    ["long-kill", "is one replica", asReplica(1, TURNS), ""],
  ])("%s: %s", async (name, _, journal, findings) => {
    expect((await play(name, journal)).findings).toBe(findings);
  });
});

describe("a fault counts only with its effect", () => {
  const hit = (second: number, kind: FaultKind) => at(second, "m1", { kind: "fault", fault: toFaultId(kind, CLIENT) });

  test.each([
    ["lease-loss", [grant(1, "1"), renew(9, "m1"), hit(12, "renewals-withheld")], "no lease ended for lack of a renewal"],
    ["lease-loss", CALLS, "no target"],
    ["compaction", [WATCH, end(11, "by the client")], "no revision was refused"],
    ["compaction", [WATCH, hit(13, "watch-expire")], ""],
    ["lost-response", [store(9)], "no write was stored"],
    ["overload", CALLS, "no call was refused"],
    ["long-pause", [call(9, "m1")], "no call needed that master"],
    ["long-pause", [...CALLS, call(15, "m2")], ""],
    ["kill-leader", [], "no client used those masters"],
    ["kill-leader", CALLS, ""],
  ])("%s, case %#", async (name, journal, untried) => {
    expect((await play(name, journal)).untried).toBe(untried);
  });

  test("and can be repeated until it has one", async () => {
    const { actions, untried } = await play("overload", [...CALLS, call(15, "m1"), hit(17, "read-error")], 300, {
      repeatsIneffective: true,
    });
    expect([actions.match(/heal/g)?.length, untried]).toEqual([2, ""]);
  });
});

/** Each revision is committed in the second of its number. A fault lasts from second 10 to 15, and all leases are gone at second 20. */
function observe(journal: readonly Entry[], { preventsRenewal = false, endSecond = 60, showsLostLocks = false } = {}): string {
  const observer = new ClientObserver((revision) => revision * 1_000);
  for (const entry of journal.filter(({ atMs }) => atMs < 20_000)) observer.add(entry);
  observer.endJournal("m1");
  probe(observer, 20);
  for (const entry of journal.filter(({ atMs }) => atMs >= 20_000)) observer.add(entry);
  observer.finish(endSecond * 1_000, (fromMs) => (fromMs < 15_000 ? [{ name: "kill", preventsRenewal }] : []), false);
  return listFindings(observer, showsLostLocks);
}

describe("a client that", () => {
  const register = (second: number, lease: string, resource: string) => store(second, { lease, resource });
  const RENEWED = [grant(1, "1"), register(2, "1", "up/a"), renew(9, "m1")];
  const LOCKED = [grant(2, "1"), store(3, { resource: "lock", lease: "1", isGuarded: true })];
  const LEADING = store(3, { side: "api", resource: LEASES, leaseSeconds: 5 });
  const LOST = [store(2), at(2, "m2", { kind: "fault", fault: toFaultId("write-timeout", CLIENT) })];
  const COMPACTED = at(1, "m1", { kind: "fault", fault: toFaultId("watch-expire", CLIENT) });
  const close = (second: number, master: string, lease = "1") => at(second, master, { kind: "keep-alive ended", lease, isByClient: true });
  const refusal = (second: number, after = 5) => [open(second, "m1", { after }), end(second, "expired")];
  const errors = (everyMs: number, keys = ["k"]) =>
    Array.from({ length: 100 }, (_, i) => call(1 + (i * everyMs) / 1_000, "m1", { isError: true, resource: keys[i % keys.length] }));

  test.each([
    ["loses its keep-alive stream", RENEWED, "not judged: keep-alive not reopened"],
    ["closes the stream itself", [...RENEWED, close(9, "m1")].map((entry) => ({ ...entry, source: "m3" })), "not judged: lease expired"],
    ["takes a new lease for its key", [...RENEWED, grant(21, "2"), register(22, "2", "up/b")], "observation: lease expired"],
    ["takes one for other keys", [...RENEWED, grant(21, "2"), register(22, "2", "other/a")], "not judged: keep-alive not reopened"],
    [
      "revokes it long after it has expired",
      [...RENEWED, at(30, "m2", { kind: "lease revocation", lease: "1" })],
      "not judged: keep-alive not reopened",
    ],
    ["had no key on it", [grant(1, "1"), renew(9, "m1")], "observation: lease expired"],
    ["revokes its lease", [...RENEWED, at(12, "m2", { kind: "lease revocation", lease: "1" }), store(25)], ""],
    ["writes after its lock is gone", [...LOCKED, store(5), store(25)], "warning: unfenced write"],
    ["writes another key after a lease that it never renewed is gone", [...LOCKED, store(25)], ""],
    ["does so after a renewed lease is gone", [...LOCKED, renew(19, "m2"), store(25)], "warning: unfenced write"],
    ["does so with a comparison", [...LOCKED, store(5), store(25, { isGuarded: true })], ""],
    ["also wrote that key without a lock", [store(1), ...LOCKED, store(5), store(25)], ""],
    ["has locked again", [...LOCKED, store(5), store(22, { resource: "lock2", lease: "2", isGuarded: true }), store(25)], ""],
    ["writes while its Lease lasts", [LEADING, store(8, { side: "api" })], ""],
    [
      "writes after its Lease has run out",
      [store(1, { side: "api", verb: "create" }), LEADING, store(10, { side: "api" })],
      "warning: unfenced write",
    ],
    ["repeats a write whose response was lost", [...LOST, store(3, { digest: 2, resource: "k2" })], "observation: duplicate write"],
    ["always writes that value", [store(1, { digest: 2 }), ...LOST, store(3, { digest: 2, resource: "k2" })], ""],
    ["goes on to its next write", [...LOST, store(3)], ""],
    ["repeats a refused revision", [COMPACTED, ...[1, 6, 11].flatMap((second) => refusal(second))], "failure: ignored compaction"],
    ["does so after a real compaction", [1, 6, 11].flatMap((second) => refusal(second)), "failure: ignored compaction"],
    ["meets several compactions", [1, 6, 11].flatMap((second) => refusal(second, second)), ""],
    ["retries as fast as a slow machine allows", errors(70), "observation: no backoff"],
    ["retries every 100 ms", errors(100), ""],
    ["has four loops that each retry every 100 ms", errors(25, ["a", "b", "c", "d"]), ""],
    ["has two loops that each retry every 20 ms", errors(10, ["a", "b"]), "observation: no backoff"],
    ["has several streams refused in turn", errors(70, [""]), ""],
    ["reopens a refused stream at once", errors(10, [""]), "observation: no backoff"],
    ["has many concurrent calls fail", errors(0), ""],
    ["reads an old state", [at(9, "m1", { kind: "serializable read", revision: 5 })], "warning: stale reads"],
    ["reads a recent state", [at(9, "m1", { kind: "serializable read", revision: 8 })], ""],
  ])("%s", (_, journal, findings) => {
    expect(observe(journal)).toBe(findings);
  });

  test("could not renew its lease is still asked why it took no new one", () => {
    expect(observe(RENEWED, { preventsRenewal: true })).toBe("not judged: lease expired");
  });

  const lease = (second: number, more = {}) => ({ ...LEADING, atMs: second * 1_000, ...more });
  const RELEASED = { leaseSeconds: 0 };
  test.each([
    ["lets its lock expire", LOCKED, true],
    ["releases it", [...LOCKED, at(12, "m2", { kind: "deletion", resource: "lock", isStored: true })], false],
    ["revokes its lease just as a poll misses that", [...LOCKED, at(20.1, "m2", { kind: "lease revocation", lease: "1" })], false],
    ["revokes it long afterwards", [...LOCKED, at(30, "m2", { kind: "lease revocation", lease: "1" })], true],
    ["lets its Lease run out", [LEADING], true],
    ["renews it too late", [LEADING, lease(12), lease(13, RELEASED)], true],
    ["has it taken away", [LEADING, lease(4, { user: "b" }), lease(5, { user: "b", ...RELEASED })], true],
    ["hands it over", [LEADING, lease(4, RELEASED), lease(5, { user: "b" }), lease(6, { user: "b", ...RELEASED })], false],
  ])("%s has lost a lock while it lived: %#", (_, journal, isLost) => {
    expect(observe(journal, { showsLostLocks: true })).toBe(isLost ? "not judged: two holders" : "");
  });
});

describe("a holder that is paused from second 10 to 60, and loses its lease at second 20", () => {
  const claim = (second: number, replica: number) =>
    asReplica(replica, [
      grant(second, `0${replica}`),
      store(second, { resource: `job/${replica}`, lease: `0${replica}`, isGuarded: true }),
    ]);
  const release = (second: number) => asReplica(1, [call(second, "m1"), at(second, "m1", { kind: "lease revocation", lease: "01" })]);

  /** The masters are healed, and the check is concluded, only at second 62. */
  async function pauseHolder(journal: readonly Entry[]) {
    const fault = { startMs: 10_000, endMs: 60_000, healedMs: 62_000, services: ["replica-1"] };
    const observer = new ClientObserver(() => Number.POSITIVE_INFINITY, [fault]);
    const renewal = at(9, "m1", { kind: "lease renewal", lease: "01" });
    const pending = [...claim(2, 1), ...asReplica(1, [...CALLS, renewal]), ...journal];
    const processes = [1, 2].map((number) => ({ instance: `replica-${number}`, service: "replica" }));
    let nowMs = 0;
    const advance = (second: number): void => {
      nowMs = second * 1_000;
      while (pending[0] !== undefined && pending[0].atMs <= nowMs) observer.add(pending.shift() as Entry);
    };
    const stage = {
      observer,
      tell: observer.addEvent.bind(observer),
      services: { processes },
      nowMs: () => nowMs,
      waitUntil: async () => {},
    } as unknown as Stage;
    advance(10);
    const check = new ServiceCheck(stage, { instance: "replica-1", service: "replica" }, "pause");
    check.begin();
    advance(20);
    probe(observer, 20);
    check.hasLostLeases();
    advance(60);
    check.end();
    advance(62);
    const { hadEffect } = await check.conclude();
    advance(120);
    observer.finish(nowMs, () => [{ name: "pause@holder", preventsRenewal: false, services: ["replica-1"] }], false);
    return hadEffect ? listFindings(observer).replace(/,?not judged: lease expired/, "") : "no effect";
  }

  test("with a lease that it has not renewed yet is outlasted too, or the fault has missed its aim", () => {
    const observer = new ClientObserver(() => 0);
    for (const entry of claim(2, 1)) observer.add(entry);
    const stage = { observer, services: { processes: [] }, nowMs: () => 10_000 } as unknown as Stage;
    const check = new ServiceCheck(stage, { instance: "replica-1", service: "replica" }, "pause");
    expect([check.hasLostLeases(), check.missedLock]).toEqual([false, expect.stringContaining("replica-1 kept its lock")]);
    probe(observer, 20);
    expect([check.hasLostLeases(), check.missedLock]).toEqual([true, undefined]);
  });

  test.each([
    ["releases the lock as it wakes, and then waits", [claim(21, 2), release(60.5)], ""],
    ["works on after it wakes", [claim(21, 2), asReplica(1, [call(61, "m1")]), release(70)], "observation: two holders"],
    ["never calls again", [claim(21, 2)], "observation: lock not released,not judged: gave up"],
    ["has a standby that does nothing", [release(60.5)], "not judged: no takeover"],
    ["goes on calling, because the signal has missed it", [asReplica(1, [call(15, "m1")]), claim(21, 2)], "no effect"],
  ])("%s", async (_, journal, findings) => {
    expect(await pauseHolder(journal.flat())).toBe(findings);
  });
});

describe("a lock that expires at second 20", () => {
  const claim = (second: number, replica: number, resource: string) =>
    asReplica(replica, [grant(second, `0${replica}`), store(second, { resource, lease: `0${replica}`, isGuarded: true })]);
  const release = (second: number, replica: number, resource: string) =>
    asReplica(replica, [at(second, "m2", { kind: "deletion", resource, isStored: false })]);

  test.each([
    ["is released long after its takeover", [claim(2, 1, "job"), claim(21, 2, "job"), release(30, 1, "job")], true],
    ["is taken before the expiry is noticed", [claim(2, 1, "job"), claim(19, 2, "job"), release(30, 1, "job")], true],
    ["follows etcd's recipe", [claim(2, 1, "job/1"), claim(21, 2, "job/2"), release(30, 1, "job/1")], true],
    ["is released in time", [claim(2, 1, "job"), claim(21, 2, "job"), release(21, 1, "job")], false],
    ["is not taken again", [claim(2, 1, "job"), claim(21, 2, "other"), release(30, 1, "job")], false],
    [
      "was only awaited",
      [claim(2, 3, "job/3"), claim(3, 1, "job/1"), claim(21, 2, "job/2"), release(21, 3, "job/3"), release(30, 1, "job/1")],
      false,
    ],
  ])("%s", (_, journal, isReported) => {
    expect(observe(journal.flat())).toBe(isReported ? "observation: two holders" : "");
  });

  test.each([
    ["is never released after its takeover", [claim(2, 1, "job/1"), claim(21, 2, "job/2")], "observation: lock not released"],
    [
      "is read again, and has its new holder",
      [claim(2, 1, "job"), claim(21, 2, "job"), asReplica(1, [at(22, "m2", { kind: "read", shown: [{ name: "job", revision: 99 }] })])],
      "",
    ],
    ["is asked for again instead", [claim(2, 1, "job/1"), claim(21, 2, "job/2"), claim(22, 1, "job/1")], ""],
  ])("%s", (_, journal, findings) => {
    expect(observe(journal.flat())).toBe(findings);
  });

  test.each([
    ["runs on", undefined, true, "observation: lock not released"],
    ["has exited in time", 19, false, ""],
    ["has exited late", 30, false, "observation: lock not released"],
  ])("has a former holder that %s", (_, exitSecond, isAwaited, findings) => {
    const observer = new ClientObserver(() => 0);
    for (const entry of [...claim(2, 1, "job/1"), ...claim(3, 2, "job/2")]) observer.add(entry);
    if (exitSecond !== undefined) observer.addEvent({ kind: "exit", instance: "replica-1", atMs: exitSecond * 1_000 });
    probe(observer, 20, ["02"]);
    expect(observer.mayStillWorkUnderLostLock({ ...CLIENT, user: "replica-1" })).toBe(isAwaited);
    observer.finish(60_000, () => [], false);
    expect(listFindings(observer)).toBe(findings);
    expect(listFindings(observer, true)).toBe(findings && "not judged: two holders");
  });

  test("was not lost if its key had moved to another lease while the first one still lived", () => {
    const observer = new ClientObserver(() => 0);
    for (const entry of [...claim(2, 1, "job"), ...claim(5, 2, "job")]) observer.add(entry);
    probe(observer, 6, ["01", "02"]);
    probe(observer, 20, ["02"]);
    for (const entry of release(30, 1, "job")) observer.add(entry);
    expect(listFindings(observer)).toBe("");
  });
});
