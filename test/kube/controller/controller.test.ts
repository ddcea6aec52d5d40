import { expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import {
  type ApiObject,
  type ControllerOptions,
  createNodeLog,
  defineResource,
  definitionOf,
  isNotFound,
  RESOURCES,
  type ReconcileContext,
  RestClient,
  startController,
  type Transport,
} from "../../../src/library/entries/client.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";

const THINGS = defineResource({
  group: "example.com",
  version: "v1",
  kind: "Thing",
  spec: z.object({ text: z.string().default("hello") }),
  status: z.object({ seen: z.string() }),
});

type Thing = (typeof THINGS)["~type"];
type Options = Partial<ControllerOptions<Thing>>;

async function prepare({ loops = false, install = true, seed = 1 } = {}) {
  const cluster = await startCluster({ time: "virtual", loops, seed });
  onTestFinished(() => cluster.stop());
  if (install) await cluster.client.apply(definitionOf(THINGS));
  const lines: string[] = [];
  const log = createNodeLog({ level: "warn", write: (line) => lines.push(line) });
  const start = (options: Options) => {
    const controller = startController<Thing, readonly ApiObject[]>({
      name: "things",
      client: cluster.client,
      resource: THINGS,
      log,
      reconcile: () => {},
      ...options,
    });
    onTestFinished(() => Promise.all([controller.stop(), cluster.advance("1m")]).then(() => {}));
    return controller;
  };
  const [things, maps] = [cluster.client.resource(THINGS, "default"), cluster.client.resource(RESOURCES.configMaps, "default")];
  return { cluster, lines, start, things, maps, create: (name = "a") => things.create({ metadata: { name } }) };
}
const copyText: Options = {
  owns: [RESOURCES.configMaps],
  reconcile: async ({ metadata, spec }, { own, setStatus, setCondition, event }) => {
    await own(RESOURCES.configMaps, { metadata: { name: metadata.name }, data: spec });
    setStatus({ seen: spec.text });
    setCondition({ type: "Ready", status: true, reason: "Copied" });
    event("Normal", "Copied", spec.text);
  },
};

test("an owned object is applied, repaired and collected, and the status follows the generation", async () => {
  const { cluster, start, things, maps, create, lines } = await prepare({ loops: true });
  start(copyText);
  await create();
  await cluster.advance("10s");
  const first = (await things.get("a")).status;
  expect(first).toMatchObject({
    seen: "hello",
    observedGeneration: 1,
    conditions: [{ type: "Ready", status: "True", observedGeneration: 1 }],
  });

  await things.patch("a", "merge", { spec: { text: "bye" } });
  await cluster.advance("10s");
  const { status, metadata } = await things.get("a");
  expect(status).toEqual({ seen: "bye", observedGeneration: 2, conditions: [{ ...first?.conditions?.[0], observedGeneration: 2 }] });
  await maps.patch("a", "merge", { data: { text: "changed" } });
  await cluster.advance("10s");
  expect((await maps.get("a")).data).toEqual({ text: "bye" });
  expect((await things.get("a")).metadata.resourceVersion).toBe(metadata.resourceVersion);
  const events = await cluster.client.resource(RESOURCES.events, "default").list({ fieldSelector: "reason=Copied" });
  expect(events.items.map(({ message }) => message).sort()).toEqual(["bye", "hello"]);

  await things.delete("a");
  await cluster.eventually(() => expect(maps.get("a")).rejects.toSatisfy(isNotFound), "5m");
  expect(lines).toEqual([]);
});

test("an object of another origin is not taken", async () => {
  const { cluster, start, maps, create, lines } = await prepare();
  await maps.create({ metadata: { name: "a" }, data: { text: "mine" } });
  start(copyText);
  await create();
  await cluster.advance("5s");
  expect(await maps.get("a")).toSatisfy(({ data, metadata }) => data.text === "mine" && metadata.ownerReferences === undefined);
  expect(lines[0]).toContain("the ConfigMap default/a exists, and does not belong to this Thing");
});

test("a failure backs off and keeps its condition, and requeueAfter calls again", async () => {
  const { cluster, start, things, create } = await prepare();
  const times: number[] = [];
  await create();
  start({
    reconcile: (_, { setCondition }) => {
      times.push(cluster.now().getTime());
      setCondition({ type: "Ready", status: false, reason: "Broken", message: `attempt ${times.length}` });
      if (times.length <= 12) throw new Error("broken");
      return { requeueAfter: "1m" };
    },
  });
  await cluster.advance("1s");
  expect((await things.get("a")).status).toEqual({ conditions: [expect.objectContaining({ status: "False", reason: "Broken" })] });
  await cluster.advance("3m");
  const gaps = times.slice(1).map((time, index) => time - (times[index] ?? 0));
  expect(gaps.slice(9, 12)).toEqual([2_560, 5_120, 10_240]);
  expect(gaps.slice(-2)).toEqual([60_000, 60_000]);
});

test("the finalizer is stored before the first call, and keeps the object until finalize succeeds", async () => {
  const { cluster, start, things } = await prepare();
  const seen: unknown[] = [];
  let isBroken = true;
  start({
    reconcile: ({ metadata }) => void seen.push(metadata.finalizers),
    finalize: () => (isBroken ? Promise.reject(new Error("broken")) : undefined),
  });
  await things.create({ metadata: { name: "a", finalizers: ["example.com/other"] } });
  await cluster.advance("5s");
  await things.delete("a");
  const calls = seen.length;
  await cluster.advance("5s");
  const both = ["example.com/other", "things.example.com/cleanup"];
  expect([seen[0], (await things.get("a")).metadata.finalizers]).toEqual([both, both]);
  isBroken = false;
  await cluster.advance("1m");
  expect([(await things.get("a")).metadata.finalizers, seen.length]).toEqual([["example.com/other"], calls]);
});

test("a watched resource reconciles the objects that it is mapped to", async () => {
  const { cluster, start, things, maps, create } = await prepare();
  start({
    watches: [{ resource: RESOURCES.configMaps, map: ({ metadata }, all) => all.inNamespace(metadata.namespace ?? "") }],
    reconcile: (_, { cache, setStatus }) =>
      setStatus({ seen: cache(RESOURCES.configMaps).named("default", "shared")?.data?.["text"] ?? "none" }),
  });
  await create();
  await cluster.advance("5s");
  await maps.create({ metadata: { name: "shared" }, data: { text: "found" } });
  await cluster.advance("1s");
  expect((await things.get("a")).status?.seen).toBe("found");
});

test("after its timeout a call cannot write, and no second call for the object runs beside it", async () => {
  const { cluster, start, things, maps, create } = await prepare();
  const blocked = Promise.withResolvers<void>();
  const outcomes: string[] = [];
  start({
    timeout: "5s",
    reconcile: async (_, { client, signal, setStatus }) => {
      if (outcomes.push("called") > 1) return;
      await blocked.promise;
      setStatus({ seen: "late" });
      const writing = client.resource(RESOURCES.configMaps, "default").create({ metadata: { name: "late" } });
      outcomes.push(await writing.then(String, (error) => `${signal.aborted} ${error.message}`));
    },
  });
  await create();
  await cluster.advance("5s");
  await things.patch("a", "merge", { spec: { text: "again" } });
  await cluster.advance("5s");
  blocked.resolve();
  await cluster.advance("1s");
  expect(outcomes).toEqual(["called", "true the reconciliation took more than 5000 ms", "called"]);
  expect((await things.get("a")).status).toMatchObject({ seen: "late", observedGeneration: 1 });
  await expect(maps.get("late")).rejects.toSatisfy(isNotFound);
});

test("a call that ignores its signal is abandoned, so that the replica can lead again, and records no event", async () => {
  const { cluster, start, create, lines } = await prepare();
  const contexts: ReconcileContext<Thing>[] = [];
  start({
    reconcile: (_, context) =>
      contexts.push(context) === 1 ? new Promise(() => {}) : { requeueAfter: contexts.length === 2 ? -5 : undefined },
  });
  await create();
  await cluster.advance("5s");
  await cluster.client.resource(RESOURCES.leases, "default").patch("things", "merge", { spec: { holderIdentity: "other" } });
  await cluster.advance("5s");
  contexts[0]?.event("Normal", "Stale", "late");
  await cluster.advance("1m");
  expect([contexts.length, lines[0]]).toEqual([3, expect.stringContaining("is abandoned")]);
  expect((await cluster.client.resource(RESOURCES.events, "default").list({ fieldSelector: "reason=Stale" })).items).toEqual([]);
});

test("two owners cannot take one object", async () => {
  const { cluster, start, things, create } = await prepare();
  await Promise.all([create("a"), create("b")]);
  const reconcile: Options["reconcile"] & {} = async (_, { own, setStatus }) =>
    setStatus({ seen: (await own(RESOURCES.configMaps, { metadata: { name: "one" } })).kind });
  start({ owns: [RESOURCES.configMaps], reconcile });
  await cluster.advance("5s");
  expect((await things.list()).items.filter(({ status }) => status !== undefined)).toHaveLength(1);
});

test("a change that another controller makes to the finalizers during finalize is kept", async () => {
  const { cluster, start, things } = await prepare();
  const other = "example.com/other";
  await things.create({ metadata: { name: "a", finalizers: [other, `${other}2`] } });
  start({
    finalize: async () => void (await things.patch("a", "merge", { metadata: { finalizers: [other, "things.example.com/cleanup"] } })),
  });
  await cluster.advance("5s");
  await things.delete("a");
  await cluster.advance("5s");
  expect((await things.get("a")).metadata.finalizers).toEqual([other]);
});

/** Returns a client whose renewals of a Lease hang on demand, and whose timers can be stopped as by SIGSTOP. */
function unreliableClient(cluster: TestCluster) {
  const state = { hangs: false, isPaused: false, writes: [] as string[] };
  const { clock } = cluster.client;
  const transport: Transport = {
    close: () => {},
    request: async ({ method, path, body, signal, stream, headers }) => {
      if (method !== "GET") state.writes.push(`${headers["trimast-fence"] ?? ""}${path}`);
      if (state.hangs && path.includes("/leases")) await new Promise((_, reject) => signal?.addEventListener("abort", reject));
      const request = {
        method,
        path,
        signal,
        contentType: headers["content-type"],
        body: body && JSON.parse(Buffer.from(body).toString()),
      };
      const chunks = stream ? await cluster.client.stream(request as never) : undefined;
      const [status, text]: [number, string] = stream
        ? [200, ""]
        : await cluster.client.text(request as never).then(
            (text): [number, string] => [200, text],
            (error): [number, string] => [error.status.code, JSON.stringify(error.status)],
          );
      return { status, header: () => undefined, bytes: async () => Buffer.from(text), chunks: () => chunks as never };
    },
  };
  const pausable = { ...clock, after: (ms: number, run: () => void) => clock.after(ms, () => state.isPaused || run()) };
  return { state, client: new RestClient({ transport, clock: pausable, userAgent: "test" }) };
}

test("the signal aborts at the deadline for renewal while a renewal hangs, before a standby takes over", async () => {
  const { cluster, start, create } = await prepare();
  const { state, client } = unreliableClient(cluster);
  const times: Record<string, number> = {};
  const note = (name: string) => {
    times[name] ??= cluster.now().getTime();
  };
  start({
    client,
    reconcile: (_, { signal }) => new Promise((resolve) => signal.addEventListener("abort", () => resolve(note("aborted")))),
  });
  await create();
  await cluster.advance("5s");
  start({ reconcile: () => note("taken") });
  state.hangs = true;
  const lease = await cluster.client.resource(RESOURCES.leases, "default").get("things");
  await cluster.advance("30s");
  const renewedMs = Date.parse(lease.spec?.renewTime ?? "");
  expect(times["aborted"]).toBeCloseTo(renewedMs + 10_000, -1);
  expect(times["taken"]).toBeGreaterThanOrEqual(renewedMs + 15_000);
});

test("a leader whose timers have not run checks the clock before a write, and uses no fence", async () => {
  const { cluster, start, create } = await prepare();
  const { state, client } = unreliableClient(cluster);
  const resumed = Promise.withResolvers<void>();
  let refusal = "";
  const reconcile: Options["reconcile"] & {} = async (_, { own }) => {
    await resumed.promise;
    await own(RESOURCES.configMaps, { metadata: { name: "stale" } }).catch((error) => (refusal = error.message));
  };
  start({ client, owns: [RESOURCES.configMaps], reconcile });
  await create();
  await cluster.advance("5s");
  state.isPaused = true;
  await cluster.advance("11s");
  resumed.resolve();
  await cluster.advance("1s");
  state.isPaused = false;
  expect(refusal).toBe("this replica no longer leads");
  expect(state.writes.filter((write) => !write.startsWith("/apis/coordination.k8s.io/"))).toEqual([]);
});

test.each([
  ["stop", 5_000],
  ["close", 25_000],
])("after %s, the standby leads within %i ms", async (how, withinMs) => {
  const { cluster, start } = await prepare();
  const client = cluster.as("first", ["system:masters"]);
  const first = start({ client });
  await cluster.until(() => first.isLeader, "1m");
  const second = start({});
  await cluster.advance("5s");
  await (how === "stop" ? first.stop() : client.close());
  await cluster.advance("5s");
  expect([first.isLeader, second.isLeader]).toEqual([false, how === "stop"]);
  await cluster.advance(withinMs - 5_000);
  expect(second.isLeader).toBe(true);
});

test.each([
  ["its CRD", false, ["system:masters"], "install the CRD things.example.com with the version v1"],
  ["a right", true, [], "resources: [things], verbs: [list, watch]"],
])("a controller that lacks %s says so once, and then fails", async (_, install, groups, advice) => {
  const { cluster, start, lines } = await prepare({ install });
  const failure = start({ client: cluster.as("operator", groups) }).ready.catch((error) => error.message);
  await cluster.advance("10s");
  expect(lines).toEqual([expect.stringContaining(advice)]);
  await cluster.advance("2m");
  expect([await failure, lines.length]).toEqual([expect.stringContaining(advice), 1]);
});

test("a controller that may not read its Lease says so", async () => {
  const { cluster, start, lines } = await prepare();
  const rules = [{ apiGroups: ["example.com"], resources: ["things"], verbs: ["list", "watch"] }];
  const [apiVersion, metadata] = ["rbac.authorization.k8s.io/v1", { name: "operator" }];
  const binding = { roleRef: { kind: "ClusterRole", name: "operator" }, subjects: [{ kind: "User", name: "operator" }] };
  await cluster.client.apply([
    { apiVersion, kind: "ClusterRole", metadata, rules },
    { apiVersion, kind: "ClusterRoleBinding", metadata, ...binding },
  ]);
  start({ client: cluster.as("operator") });
  await cluster.advance("1m");
  expect(lines).toEqual([expect.stringContaining("resources: [leases], verbs: [get, create, update]")]);
});

test("the same seed gives the same history with a controller in it", async () => {
  const play = async (seed: number) => {
    const { cluster, start, create } = await prepare({ seed });
    start(copyText);
    start(copyText);
    await create();
    await cluster.advance("30s");
    return cluster.trace();
  };
  const [first, again, other] = [await play(1), await play(1), await play(2)];
  expect([again === first, other === first]).toEqual([true, false]);
});

test("health, readiness and metrics are served", async () => {
  const { cluster, start, create } = await prepare();
  const controller = start({ listen: "127.0.0.1:0", election: false });
  await controller.ready;
  await create();
  await cluster.advance("1s");
  const get = (path: string) => fetch(`http://127.0.0.1:${controller.port}${path}`);
  expect([(await get("/healthz")).status, (await get("/readyz")).status, (await get("/other")).status]).toEqual([200, 200, 404]);
  expect(await (await get("/metrics")).text()).toContain('controller_runtime_reconcile_total{controller="things",result="success"} 1');
});

test("wrong options are refused by name", async () => {
  const { start } = await prepare({ install: false });
  const cases = {
    'no field "worker"': { worker: 2 },
    "options.timeout": { timeout: "5" },
    "options.name": { name: "My Things" },
    "retryPeriod below": { election: { leaseDuration: "5s" } },
    "needs finalize": { finalizer: "example.com/x" },
    "cannot own a Namespace": { owns: [RESOURCES.namespaces] },
    "options.listen": { listen: "8080" },
  };
  for (const [message, options] of Object.entries(cases)) expect(() => start(options as Options)).toThrow(message);
});
