// Tier change: it is too slow for the quick tier.
import { expect, onTestFinished, test } from "vitest";
import type { FaultKind } from "../../src/faults/table/index.ts";
import { leaseId, NO_BYTES, utf8, utf8Text } from "../../src/lib/base/index.ts";
import {
  type CallContext,
  type EtcdApi,
  prefixEnd,
  putRequest,
  rangeRequest,
  type WatchCreateRequest,
} from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../src/store/etcd/rpc/client/index.ts";
import { type FaultOptions, startCluster } from "../../src/testing/cluster/index.ts";
import { until } from "../kit/until.ts";
import { kindsOf, outcomeOf } from "./kit.ts";

/** Store faults are injected only at a port, so these tests use gRPC and run in real time. */

const user = "app";
const KEYS = { key: utf8("k/"), rangeEnd: prefixEnd(utf8("k/")) };
const putOf = (name: string, value = "1") => putRequest({ key: utf8(`k/${name}`), value: utf8(value) });
const soon = <T>(probe: () => T) => expect.poll(probe, { timeout: 30_000, interval: 5 });

async function scene(masters = 1) {
  const cluster = await startCluster({ masters });
  const clients: RemoteEtcd[] = [];
  onTestFinished(async () => {
    for (const client of clients) client.close();
    await cluster.stop();
  });
  const connect = async (name: string, more: Partial<RemoteOptions> = {}): Promise<RemoteEtcd> => {
    clients.push(new RemoteEtcd({ endpoints: [await cluster.grpc({ user: name })], ...more }));
    return clients.at(-1) as RemoteEtcd;
  };
  const [mine, theirs] = [await connect(user), await connect("other")];
  const { revision } = (await theirs.put({}, putOf("a"))).header;
  return {
    cluster,
    connect,
    mine,
    theirs,
    revision,
    names: async () => (await theirs.range({}, rangeRequest(KEYS))).kvs.map(({ key }) => utf8Text(key).slice(2)),
    fault: (kind: FaultKind, more: Partial<FaultOptions> = {}) => cluster.fault({ kind, user, store: true, ...more }),
    held: () => cluster.clients().clients.find((one) => one.user === user)?.watches[0]?.heldEvents,
    /** Opens a watch. `seen` collects the keys of each response, and then how the watch ended. */
    watch: async (more: Partial<WatchCreateRequest> = {}, api: EtcdApi = mine, context: CallContext = {}) => {
      const seen: string[] = [];
      let isCreated = false;
      const stream = api.watch(context, {
        deliver: ({ created, canceled, compactRevision, events }) => {
          isCreated ||= created;
          if (canceled) seen.push(`compacted at ${compactRevision}`);
          else if (!created) seen.push(events.map(({ kv }) => utf8Text(kv.key).slice(2)).join() || "progress");
        },
        closed: (error) => void seen.push(error?.message ?? "closed"),
      });
      stream.create({
        ...KEYS,
        startRevision: revision + 1,
        progressNotify: false,
        filters: [],
        prevKv: false,
        watchId: 0n,
        fragment: false,
        ...more,
      });
      await until("the watch begins", () => isCreated || seen.length > 0);
      return { seen, stream };
    },
  };
}

const laterPageFails = (kind: FaultKind, text: string) => async () => {
  const { mine, fault, revision } = await scene();
  await fault(kind);
  await mine.range({}, rangeRequest({ ...KEYS, limit: 1 }));
  await expect(mine.range({}, rangeRequest({ ...KEYS, limit: 1, revision }))).rejects.toThrow(text);
};

const EFFECTS: Partial<Record<FaultKind, () => Promise<void>>> = {
  kill: async () => {
    const { mine, fault, names } = await scene();
    let atKill: unknown;
    await fault("kill", { kill: async () => (atKill = [await names(), write.state]) });
    const write = outcomeOf(mine.put({}, putOf("b")));
    await soon(() => write.state).toBe("done");
    expect(atKill).toEqual([["a", "b"], "waiting"]);
  },
  "kill-before": async () => {
    const { mine, fault, names } = await scene();
    let kills = 0;
    await fault("kill-before", { kill: () => kills++ });
    await expect(mine.put({}, putOf("b"))).rejects.toThrow();
    expect([kills, await names()]).toEqual([1, ["a"]]);
  },
  "kill-leader": async () => {
    const { mine, fault, names, cluster } = await scene(3);
    const before = cluster.leader();
    await fault("kill-leader");
    // The port outlives the leader, as a follower's does: the answer comes after the election.
    await mine.put({}, putOf("b"));
    expect([before, undefined]).not.toContain(cluster.leader());
    expect(await names()).toEqual(["a", "b"]);
  },
  "write-timeout": async () => {
    const { mine, fault, names } = await scene();
    await fault("write-timeout");
    await mine.deleteRange({}, { kind: "deleteRange", key: utf8("k/none"), rangeEnd: NO_BYTES, prevKv: false });
    await expect(mine.put({}, putOf("b"))).rejects.toThrow("etcdserver: request timed out");
    expect(await names()).toEqual(["a", "b"]);
  },
  "write-error": async () => {
    const { mine, theirs, fault, names } = await scene();
    await fault("write-error", { target: "k/b" });
    await expect(mine.put({}, putOf("b1"))).rejects.toThrow("previous leader failure");
    await mine.txn({}, { kind: "txn", compare: [], success: [rangeRequest(KEYS)], failure: [] });
    await Promise.all([mine.put({}, putOf("c")), theirs.put({}, putOf("b2"))]);
    expect(await names()).toEqual(["a", "b2", "c"]);
  },
  "write-throttle": async () => {
    const { mine, fault, names } = await scene();
    await fault("write-throttle", { skip: 1, times: 1 });
    await mine.put({}, putOf("b"));
    await expect(mine.put({}, putOf("c"))).rejects.toThrow("too many requests");
    await mine.put({}, putOf("d"));
    expect(await names()).toEqual(["a", "b", "d"]);
  },
  "read-error": async () => {
    const { mine, fault } = await scene();
    await fault("read-error", { target: "k/" });
    await expect(mine.range({}, rangeRequest(KEYS))).rejects.toThrow("timed out");
    await mine.put({}, putOf("b"));
  },
  "page-error": laterPageFails("page-error", "timed out"),
  "page-expire": laterPageFails("page-expire", "compacted"),
  "token-expire": async () => {
    const { cluster, mine, fault } = await scene();
    const [{ auth }, root] = [cluster.etcd, { name: "root", password: "secret" }];
    await auth.roleAdd({}, "root");
    await auth.userAdd({}, { ...root, noPassword: false });
    await auth.userGrantRole({}, { user: "root", role: "root" });
    await auth.enable({});
    const { token } = await auth.authenticate({}, root);
    await fault("token-expire", { user: "root", for: "1h" });
    await expect(mine.put({ token }, putOf("b"))).rejects.toThrow("invalid auth token");
    await expect(mine.range({ token }, rangeRequest(KEYS))).rejects.toThrow("invalid auth token");
    await mine.put({ token: (await auth.authenticate({}, root)).token }, putOf("b"));
  },
  "write-conflict": async () => {
    const { mine, fault, revision } = await scene();
    await fault("write-conflict", { times: 1 });
    const key = utf8("k/a");
    const swap = (number: number) =>
      mine.txn(
        {},
        {
          kind: "txn",
          compare: [{ key, rangeEnd: NO_BYTES, result: "equal", target: { kind: "mod", number } }],
          success: [putOf("a", "2")],
          failure: [],
        },
      );
    expect((await swap(revision)).succeeded).toBe(false);
    const [now] = (await mine.range({}, rangeRequest({ key }))).kvs;
    expect(utf8Text(now?.value ?? NO_BYTES)).toBe("1");
    expect((await swap(now?.modRevision ?? 0)).succeeded).toBe(true);
  },
  "watch-late": async () => {
    const { theirs, fault, watch, held, cluster } = await scene();
    const [{ seen }, others] = [await watch(), await watch({}, theirs)];
    await fault("watch-late", { delay: "1h" });
    await fault("watch-late", { delay: "20ms" });
    for (const name of "bc") await theirs.put({}, putOf(name));
    await soon(() => [others.seen.join(), held(), seen]).toEqual(["b,c", 2, []]);
    await cluster.heal();
    await fault("watch-late", { delay: "20ms" });
    await theirs.put({}, putOf("d"));
    await soon(() => seen.join()).toBe("b,c,d");
  },
  "watch-silent": async () => {
    const { mine, theirs, fault, watch, held, cluster } = await scene();
    await fault("watch-silent");
    const { seen, stream } = await watch();
    await theirs.put({}, putOf("b"));
    await soon(held).toBe(1);
    // A progress notification ahead of the held event would wrongly tell the client that it has missed nothing.
    stream.requestProgress();
    await mine.range({}, rangeRequest(KEYS));
    await cluster.heal();
    await soon(() => seen[0]).toBe("b");
  },
  "watch-end": async () => {
    const { theirs, fault, watch } = await scene();
    const { seen } = await watch();
    await fault("watch-end");
    await theirs.put({}, putOf("b"));
    const again = await watch();
    await soon(() => [seen, again.seen]).toEqual([[expect.stringContaining("server stopped")], ["b"]]);
  },
  "watch-expire": async () => {
    const { theirs, fault, watch, revision } = await scene();
    const { seen } = await watch({ startRevision: 0 });
    await fault("watch-silent", { times: 1 });
    for (const name of "bc") await theirs.put({}, putOf(name));
    await fault("watch-expire");
    const all = [{ seen }, await watch(), await watch({ startRevision: revision + 2 }), await watch({}, theirs)];
    const compacted = `compacted at ${revision + 2}`;
    await soon(() => all.map((one) => one.seen.join())).toEqual([compacted, compacted, "c", "b,c"]);
  },
  "watch-fragments": async () => {
    const { theirs, fault, watch } = await scene();
    const [whole, split] = [await watch(), await watch({ fragment: true })];
    await fault("watch-fragments");
    await theirs.txn({}, { kind: "txn", compare: [], success: [putOf("b"), putOf("c")], failure: [] });
    await soon(() => [whole.seen, split.seen]).toEqual([["b,c"], ["b", "c"]]);
  },
  "renewals-withheld": async () => {
    const { mine, theirs, fault, cluster } = await scene();
    const { id } = await mine.leaseGrant({}, { id: leaseId(0n), ttl: 60 });
    const set = await fault("renewals-withheld");
    const renewal = outcomeOf(mine.leaseKeepAlive({}, id));
    await soon(() => set.hits).toBe(1);
    expect((await theirs.leaseKeepAlive({}, id)).ttl).toBe(60);
    expect(renewal.state).toBe("waiting");
    await cluster.heal();
    await soon(() => renewal.state).toBe("done");
  },
  "lease-end": async () => {
    const { mine, fault, names } = await scene();
    const { id } = await mine.leaseGrant({}, { id: leaseId(0n), ttl: 60 });
    await mine.put({}, { ...putOf("lock"), lease: id });
    await fault("lease-end");
    expect(await names()).toEqual(["a", "lock"]);
    expect((await mine.leaseKeepAlive({}, id)).ttl).toBe(0);
    expect(await names()).toEqual(["a"]);
  },
  "no-leader": async () => {
    const { mine, theirs, fault, watch, held, names, cluster } = await scene();
    const [patient, demanding] = [await watch(), await watch({}, mine, { requireLeader: true })];
    await fault("no-leader");
    await expect(mine.put({ requireLeader: true }, putOf("x"))).rejects.toThrow("no leader");
    const waiting = outcomeOf(mine.put({}, putOf("c")));
    await mine.range({}, rangeRequest({ ...KEYS, serializable: true }));
    await theirs.put({}, putOf("b"));
    await soon(() => [held(), patient.seen, demanding.seen]).toEqual([1, [], [expect.stringContaining("no leader")]]);
    expect([waiting.state, await names()]).toEqual(["waiting", ["a", "b"]]);
    await cluster.heal();
    await soon(() => [waiting.state, patient.seen.join()]).toEqual(["done", "b,c"]);
  },
};

test.each(kindsOf("store"))("%s has the effect of its row", (kind) => (EFFECTS[kind] ?? (() => expect.fail("it has no test")))());

test("with authentication, a fault is aimed at the user of the token, whatever the port", async () => {
  const { cluster, connect, fault } = await scene();
  const { auth } = cluster.etcd;
  await auth.roleAdd({}, "root");
  for (const name of ["root", "eve"]) {
    await auth.userAdd({}, { name, password: "secret", noPassword: false });
    await auth.userGrantRole({}, { user: name, role: "root" });
  }
  await auth.enable({});
  const login = (name: string) => connect(user, { user: { name, password: "secret" } });
  await fault("write-throttle", { user: "eve" });
  await fault("write-error");
  await (await login("root")).put({}, putOf("b"));
  await expect((await login("eve")).put({}, putOf("c"))).rejects.toThrow("too many requests");
});

test("a streamed range meets faults, and counts as a read", async () => {
  const { cluster, mine, fault } = await scene();
  const read = async (): Promise<number> => {
    let count = 0;
    for await (const { kvs } of mine.rangeStream({}, rangeRequest(KEYS))) count += kvs.length;
    return count;
  };
  const readError = await fault("read-error", { times: 1 });
  // The client retries after the injected error.
  expect([await read(), readError.hits]).toEqual([1, 1]);
  expect(cluster.clients().clients.find((client) => client.user === user)?.reads).toBe(1);
});

test("a watcher that does not read is shown with its lag, and without it once it has caught up", async () => {
  const { cluster, theirs, watch } = await scene();
  const view = () => cluster.clients().clients.find((one) => one.user === user)?.watches[0];
  const { stream } = await watch();
  stream.pause();
  const value = "x".repeat(500_000);
  for (let i = 0; i < 200 && (view()?.revisionsBehind ?? 0) < 2; i++) await theirs.put({}, putOf("a", value));
  expect([view()?.revisionsBehind, (view()?.lagMs ?? 0) > 0]).toEqual([2, true]);
  stream.resume();
  await soon(() => [view()?.revisionsBehind, view()?.lagMs]).toEqual([undefined, 0]);
});
