// Tier change: it is too slow for the quick tier.
import { describe, expect, test } from "vitest";
import {
  type Baseline,
  buildBaseline,
  checkEarlyReadiness,
  compileInvariants,
  createOmissionCheck,
  findAllDifferences,
  findBrokenRelations,
  findDifferences,
  findExtraDeletions,
  generatePlans,
  InvariantChecker,
  type Invariants,
  type Item,
  idOf,
  isExtraLeasedKey,
  PLAN_KINDS,
  type StepRecord,
} from "../../src/faults/search/index.ts";
import { type ClientEvent, FAULT_KINDS, getFaultDefinition, LEASES, validateFault } from "../../src/faults/table/index.ts";

const uid = (n: number): string => `00000000-0000-0000-0000-${String(n).padStart(12, "0")}`;
const object = (resource: string, name: string, body = {}, metadata = {}): Item => ({
  resource,
  name: `default/${name}`,
  text: JSON.stringify({ metadata: { name, ...metadata }, ...body }),
  isLeased: false,
});
const key = (name: string, text: string, isLeased = false): Item => ({ resource: "", name, text, isLeased });
const snapshot = (...items: readonly Item[]) => new Map(items.map((item) => [idOf(item), item]));
const phase = (items: readonly Item[], more: Partial<StepRecord> = {}): StepRecord => ({
  snapshot: snapshot(...items),
  events: [],
  changes: [],
  watches: [],
  longestPauseMs: 0,
  hasExited: false,
  ...more,
});
function referenceOf(run: (n: number) => readonly StepRecord[]): Baseline {
  const learned = buildBaseline([1, 2, 3].map(run));
  if (learned.kind !== "agreed") throw new Error(JSON.stringify(learned));
  return learned.baseline;
}
/** Lists how `actual` differs from a baseline of three runs that ended in `state(n)`. */
function compare(state: (n: number) => readonly Item[], actual: readonly Item[]): readonly string[] {
  const { rules: lens } = referenceOf((n) => [phase(state(n))]);
  return findDifferences(snapshot(...state(1)), snapshot(...actual), lens).map(
    (d) => `${d.object} ${d.path}: ${d.expected} -> ${d.actual}`,
  );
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

  test("do not differ in the order of keys of JSON in a string", () => {
    const annotated = (last: string) => [object("secrets", "a", {}, { annotations: { last } })];
    expect(compare(() => annotated('{"a":1,"b":{"c":2,"d":3}}'), annotated('{"b":{"d":3,"c":2},"a":1}'))).toEqual([]);
    expect(compare(() => annotated('{"a":1}'), annotated('{"a":2}'))).toHaveLength(1);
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
    const learned = buildBaseline([1, 2, 3].map((n) => [phase([]), phase(n === 2 ? [key("a", "1")] : [])]));
    expect(learned).toMatchObject({ kind: "differ", step: 1 });
  });
});

const event = (fields: object): ClientEvent =>
  ({ side: "api", user: "program", verb: "", resource: "secrets", subresource: "", name: "", atMs: 0, ...fields }) as ClientEvent;
const wrote = (verb: string, name: string, more = {}) =>
  event({ kind: "write", verb, name: verb === "create" ? "" : name, outcome: "stored", changed: [{ name, revision: 1 }], ...more });

test("more deletions than without faults are an alarm, and fewer are none", () => {
  const deletion = wrote("delete", "default/a");
  const reference = referenceOf(() => [phase([object("secrets", "a")], { events: [deletion] })]);
  expect([[], [deletion]].map((events) => findExtraDeletions(reference, events, []).harmful)).toEqual([undefined, undefined]);
  expect(findExtraDeletions(reference, [deletion, deletion], []).harmful?.differences).toEqual([
    { object: "secrets/default/a", path: "", expected: "deleted once", actual: "deleted 2 times" },
  ]);
});

describe("one more deletion", () => {
  const lock = key("lock", "", true);
  /** The item is made at each odd revision and deleted at the next. The program makes the changes at `own`. */
  const lifeOf = (item: Item, own: readonly number[]) => ({
    changes: [1, 2, 3, 4].map((revision) => ({ revision, item, isGone: revision % 2 === 0 })),
    events: own.map((revision) => {
      const changed = [{ name: item.name, revision, ...(revision % 2 === 0 && { isGone: true }) }];
      return wrote(revision % 2 === 0 ? "delete" : "create", item.name, {
        side: item.resource ? "api" : "store",
        resource: item.resource,
        changed,
      });
    }),
  });
  test.each([
    ["of its own leased key is a trace", lock, [1, 2, 3, 4], "trace"],
    ["of a leased key that another client put last is wrong", lock, [1, 2, 4], "alarm"],
    ["of a key without a lease is wrong", key("payment", ""), [1, 2, 3, 4], "alarm"],
    ["of a Secret that is never there at rest is a trace", object("secrets", "a"), [1, 2, 3, 4], "trace"],
    ["of a Job is wrong, because it has run twice", object("jobs.batch", "a"), [1, 2, 3, 4], "alarm"],
    ["of a custom resource is wrong too", object("backups.example.com", "a"), [1, 2, 3, 4], "alarm"],
  ])("%s", (_, item, own, expected) => {
    const reference = referenceOf(() => [phase([], lifeOf(item, [1, 2]))]);
    const { events, changes } = lifeOf(item, own);
    const { harmful: alarm, harmless: trace } = findExtraDeletions(reference, events, changes);
    expect([alarm !== undefined, trace.length]).toEqual(expected === "alarm" ? [true, 0] : [false, 1]);
  });
});

test("a field that races between two words may not end as a third", () => {
  const site = (phase: string) => [object("sites", "a", { status: { phase } })];
  const racing = (n: number) => site(n === 2 ? "Pending" : "Running");
  expect([compare(racing, site("Pending")), compare(racing, site("Failed"))]).toEqual([
    [],
    ["sites/default/a status.phase: Running -> Failed"],
  ]);
});

test("a further leased key is a second holder only beside one that should be there", () => {
  const { rules: lens } = referenceOf(() => [phase([])]);
  const holders = (count: number) => snapshot(...["a", "b"].slice(0, count).map((name) => key(`leader/${name}`, "", true)));
  const cases = [
    [1, 2],
    [0, 1],
    [2, 1],
  ] as const;
  expect(cases.map(([expected, actual]) => findDifferences(holders(expected), holders(actual), lens).some(isExtraLeasedKey))).toEqual([
    true,
    false,
    false,
  ]);
});

test("one more rollout is only a trace, unless its ReplicaSet still has pods or no Deployment", () => {
  const deployment = (n: number) => object("deployments.apps", "a", {}, { annotations: { "deployment.kubernetes.io/revision": `${n}` } });
  const former = (replicas: number, kind: string) =>
    object("replicasets.apps", "a-1", { spec: { replicas } }, { ownerReferences: [{ kind }] });
  const state = () => [deployment(1)];
  expect(compare(state, [deployment(2), former(0, "Deployment")])).toEqual([]);
  expect([former(1, "Deployment"), former(0, "Site")].map((set) => compare(state, [deployment(1), set]).length)).toEqual([1, 1]);
  const { rules: lens } = referenceOf(() => [phase(state())]);
  expect(findAllDifferences(snapshot(...state()), snapshot(deployment(2), former(0, "Deployment")), lens)).toHaveLength(2);
});

test.each([
  [["Running", "Pending", "Running"], true],
  [["1", "2", "1"], true],
  [["true", undefined, "true"], true],
  [["secretone", "secrettwo", "secretsix"], false],
  [["1767225600", "1767225601", "1767225601"], false],
  [["33147", "40137", "41889"], false],
  [["db-xkqzt", "db-xkqzt", "db-bcdfg"], false],
])("a field that ends as %j without faults is a race: %s", (values, isRace) => {
  const { races, masked } = referenceOf((n) => [phase([object("sites", "a", { status: { phase: values[n - 1] } })])]);
  expect([races.map(({ path }) => path), masked.length]).toEqual([isRace ? ["status.phase"] : [], 1]);
});

test("a field below a random name is no race", () => {
  const owned = (n: number) => [phase([object("pods", "a", {}, { ownerReferences: [{ name: `set-79bbd58f7${n}`, kind: "Set" }] })])];
  expect(referenceOf(owned).races).toEqual([]);
});

test.each([
  ["a short lease", 10, false, ["lease-end", "quick restart"]],
  ["a long one that it renews", 600, true, ["lease-end"]],
  ["a long one that it never renews", 3_600, false, []],
])("a program with %s gets only the plans that could happen to it", (_, ttlSeconds, isRenewed, expected) => {
  const lease = { side: "store", lease: "1" } as const;
  const events = [
    event({ ...lease, kind: "lease granted", ttlSeconds }),
    ...(isRenewed ? [event({ ...lease, kind: "lease renewal" })] : []),
  ];
  const plans = generatePlans(referenceOf(() => [phase([key("result", "", true)], { events })]));
  const kinds = plans.map(({ kind, actions }) => (actions.some((action) => "keepsLocks" in action) ? "quick restart" : kind));
  expect(kinds.filter((kind) => kind === "lease-end" || kind === "quick restart").sort()).toEqual(expected);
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
    const isOmission = createOmissionCheck(reference, { kind: "watch-expire", text: "", actions });
    const found = findDifferences(reference.expectedAfterStep[to]?.snapshot ?? new Map(), snapshot(...actual), reference.rules);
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
      events: [
        event({ kind: "read", verb: "list", name: "", shown: [], ...list }),
        event({ kind: "discovered", resource: "/apis" }),
        wrote("update", "default/l", { resource: LEASES, holder: "x" }),
      ],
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
    return [
      phase([key(own.resource, "", true)], {
        watches: [own],
        events: [
          ...events,
          event({ ...own, kind: "new token" }),
          event({ ...own, kind: "read", shown: [], isPaged: true }),
          wrote("txn", own.resource, own),
        ],
      }),
    ];
  };
  const plans = generatePlans(referenceOf(operator({ acceptsStale: true })));
  const storePlans = generatePlans(referenceOf(candidate), 3);
  const faultsOf = (some: typeof plans) =>
    some.flatMap(({ actions }) => actions.flatMap((action) => ("fault" in action ? [action.fault] : [])));

  test("try every fault of the table, and each is valid", () => {
    expect(new Set([...plans, ...storePlans].map(({ kind }) => kind))).toEqual(
      new Set([...FAULT_KINDS, "down", "restart", "pause", "second-fault"]),
    );
    const problems = faultsOf([...plans, ...storePlans]).map((fault) =>
      validateFault({ ...fault, user: "program", ...(getFaultDefinition(fault.kind).extraParameter === "revision" && { revision: 1 }) }),
    );
    expect(problems.filter(Boolean)).toEqual([]);
  });

  test("aim at the n-th write of an object, if every run made it, and never at a Lease", () => {
    const kills = faultsOf(plans.filter(({ kind }) => kind === "kill"));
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

  test("have one of each family before the second of any, and none twice", () => {
    const families = plans.map(({ kind }) => PLAN_KINDS[kind].family);
    expect(families.slice(0, new Set(families).size)).toEqual([...new Set(families)]);
    expect(new Set(plans.map(({ actions }) => JSON.stringify(actions))).size).toBe(plans.length);
  });

  test("play each slow outage once, and excuse an exit for a read only at a start", () => {
    expect(plans.filter(({ graceMs = 0 }) => graceMs >= 60_000).map(({ text }) => text)).toEqual([
      "it is restarted while its old locks still exist",
      "the API is away for 35 s at step 1",
      "its connections to the API go dead at step 1",
    ]);
    const get = event({ kind: "read", verb: "get", name: "default/a", shown: [{ name: "default/a", revision: 1 }] });
    const reads = generatePlans(referenceOf(() => [0, 1].map(() => phase([a], { watches, events: [get] })))).filter(
      ({ kind }) => kind === "read-error",
    );
    expect(reads.filter(({ excusesExit }) => !excusesExit).map(({ text }) => text)).toEqual([
      'its "get secrets/default/a" fails in step 1',
      'its "get secrets/default/a" fails for 2 s in step 1',
    ]);
  });

  test("send no client back in time that reads consistently", () => {
    expect(generatePlans(referenceOf(operator({}))).filter(({ kind }) => kind === "stale-list")).toEqual([]);
  });
});

describe("under the masks", () => {
  const secret = (name: string, password: string, n = 1) =>
    object("secrets", name, { data: { password: btoa(password) } }, { uid: uid(n) });
  const broken = (run: (n: number) => readonly (readonly Item[])[], rested: readonly Item[], present: readonly Item[]) => {
    const { relations } = referenceOf((n) => run(n).map((items) => phase(items)));
    return findBrokenRelations(relations, 1, snapshot(...present), snapshot(...rested)).map((d) => `${d.object} ${d.expected}`);
  };
  const pair = (one: string, other = one) => [secret("a", one), object("configmaps", "b", { data: { password: other } })];

  test("random values that are equal stay equal, also between a Secret and plain text", () => {
    const run = (n: number) => [[], pair(`random-${n}`)];
    expect(broken(run, [], pair("random-x"))).toEqual([]);
    expect(broken(run, [], pair("random-x", "random-y"))).toEqual(["configmaps/default/b equal to secrets/default/a data.password"]);
  });

  test("an ignored place is no partner of others", () => {
    const runs = [1, 2, 3].map((n) => [phase(pair(`random-${n}`))]);
    expect(buildBaseline(runs, ({ object }) => object.startsWith("secrets/"))).toMatchObject({
      baseline: { relations: { equal: [[]] } },
    });
  });

  const holder = (n: number) => object(LEASES, "l", { spec: { holderIdentity: `copy-${n}` } });
  test.each<[string, (n: number) => readonly (readonly Item[])[], number, number]>([
    ["never changes", (n) => [[], [secret("a", `random-${n}`)]], 1, 1],
    ["is of an object that was made again", (n) => [[], [secret("a", `random-${n}`)]], 2, 0],
    ["changes without faults too", (n) => [[], [secret("a", `random-${n}`)], [secret("a", `other-${n}`)]], 1, 0],
    ["is drawn at the start", (n) => [[secret("a", `random-${n}`)], [secret("a", `random-${n}`)]], 1, 0],
    ["is a time", (n) => [[], [secret("a", `179000000${n}`)]], 1, 0],
    ["names the leader", (n) => [[], [holder(n), secret("a", `by copy-${n}`)]], 1, 0],
  ])("a change of a value that %s", (_, run, id, alarms) =>
    expect(broken(run, [secret("a", "random-x")], [secret("a", "random-y", id)])).toHaveLength(alarms),
  );

  test("a status must be of the present generation, if it is without faults", () => {
    const site = (generation: number, observedGeneration: number) => [
      object("sites", "a", { status: { observedGeneration, conditions: [{ type: "Ready", observedGeneration }] } }, { generation }),
    ];
    expect([compare(() => site(2, 2), site(3, 3)), compare(() => site(2, 1), site(2, 2))]).toEqual([[], []]);
    expect(compare(() => site(2, 2), site(2, 1))).toEqual(
      ["status", "status.conditions[Ready]"].map(
        (at) => `sites/default/a ${at}.observedGeneration: equal to metadata.generation -> behind metadata.generation`,
      ),
    );
  });
});

describe("children", () => {
  const ready = { status: { conditions: [{ type: "Ready", status: "True" }] } };
  const below = (n: number) => ({ uid: uid(n + 1), ownerReferences: [{ uid: uid(n) }] });
  const [site, set] = [object("sites", "a", ready, { uid: uid(1) }), object("sets", "a", { spec: { replicas: 1 } }, below(1))];
  const pod = (body: object) => object("pods", "a-0", body, below(2));
  const events = [
    wrote("create", "default/a", { resource: "sets" }),
    wrote("update", "default/a", { resource: "sites", subresource: "status" }),
  ];
  const plansWith = (resource: string) =>
    generatePlans(referenceOf(() => [phase([]), phase([site, set, pod(ready)], { events, watches: [{ side: "api", resource }] })])).filter(
      ({ kind }) => PLAN_KINDS[kind].family === "children",
    );

  test("are deleted and edited only if the program watches their kind", () => {
    expect(plansWith("sites").map(({ kind }) => kind)).toEqual(["pod-unready", "pod-fails", "pod-evicted"]);
    expect(plansWith("sets").map(({ kind }) => kind)).toEqual(expect.arrayContaining(["child-deleted", "child-edited"]));
  });
  test("must run before their owner is ready", () => {
    expect(plansWith("sites")[0]?.actions[1]).toMatchObject({ owners: [idOf(site)] });
    const alarm = (body: object) => checkEarlyReadiness({ owners: [idOf(site)] }, events, snapshot(site, set, pod(body)))?.kind;
    expect([alarm({}), alarm(ready)]).toEqual(["state", undefined]);
  });
  test.each([
    ["Ready", "state"],
    ["Available", undefined],
  ])("that a later step adds must run before their owner is %s: %s", (type, kind) => {
    const owner = object("sites", "a", { status: { conditions: [{ type, status: "True" }] } }, { uid: uid(1) });
    const second = (body: object) => object("pods", "a-1", body, { ...below(2), uid: uid(9) });
    const first = [owner, set, pod(ready)];
    const plans = generatePlans(referenceOf(() => [phase([]), phase(first, { events }), phase([...first, second(ready)])]));
    const action = plans.filter((plan) => plan.kind === "pod-unready")[1]?.actions[1];
    if (action?.do !== "uncordon") throw new Error("the second step has no plan");
    const alarm = (body: object) => checkEarlyReadiness(action, events, snapshot(...first, second(body)))?.kind;
    expect([action.pods, alarm({}), alarm(ready)]).toEqual([2, kind, undefined]);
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
