// Tier change: it is too slow for the quick tier.
import { connect } from "node:http2";
import { request as requestHttp1 } from "node:https";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import type { FaultKind } from "../../src/faults/table/index.ts";
import {
  type FaultOptions,
  fromKubeconfig,
  RESOURCES,
  startCluster,
  type TestCluster,
  type VirtualCluster,
} from "../../src/testing/cluster/index.ts";
import { until } from "../kit/until.ts";
import { isOpen, webSocket } from "../kit/upgrades.ts";
import { kindsOf, outcomeOf, virtualCluster } from "./kit.ts";

const user = "app";
const appOf = (cluster: TestCluster) => cluster.as(user, ["system:masters"]);
const named = (name: string) => ({ metadata: { name } });

/** Starts a cluster with the ConfigMap "a". Faults target the client `mine`, and leave `theirs` alone. */
async function scene(masters = 1) {
  const cluster = await virtualCluster({ masters });
  const mine = appOf(cluster).resource(RESOURCES.configMaps, "default");
  const theirs = cluster.client.resource(RESOURCES.configMaps, "default");
  const a = await theirs.create(named("a"));
  return {
    cluster,
    mine,
    theirs,
    a,
    names: async () => (await theirs.list()).items.map(({ metadata }) => metadata.name),
    fault: (kind: FaultKind, more: Partial<FaultOptions> = {}) => cluster.fault({ kind, user, ...more }),
    /** Opens a watch. The returned function advances time, and lists the object names received so far and how the watch ended. */
    watch: async (maps = mine, resourceVersion = a.metadata.resourceVersion) => {
      const seen: string[] = [];
      const events = await maps.watch({ resourceVersion, bookmarks: false });
      const read = async (): Promise<void> => {
        for await (const { object } of events) seen.push(object.metadata.name);
      };
      read().then(
        () => seen.push("ended"),
        (error: { status?: { code: number }; code?: string }) => seen.push(String(error.status?.code ?? error.code)),
      );
      return async (after = "1ms") => cluster.advance(after).then(() => seen);
    },
  };
}
const status = (code: number, message = "") => ({ status: { code, message: expect.stringContaining(message) } });

const laterPageFails = (kind: FaultKind, code: number) => async () => {
  const { mine, fault } = await scene();
  await mine.create(named("b"));
  await fault(kind, { times: 1 });
  expect((await mine.list()).items).toHaveLength(2);
  const { items, continue: next } = await mine.list({ limit: 500 });
  expect(items).toHaveLength(1);
  await expect(mine.list({ limit: 500, continue: next })).rejects.toMatchObject(status(code, kind));
  expect((await mine.list({ limit: 500 })).items).toHaveLength(2);
};

const EFFECTS: Partial<Record<FaultKind, () => Promise<void>>> = {
  kill: async () => {
    const { mine, fault, names, cluster } = await scene();
    let atKill: unknown;
    await fault("kill", { kill: async () => (atKill = [await names(), write.state]) });
    const write = outcomeOf(mine.create(named("b")));
    await cluster.advance("1s");
    expect(atKill).toEqual([["a", "b"], "waiting"]);
    expect(write.state).toBe("done");
  },
  "kill-before": async () => {
    const { mine, fault, names } = await scene();
    let kills = 0;
    await fault("kill-before", { kill: () => kills++ });
    await expect(mine.create(named("b"))).rejects.toThrow();
    expect([kills, await names()]).toEqual([1, ["a"]]);
  },
  "kill-leader": async () => {
    const { mine, fault, names, cluster } = await scene(3);
    const before = cluster.leader();
    await fault("kill-leader");
    await expect(mine.create(named("b"))).rejects.toMatchObject({ code: "ECONNRESET" });
    expect(await names()).toEqual(["a", "b"]);
    expect(cluster.leader()).not.toBe(before);
  },
  "write-timeout": async () => {
    const { mine, fault, names, a } = await scene();
    const set = await fault("write-timeout");
    await mine.update(a);
    await mine.create(named("dry"), { dryRun: true });
    expect(set.hits).toBe(0);
    await expect(mine.create(named("b"))).rejects.toMatchObject(status(504, "write-timeout"));
    expect(await names()).toEqual(["a", "b"]);
  },
  "write-cut": async () => {
    const { mine, fault, names } = await scene();
    await fault("write-cut");
    await expect(mine.delete("a")).rejects.toMatchObject({ code: "ECONNRESET" });
    expect(await names()).toEqual([]);
  },
  "write-error": async () => {
    const { mine, fault, names } = await scene();
    await fault("write-error");
    await expect(mine.create(named("b"))).rejects.toMatchObject(status(500, "write-error"));
    await expect(mine.deleteCollection()).rejects.toMatchObject(status(500));
    await mine.get("a");
    expect(await names()).toEqual(["a"]);
  },
  "write-throttle": async () => {
    const { mine, fault, cluster } = await scene();
    await fault("write-throttle", { times: 2 });
    const beganMs = cluster.now().getTime();
    const write = outcomeOf(mine.create(named("b")));
    await cluster.until(() => write.state === "done", "1m");
    expect(cluster.now().getTime() - beganMs).toBe(2_000);
  },
  "write-conflict": async () => {
    const { mine, fault, a } = await scene();
    await fault("write-conflict", { times: 1 });
    await mine.create(named("b"));
    await expect(mine.update({ ...a, data: { x: "1" } })).rejects.toMatchObject(status(409));
    const now = await mine.get("a");
    expect({ ...now, metadata: { ...now.metadata, resourceVersion: a.metadata.resourceVersion } }).toEqual(a);
    await mine.update({ ...now, data: { x: "1" } });
  },
  "write-rival": async () => {
    const { mine, fault, a } = await scene();
    await fault("write-rival", { times: 2 });
    await expect(mine.update({ ...a, data: { x: "1" } })).rejects.toMatchObject(status(409));
    await expect(mine.update(await mine.get("a"))).rejects.toMatchObject(status(409));
    const { metadata } = await mine.update({ ...(await mine.get("a")), data: { x: "1" } });
    expect(metadata.annotations).toEqual({ "trimast.dev/rival": a.metadata.uid });
    expect(metadata.managedFields?.map(({ manager }) => manager)).toContain("trimast-rival");
  },
  "read-error": async () => {
    const { mine, fault } = await scene();
    await fault("read-error", { target: "configmaps", verb: "get", object: "default/a" });
    await expect(mine.get("a")).rejects.toMatchObject(status(500, "read-error"));
    await mine.list();
    await fault("read-error");
    await expect(mine.list()).rejects.toMatchObject(status(500));
    await mine.create(named("b"));
  },
  "page-error": laterPageFails("page-error", 500),
  "page-expire": laterPageFails("page-expire", 410),
  "discovery-error": async () => {
    const { cluster, fault } = await scene();
    const get = (path: string) => appOf(cluster).json({ method: "GET", path });
    await expect(fault("discovery-error", { target: "pods" })).rejects.toThrow("takes a path");
    await fault("discovery-error", { target: "/apis/apps/v1" });
    await expect(get("/apis/apps/v1")).rejects.toMatchObject(status(503, "discovery-error"));
    await get("/apis");
  },
  "echo-late": async () => {
    const { mine, fault, watch } = await scene();
    const seen = await watch();
    await fault("echo-late", { delay: "3s" });
    await mine.patch("a", "merge", { data: { x: "1" } });
    expect(await seen("2900ms")).toEqual(["a"]);
    expect(await seen("200ms")).toEqual(["a", "a"]);
  },
  "watch-late": async () => {
    const { theirs, fault, watch, cluster } = await scene();
    const [seen, others] = [await watch(), await watch(theirs)];
    await fault("watch-late", { delay: "3s", target: "cm" });
    await theirs.create(named("b"));
    expect(await others("2s")).toEqual(["b"]);
    await theirs.create(named("c"));
    expect(cluster.clients().clients.find((one) => one.user === user)?.watches).toMatchObject([{ resource: "configmaps", lagMs: 2_000 }]);
    expect(await seen("900ms")).toEqual([]);
    expect(await seen("200ms")).toEqual(["b"]);
    expect(await seen("2s")).toEqual(["b", "c"]);
  },
  "watch-silent": async () => {
    const { theirs, fault, watch, cluster } = await scene();
    await fault("watch-silent");
    const seen = await watch();
    for (const name of ["b", "c"]) await theirs.create(named(name));
    expect(await seen("1m")).toEqual([]);
    await cluster.heal();
    expect(await seen()).toEqual(["b", "c"]);
  },
  "watch-end": async () => {
    const { theirs, fault, watch } = await scene();
    const seen = await watch();
    await fault("watch-end", { times: 2 });
    await theirs.create(named("b"));
    expect([await seen(), await (await watch())(), await (await watch())()]).toEqual([["ended"], ["ended"], ["b"]]);
  },
  "watch-reset": async () => {
    const { theirs, fault, watch } = await scene();
    const seen = await watch();
    await fault("watch-reset");
    await theirs.create(named("b"));
    expect([await seen(), await (await watch())()]).toEqual([["ECONNRESET"], ["b"]]);
  },
  "watch-expire": async () => {
    const { mine, theirs, fault, watch } = await scene();
    const seen = await watch();
    await theirs.create(named("b"));
    expect(await seen()).toEqual(["b"]);
    await fault("watch-expire");
    expect([await seen(), await (await watch())(), await (await watch(theirs))()]).toEqual([["b", "410"], ["410"], ["b"]]);
    const listed = await watch(mine, (await mine.list()).resourceVersion);
    await theirs.create(named("c"));
    expect(await listed()).toEqual(["c"]);
  },
  "watch-gone": async () => {
    const { mine, theirs, fault, watch } = await scene();
    await theirs.create(named("b"));
    const seen = await watch();
    await fault("watch-gone");
    expect(await seen()).toEqual(["b", "ended"]);
    await expect(watch()).rejects.toMatchObject(status(410, "too old resource version"));
    expect(await (await watch(mine, (await mine.list()).resourceVersion))()).toEqual([]);
  },
  "stale-list": async () => {
    const { mine, theirs, fault } = await scene();
    await fault("stale-list");
    const { resourceVersion } = (await theirs.create(named("b"))).metadata;
    const lists = [mine.list({ resourceVersion: "0" }), mine.list(), mine.list({ resourceVersion }), theirs.list({ resourceVersion: "0" })];
    expect((await Promise.all(lists)).map(({ items }) => items.length)).toEqual([1, 2, 2, 2]);
  },
  "renewals-withheld": async () => {
    const { cluster, fault, mine } = await scene();
    const leases = appOf(cluster).resource(RESOURCES.leases, "default");
    const set = await fault("renewals-withheld");
    const lease = await leases.create({ ...named("lock"), spec: { holderIdentity: "one" } });
    const renewal = outcomeOf(leases.update({ ...lease, spec: { holderIdentity: "two" } }));
    await mine.create(named("b"));
    expect(renewal.state).toBe("waiting");
    set.end();
    await cluster.eventually(() => expect(renewal.state).toContain("renewals-withheld"), "1s");
    expect((await leases.get("lock")).spec?.holderIdentity).toBe("one");
  },
};

test.each(kindsOf("api"))("%s has the effect of its row", (kind) => (EFFECTS[kind] ?? (() => expect.fail("it has no test")))());

describe("aim", () => {
  test("other users, resources, verbs and objects are untouched", async () => {
    const { cluster, mine, theirs, fault } = await scene();
    await fault("write-error", { target: "ConfigMap", verb: "patch", object: "default/a" });
    const secrets = appOf(cluster).resource(RESOURCES.secrets, "default");
    const change = { metadata: { labels: { x: "1" } } };
    await Promise.all([secrets.create(named("a")), mine.create(named("b"))]);
    await Promise.all([secrets.patch("a", "merge", change), mine.patch("b", "merge", change), theirs.patch("a", "merge", change)]);
    await expect(mine.patch("a", "merge", change)).rejects.toMatchObject(status(500));
    await mine.delete("a");
  });

  test("a user without the permission is refused as ever, and no rival writes for it", async () => {
    const { cluster, fault, a, theirs } = await scene();
    await fault("write-conflict");
    await expect(cluster.as(user).resource(RESOURCES.configMaps, "default").update(a)).rejects.toMatchObject(status(403));
    expect(await theirs.get("a")).toEqual(a);
  });

  test.each(["write-error", "write-timeout"] as const)("%s: skip counts stored writes, and times counts hits", async (kind) => {
    const { mine, fault } = await scene();
    await fault(kind, { skip: 2, times: 2 });
    const codes = [];
    for (const name of "bacdef")
      codes.push(
        await mine.create(named(name)).then(
          () => 201,
          (error) => error.status.code,
        ),
      );
    const code = kind === "write-error" ? 500 : 504;
    expect(codes).toEqual([201, 409, 201, code, code, 201]);
  });

  test("a fault with a duration ends by itself, and releases what it held", async () => {
    const { theirs, fault, watch } = await scene();
    const seen = await watch();
    await fault("watch-late", { delay: "1h", for: "10s" });
    await theirs.create(named("b"));
    expect(await seen("9s")).toEqual([]);
    expect(await seen("2s")).toEqual(["b"]);
  });

  test.each<[object, string]>([
    [{ target: "secretz" }, "Did you mean secrets?"],
    [{ kind: "stale-list", revision: 1e9 }, "only at revision"],
    [{ target: "secrets", object: "a" }, "NAMESPACE/NAME"],
    [{ kind: "kill" }, "needs a function"],
    [{ lasts: "1s" }, 'no field "lasts"'],
    [{ kind: "write-cut", store: true }, "applies only to the API"],
    [{ for: "soon" }, "is not a valid duration"],
  ])("%j is refused: %s", async (wrong, text) => {
    await expect((await scene()).fault("write-error", wrong)).rejects.toThrow(text);
  });
});

test("under any sequence of faults, a watch that resumes gets each event once and in order", async () => {
  const base = await virtualCluster();
  const lasting = fc.record({ for: fc.integer({ min: 1, max: 900 }) });
  const step = fc.oneof(
    fc.constantFrom("write" as const, "write" as const, "heal" as const),
    fc.integer({ min: 1, max: 700 }),
    fc.constantFrom({ kind: "watch-end" as const }, { kind: "watch-reset" as const }, { kind: "watch-silent" as const }),
    lasting.map((time) => ({ kind: "watch-silent" as const, ...time })),
    fc.tuple(lasting, fc.integer({ min: 1, max: 900 })).map(([time, delay]) => ({ kind: "watch-late" as const, delay, ...time })),
  );
  const holds = fc.property(fc.array(fc.tuple(step, fc.boolean()), { minLength: 10, maxLength: 25 }), async (steps) => {
    await using cluster = await base.clone();
    const maps = cluster.client.resource(RESOURCES.configMaps, "default");
    const written: string[] = [];
    const follower = follow(cluster, (await maps.list()).resourceVersion);
    for (const [one, writes] of steps) {
      if (typeof one === "number") await cluster.advance(one);
      else if (one === "heal") await cluster.heal();
      else if (one !== "write") await cluster.fault({ user, ...one });
      if (writes || one === "write") written.push((await maps.create(named(`m${written.length}`))).metadata.resourceVersion);
    }
    await cluster.heal();
    await cluster.advance("1s");
    follower.stop();
    expect(follower.versions).toEqual(written);
  });
  await fc.assert(holds, { numRuns: 20 });
});

function follow(cluster: VirtualCluster, from: string) {
  const stopped = new AbortController();
  const versions: string[] = [];
  const maps = appOf(cluster).resource(RESOURCES.configMaps, "default");
  const once = async (): Promise<void> => {
    const events = await maps.watch({ resourceVersion: versions.at(-1) ?? from, bookmarks: false, signal: stopped.signal });
    for await (const { object } of events) versions.push(object.metadata.resourceVersion);
  };
  void (async () => {
    while (!stopped.signal.aborted) await once().catch(() => undefined);
  })();
  return { versions, stop: () => stopped.abort() };
}

describe("over sockets", () => {
  const PATH = "/api/v1/namespaces/default/configmaps";
  async function served() {
    const cluster = await startCluster();
    onTestFinished(() => cluster.stop());
    const { server, kubeconfig } = await cluster.https({ user });
    const { ca = "", cert = "", key = "" } = fromKubeconfig(kubeconfig, { directory: "." });
    const watching = () =>
      until("the watch is open", () => cluster.clients().clients.some((one) => one.user === user && one.watches.length > 0));
    return { cluster, server, tls: { ca, cert, key }, watching, maps: cluster.client.resource(RESOURCES.configMaps, "default") };
  }
  /** Sends a request, and returns an object that is updated as the response arrives. */
  function send(
    { server, tls }: Awaited<ReturnType<typeof served>>,
    version: string,
    ask: { path: string; accept?: string; body?: object },
  ) {
    const got = { code: 0, retryAfter: undefined as unknown, body: "", end: "" };
    const headers = { accept: ask.accept ?? "application/json", "content-type": "application/json" };
    const [method, body] = ask.body === undefined ? ["GET", undefined] : ["POST", JSON.stringify(ask.body)];
    const take = (chunk: Buffer): void => void Object.assign(got, { body: got.body + chunk.toString("latin1") });
    const ended = (how: string): void => void Object.assign(got, { end: got.end || how });
    if (version === "HTTP/2") {
      const session = connect(server, tls).on("error", () => ended("reset"));
      const stream = session.request({ ":method": method, ":path": ask.path, ...headers }, { endStream: false });
      stream.on("response", (head) => Object.assign(got, { code: head[":status"], retryAfter: head["retry-after"] }));
      stream.on("data", take).on("error", () => ended("reset"));
      stream.on("close", () => [ended(stream.rstCode === 0 ? "cleanly" : "reset"), session.close()]).end(body);
      return got;
    }
    const request = requestHttp1(server + ask.path, { ...tls, method, headers, agent: false }, (response) => {
      Object.assign(got, { code: response.statusCode, retryAfter: response.headers["retry-after"] });
      response
        .on("data", take)
        .on("error", () => ended("reset"))
        .on("end", () => ended("cleanly"));
    });
    request.on("error", () => ended("reset")).end(body);
    return got;
  }

  test.each(["HTTP/1.1", "HTTP/2"])("%s: a throttled write has Retry-After, and a cut one no answer", async (version) => {
    const at = await served();
    for (const [kind, expected] of [
      ["write-throttle", { code: 429, retryAfter: "1", end: "cleanly" }],
      ["write-cut", { code: 0, end: "reset" }],
    ] as const) {
      await at.cluster.fault({ kind, user, times: 1 });
      const got = send(at, version, { path: PATH, body: named(kind) });
      await until("the end", () => got.end !== "");
      expect(got).toMatchObject(expected);
    }
    expect((await at.maps.list()).items.map(({ metadata }) => metadata.name)).toEqual(["write-cut"]);
  });

  test.each(["HTTP/1.1", "HTTP/2"].flatMap((version) => ["json", "vnd.kubernetes.protobuf"].map((type) => [version, type] as const)))(
    "%s, %s: a watch is held, and ends in each way",
    async (version, type) => {
      const at = await served();
      for (const [kind, end] of [
        ["watch-end", "cleanly"],
        ["watch-reset", "reset"],
        ["watch-expire", "cleanly"],
      ] as const) {
        const got = send(at, version, {
          path: `${PATH}?watch=1&resourceVersion=${(await at.maps.list()).resourceVersion}`,
          accept: `application/${type}`,
        });
        await at.watching();
        const silence = await at.cluster.fault({ kind: "watch-silent", user });
        await at.maps.create(named(`before-${kind}`));
        await until("it is held", () => at.cluster.clients().clients.some(({ watches }) => watches[0]?.heldEvents === 1));
        expect(got.body).toBe("");
        silence.end();
        await until("the event", () => got.body.includes(`before-${kind}`));
        await at.cluster.fault({ kind, user });
        await until("the end", () => got.end !== "");
        expect([got.code, got.end, got.body.includes("Expired"), got.body.startsWith("{")]).toEqual([
          200,
          end,
          kind === "watch-expire",
          type === "json",
        ]);
      }
    },
  );

  test.each(["watch-end", "watch-reset", "watch-expire"] as const)("a WebSocket watch meets %s", async (kind) => {
    const { cluster, server, tls, watching, maps } = await served();
    const socket = await webSocket(`${server}${PATH}?watch=1`, tls, [], { origin: server });
    isOpen(socket);
    await watching();
    await cluster.fault({ kind: "watch-late", user, delay: 20 });
    await maps.create(named("a"));
    const types = () =>
      socket.events.map((event) => (event.kind === "message" ? JSON.parse(Buffer.from(event.bytes).toString()).type : event.kind));
    await until("the event", () => types().length > 0);
    await cluster.fault({ kind, user });
    await maps.create(named("b"));
    const expected = { "watch-end": ["ADDED", "close"], "watch-reset": ["ADDED"], "watch-expire": ["ADDED", "ERROR", "close"] }[kind];
    await expect.poll(types, { timeout: 10_000 }).toEqual(expected);
    expect(cluster.clients().clients.flatMap(({ watches }) => watches)).toEqual([]);
    socket.close();
  });
});
