import { describe, expect, test } from "vitest";
import {
  compileInvariants,
  differences,
  InvariantChecker,
  type Invariants,
  type Item,
  idOf,
  learnReference,
  omissionsOf,
  type Phase,
  plansFor,
  type Reference,
  surplusDeletions,
} from "../../src/faults/search/index.js";
import { type ClientEvent, FAULT_KINDS, LEASES, problemOf, rowOf } from "../../src/faults/table/index.js";

const uid = (n: number): string => `00000000-0000-0000-0000-${String(n).padStart(12, "0")}`;
const object = (resource: string, name: string, body = {}, metadata = {}): Item => ({
  resource,
  name: `default/${name}`,
  text: JSON.stringify({ metadata: { name, ...metadata }, ...body }),
  isLeased: false,
});
const key = (name: string, text: string, isLeased = false): Item => ({ resource: "", name, text, isLeased });
const snapshot = (...items: readonly Item[]) => new Map(items.map((item) => [idOf(item), item]));
const phase = (items: readonly Item[], more: Partial<Phase> = {}): Phase => ({
  snapshot: snapshot(...items),
  events: [],
  changes: [],
  watches: [],
  longestPauseMs: 0,
  hasExited: false,
  ...more,
});
function referenceOf(run: (n: number) => readonly Phase[]): Reference {
  const learned = learnReference([1, 2, 3].map(run));
  if (learned.kind !== "agreed") throw new Error(JSON.stringify(learned));
  return learned.reference;
}
/** What differs from three runs that ended in `state(n)`. */
function compare(state: (n: number) => readonly Item[], actual: readonly Item[]): readonly string[] {
  const { lens } = referenceOf((n) => [phase(state(n))]);
  return differences(snapshot(...state(1)), snapshot(...actual), lens).map((d) => `${d.object} ${d.path}: ${d.expected} -> ${d.actual}`);
}

describe("states", () => {
  test("differ in a field that all runs agree on, and not in one that varies", () => {
    const claim = (n: number, size = "15Gi") => [object("claims", "data", { spec: { size, password: `random-${n}` } })];
    expect(compare(claim, claim(4))).toEqual([]);
    expect(compare(claim, claim(4, "10Gi"))).toEqual(["claims/default/data spec.size: 15Gi -> 10Gi"]);
  });

  test("do not differ in times, counters, nodes, or the order of conditions, even if the runs agreed on them", () => {
    const pod = (at: string, n: number, types: readonly string[]) => [
      object(
        "pods",
        "a",
        { spec: { nodeName: `node-${n}` }, status: { startTime: at, conditions: types.map((type) => ({ type })) } },
        { generation: n },
      ),
    ];
    expect(compare(() => pod("2026-01-01T00:00:00Z", 1, ["A", "B"]), pod("2027-02-02T01:01:01.5+02:00", 2, ["B", "A"]))).toEqual([]);
  });

  test("do not differ in the order of named elements", () => {
    const service = (...names: readonly string[]) => [object("services", "a", { spec: { ports: names.map((name) => ({ name })) } })];
    expect(compare(() => service("a", "b"), service("b", "a"))).toEqual([]);
    expect(compare(() => service("a", "b"), service("a"))).toEqual(["services/default/a spec.ports[b].name: b -> (absent)"]);
  });

  test("match random names by their owner, and count them", () => {
    const owned = (name: string) => object("pods", name, {}, { generateName: "web-", ownerReferences: [{ uid: uid(1) }] });
    const state = (n: number) => [object("sets", "web", {}, { uid: uid(1) }), owned(`web-${n}`)];
    expect(compare(state, state(4))).toEqual([]);
    expect(compare(state, [...state(4), owned("web-5")])).toEqual(["pods/default/web-* of sets/default/web : exists -> 2 exist"]);
  });

  test("show a UID that belongs to an earlier object of the same name", () => {
    const state = (n: number, noted = n) => [
      object("sites", "a", {}, { uid: uid(n) }),
      object("secrets", "a", { data: { of: uid(noted) } }),
    ];
    expect(compare(state, state(4))).toEqual([]);
    expect(compare(state, state(4, 9))).toEqual(["secrets/default/a data.of: <UID of sites/default/a> -> <UID of no present object>"]);
  });

  test("ignore a field whose own name is random", () => {
    const state = (n: number) => [object("configmaps", "a", { data: { [`seen-${n}`]: "yes" } })];
    expect(compare(state, state(4))).toEqual([]);
  });

  test("count keys with a lease, whoever holds them", () => {
    const leader = (name: string) => key(`leaders/${name}`, name, true);
    expect(compare(() => [leader("a")], [leader("b")])).toEqual([]);
    expect(compare(() => [leader("a")], [leader("a"), leader("c")])).toEqual(["leaders/* with a lease : exists -> 2 exist"]);
  });

  test("leave out Events, Leases and older leader locks", () => {
    const lock = object("configmaps", "lock", {}, { annotations: { "control-plane.alpha.kubernetes.io/leader": "x" } });
    expect(compare(() => [], [object("events", "e"), object(LEASES, "l"), lock])).toEqual([]);
  });

  test("of runs with different objects are no reference", () => {
    const learned = learnReference([1, 2, 3].map((n) => [phase([]), phase(n === 2 ? [key("a", "1")] : [])]));
    expect(learned).toMatchObject({ kind: "differ", phase: 1 });
  });
});

const event = (fields: object): ClientEvent =>
  ({ side: "api", user: "program", verb: "", resource: "secrets", subresource: "", name: "", atMs: 0, ...fields }) as ClientEvent;
const wrote = (verb: string, name: string, more = {}) =>
  event({ kind: "write", verb, name: verb === "create" ? "" : name, outcome: "stored", changed: [{ name, revision: 1 }], ...more });

test("more deletions than without faults are an alarm, and fewer are none", () => {
  const deletion = wrote("delete", "default/a");
  const reference = referenceOf(() => [phase([object("secrets", "a")], { events: [deletion] })]);
  expect([[], [deletion]].map((events) => surplusDeletions(reference, events))).toEqual([undefined, undefined]);
  expect(surplusDeletions(reference, [deletion, deletion])?.differences).toEqual([
    { object: "secrets/default/a", path: "", expected: "deleted once", actual: "deleted 2 times" },
  ]);
});

test("what only a hidden state leads to may be missing, but not be left over", () => {
  const [set, claim] = [object("sets", "db"), object("claims", "db-1")];
  const reference = referenceOf(() => [phase([]), phase([set, claim]), phase([claim]), phase([set, claim])]);
  const watch = { side: "api", resource: "sets" } as const;
  const alarms = (from: number, to: number, actual: readonly Item[]) => {
    const actions = [
      { before: from, do: "hold", watch },
      { after: to, do: "release", fault: { kind: "watch-expire", side: "api" } },
    ] as const;
    const isOmission = omissionsOf(reference, { kind: "watch-expire", text: "", actions });
    const found = differences(reference.checkpoints[to]?.snapshot ?? new Map(), snapshot(...actual), reference.lens);
    return found.filter((one) => !isOmission(one)).map((one) => one.object);
  };
  expect(alarms(1, 2, [])).toEqual([]);
  expect(alarms(1, 2, [set])).toEqual(["sets/default/db"]);
  expect(alarms(1, 1, [set])).toEqual(["claims/default/db-1"]);
  expect(alarms(2, 3, [claim])).toEqual(["sets/default/db"]);
});

describe("plans", () => {
  const watches = [
    { side: "api", resource: "secrets" },
    { side: "api", resource: "pods" },
  ] as const;
  const sent = (isGone: boolean) => event({ kind: "sent", shown: [{ name: "default/a", revision: 1, ...(isGone && { isGone }) }] });
  const a = object("secrets", "a");
  const operator = (list: object) => (n: number) => [
    phase([], {
      watches,
      events: [event({ kind: "read", shown: [], ...list }), wrote("update", "default/l", { resource: LEASES, holder: "x" })],
    }),
    phase([a], {
      watches,
      events: [sent(false), wrote("create", "default/a"), ...Array.from({ length: n + 1 }, () => wrote("update", "default/a"))],
    }),
    phase([], { watches, events: [sent(true), wrote("delete", "default/a")] }),
  ];
  const candidate = (n: number) => {
    const own = { side: "store", resource: `locks/${n}`, name: "" } as const;
    const events = [event({ ...own, kind: "lease granted", lease: "1" }), event({ ...own, kind: "watch opened", acceptsFragments: true })];
    return [phase([key(own.resource, "", true)], { watches: [own], events: [...events, wrote("txn", own.resource, own)] })];
  };
  const plans = plansFor(referenceOf(operator({ acceptsStale: true })));
  const storePlans = plansFor(referenceOf(candidate));
  const faultsOf = (some: typeof plans) =>
    some.flatMap(({ actions }) => actions.flatMap((action) => ("fault" in action ? [action.fault] : [])));

  test("try every fault of the table, and each is valid", () => {
    expect(new Set([...plans, ...storePlans].map(({ kind }) => kind))).toEqual(new Set(FAULT_KINDS));
    const problems = faultsOf([...plans, ...storePlans]).map((fault) =>
      problemOf({ ...fault, user: "program", ...(rowOf(fault.kind).needs === "revision" && { revision: 1 }) }),
    );
    expect(problems.filter(Boolean)).toEqual([]);
  });

  test("aim at the n-th write of an object, if every run made it, and never at a Lease", () => {
    const kills = faultsOf(plans).filter(({ kind }) => kind === "kill");
    expect(kills.map(({ verb, name, skip }) => [verb, name, skip])).toEqual([
      ["delete", "default/a", 0],
      ["create", undefined, 0],
      ["update", "default/a", 0],
      ["update", "default/a", 1],
    ]);
  });

  test("know a key with a random part by its folder", () => {
    expect(new Set(faultsOf(storePlans).flatMap(({ target }) => target ?? []))).toEqual(new Set(["locks/", "locks/*"]));
  });

  test("begin with one of each promising kind", () => {
    expect(plans.slice(0, 3).map(({ text }) => text)).toEqual([
      'killed after its write 4, "delete secrets/default/a"',
      "its watch of secrets is silent during steps 1 to 2, then expires",
      "it restarts at the end, and its lists show the moment before it deleted secrets/default/a",
    ]);
  });

  test("send no client back in time that reads consistently", () => {
    expect(plansFor(referenceOf(operator({}))).filter(({ kind }) => kind === "stale-list")).toEqual([]);
  });
});

describe("invariants", () => {
  const compiled = (expression: string) => compileInvariants([expression], ["pods", "web-sites.example.com"]);
  const check = (expression: string, ...revisions: readonly (readonly [number, Item, boolean?])[]) =>
    new InvariantChecker(compiled(expression) as Invariants, new Map()).check(
      revisions.map(([revision, item, isGone = false]) => ({ revision, item, isGone })),
    )?.text;
  const [a, b] = [object("pods", "a"), object("pods", "b")];

  test("see a state that lasts for one revision", () => {
    expect(check("pods.size() <= 1", [1, a], [2, b], [3, a, true])).toBe(
      "pods.size() <= 1 is false at revision 2, a change of pods/default/b",
    );
    expect(check("pods.size() <= 1", [1, a], [2, a, true], [3, b])).toBeUndefined();
  });
  test("see no half of a transaction", () => {
    expect(check("keys.size() != 1", [1, key("x", "1")], [1, key("y", "1")])).toBeUndefined();
  });
  test("that cannot be evaluated, or name no resource, say so", () => {
    expect(check("pods.all(p, p.spec.size > 0)", [1, a])).toContain("cannot be evaluated (no such key: spec)");
    expect(compiled("web_sites.size() + web_sites_example_com.size() == 0")).toHaveProperty("programs");
    expect(compiled("pod.size() == 0")).toContain("undeclared reference to 'pod'");
  });
});
