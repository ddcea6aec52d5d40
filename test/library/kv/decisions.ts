import { once } from "node:events";
import { expect } from "vitest";
import {
  type Change,
  encodeJson,
  type Kv,
  type KvApi,
  LeaseLost,
  LockLost,
  type Revision,
  RevisionConflict,
  type TxnCondition,
  type Watch,
} from "../../../src/library/entries/kv.ts";
import { until } from "../../kit/until.ts";

export const aborted = async (signal: AbortSignal): Promise<unknown> => (signal.aborted || (await once(signal, "abort"))) && signal.reason;
export const queued = (kv: Kv, name: string, count: number) =>
  until(`${count} keys of ${name}`, async () => (await kv.list(`${name}/`)).length === count);
function describeChange(change: Change): string {
  if (change.type === "reset") return `reset ${change.entries.map((entry) => entry.text).join()}`;
  return change.type === "put" ? `put ${change.text}` : "delete";
}
export async function take(watch: Watch<Change>, count: number): Promise<string[]> {
  const seen: string[] = [];
  while (seen.length < count) seen.push(describeChange((await watch.next()).value as Change));
  return seen;
}

/** `n` is a key or lock name that no other test case uses. */
type Row = (kv: Kv, n: string, api: KvApi) => Promise<void>;

/**
 * The behavior of `Kv`, tested in memory, on disk, over gRPC and against etcd. A title that starts with a Go file name follows that file
 * of etcd's client. The other cases cover what `Kv` adds.
 */
export const DECISIONS: Readonly<Record<string, Row>> = {
  "keys: text, bytes and JSON return as they were put": async (kv, n) => {
    const revision = await kv.put(n, '{"é":1}');
    expect(await kv.get(n)).toMatchObject({ key: n, text: '{"é":1}', revision, createRevision: revision, lease: undefined });
    expect((await kv.get(n))?.json()).toEqual({ é: 1 });
    const numbers = '{"fromGo":1799097000123456789,"fromJavaScript":1799097000123456800}';
    await kv.put(n, numbers);
    expect((await kv.get(n))?.json()).toEqual({ fromGo: 1799097000123456789n, fromJavaScript: 1799097000123456800 });
    expect((await kv.update(n, (entry) => encodeJson(entry?.json()))).text).toBe(numbers);
    await kv.put(n, Uint8Array.of(255, 0));
    (await kv.get(n))?.bytes.fill(7);
    expect([...((await kv.get(n))?.bytes ?? [])]).toEqual([255, 0]);
    expect([await kv.delete(n), await kv.delete(n), await kv.get(n)]).toEqual([1, 0, undefined]);
  },
  "keys: pages are of one revision, and a list can begin behind a key": async (kv, n) => {
    for (const key of "abcde") await kv.put(n + key, key);
    const pages: string[] = [];
    for await (const { entries } of kv.pages(n, { size: 2 })) {
      pages.push(entries.map(({ text }) => text).join(""));
      await kv.delete(`${n}e`);
    }
    expect(pages).toEqual(["ab", "cd", "e"]);
    const listAfter = async (after: string) => (await kv.list(n, { after, limit: 2 })).map(({ text }) => text).join("");
    expect([await listAfter(`${n}a`), await listAfter("!"), await listAfter("~")]).toEqual(["bc", "ab", ""]);
  },
  "op.go: writes and watches return previous values, and a watch can yield whole revisions": async (kv, n) => {
    await using revisions = kv.watchRevisions(n, { prefix: true, previous: true });
    expect((await kv.put(`${n}a`, "1", { previous: true })).previous).toBeUndefined();
    expect((await kv.put(`${n}a`, "2", { previous: true })).previous?.text).toBe("1");
    await kv.put(`${n}b`, "3");
    const { revision, previous } = await kv.delete(n, { prefix: true, previous: true });
    expect(previous.map(({ text }) => text)).toEqual(["2", "3"]);
    const seen: Revision[] = [];
    while (seen.length < 4) seen.push((await revisions.next()).value);
    expect(seen.map(({ changes }) => changes.map((change) => ("previous" in change ? change.previous?.text : undefined)))).toEqual([
      [undefined],
      ["1"],
      [undefined],
      ["2", "3"],
    ]);
    expect(seen[3]?.revision).toBe(revision);
  },
  "txn.go: all conditions choose one branch, and a lost lock runs neither": async (kv, n) => {
    const [a, b] = [`${n}a`, `${n}b`];
    const revision = await kv.put(a, "1");
    const holds = async (...conditions: TxnCondition[]) => (await kv.txn({ if: conditions })).succeeded;
    expect(await holds({ key: a, revision }, { key: a, value: "1" }, { key: a, exists: true }, { key: b, exists: false })).toBe(true);
    for (const wrong of [
      { key: a, revision: 0 },
      { key: a, value: "2" },
      { key: b, value: "" },
      { key: b, exists: true },
    ])
      expect(await holds({ key: a, revision }, wrong)).toBe(false);
    await expect(holds({ key: a, revision: undefined as never })).rejects.toThrow("exactly one of");

    const lock = await kv.lock(`${n}lock`);
    const swap = {
      if: [{ key: a, value: "1" }],
      success: [
        { delete: a, previous: true },
        { put: b, value: "2" },
      ],
      failure: [{ get: b }],
    };
    const texts = async () => (await kv.txn(swap, { ifHeld: lock })).results.map((entries) => entries.map(({ text }) => text));
    expect([await texts(), await texts()]).toEqual([[["1"], []], [["2"]]]);
    await lock.release();
    await expect(texts()).rejects.toThrow(LockLost);
  },
  "stm.go: reads are of one revision, and a change of a key that was read or written repeats the function": async (kv, n) => {
    const [a, b, c] = [`${n}a`, `${n}b`, `${n}c`];
    const rivals = [
      [
        { put: a, value: "1" },
        { put: b, value: "1" },
      ],
      [{ put: c, value: "rival" }],
      [{ delete: a }],
    ];
    const seen: string[] = [];
    const result = await kv.transaction(async (transaction) => {
      const first = await transaction.get(a);
      if (rivals.length > 0) await kv.txn({ success: rivals.shift() ?? [] });
      seen.push(`${first?.text} ${(await transaction.get(b))?.text}`);
      transaction.put(c, "mine");
      transaction.delete(b);
      return [(await transaction.get(c))?.text, await transaction.get(b)];
    });
    expect(seen).toEqual(["undefined undefined", "1 1", "1 1", "undefined 1"]);
    expect([result, (await kv.list(n)).map(({ text }) => text)]).toEqual([["mine", undefined], ["mine"]]);
    const failing = kv.transaction((transaction) => {
      transaction.delete(c);
      throw new Error("mine");
    });
    await expect(failing).rejects.toThrow("mine");
    expect(await kv.get(c)).toBeDefined();
  },
  "namespace/kv.go: a namespace sees only its own keys, without their prefix": async (kv, n) => {
    const inner = kv.namespace(n).namespace("in/");
    await kv.put(`${n}out`, "outside");
    await using changes = inner.watch("", { prefix: true });
    await inner.lock("l", (hold) => inner.put("a", "1", { ifHeld: hold }));
    expect((await changes.next()).value.key).toMatch(/^l\//);
    expect([(await inner.list("")).map(({ key }) => key), (await kv.list(n)).map(({ key }) => key)]).toEqual([
      ["a"],
      [`${n}in/a`, `${n}out`],
    ]);
    const { results } = await inner.txn({ if: [{ key: "a", exists: false }], failure: [{ get: "a" }] });
    expect(results.flat().map(({ key }) => key)).toEqual(["a"]);
    await expect(inner.txn({ if: undefined as never })).rejects.toThrow("a list of conditions");
    expect(() => kv.namespace("")).toThrow(TypeError);
  },
  "cache: it reaches the revision of any write, also of one to another prefix": async (kv, n) => {
    await kv.put(`${n}/b`, "1");
    using cache = await kv.cache(`${n}/`);
    const show = () => cache.list().map(({ text }) => text);
    await cache.waitFor(
      (
        await kv.txn({
          success: [
            { put: `${n}/a`, value: "2" },
            { put: `${n}/c`, value: "3" },
          ],
        })
      ).revision,
    );
    expect(show()).toEqual(["2", "1", "3"]);
    await kv.delete(`${n}/b`);
    await cache.waitFor(await kv.put(`${n}other`, ""));
    expect([show(), cache.get(`${n}/b`), cache.isStale]).toEqual([["2", "3"], undefined, false]);
    expect(() => cache.get(`${n}other`)).toThrow("must begin with");
  },
  "keys: a prefix selects its keys in order": async (kv, n) => {
    for (const key of ["/b", "/a", "0"]) await kv.put(n + key, key);
    expect((await kv.list(`${n}/`)).map((entry) => entry.text)).toEqual(["/a", "/b"]);
    expect(await kv.list("", { limit: 1 })).toHaveLength(1);
    expect(await kv.delete(`${n}/`, { prefix: true })).toBe(2);
  },
  "keys: a stale revision writes nothing, and 0 means absent": async (kv, n) => {
    const revision = await kv.put(n, "1", { ifRevision: 0 });
    await expect(kv.put(n, "2", { ifRevision: 0 })).rejects.toMatchObject({ name: "RevisionConflict", current: { text: "1" } });
    await kv.put(n, "3", { ifRevision: revision });
    await expect(kv.delete(n, { ifRevision: revision })).rejects.toThrow(RevisionConflict);
    expect((await kv.get(n))?.text).toBe("3");
  },
  "keys: concurrent updates all count": async (kv, n) => {
    const counts = await Promise.all(Array.from({ length: 8 }, () => kv.update(n, (entry) => String(Number(entry?.text ?? 0) + 1))));
    expect(counts.map((entry) => entry.text).sort()).toEqual([..."12345678"]);
  },
  "watch.go: a watch begins when it is made, not when it is read": async (kv, n) => {
    await kv.put(n, "before");
    await using watch = kv.watch(n);
    await kv.put(n, "1");
    await kv.delete(n);
    expect(await take(watch, 2)).toEqual(["put 1", "delete"]);
  },
  "watch: only the last change of a revision ends it": async (kv, n) => {
    await using watch = kv.watch(`${n}/`, { prefix: true, initial: true });
    for (const name of "abc") await kv.put(`${n}/${name}`, "1");
    await kv.delete(`${n}/`, { prefix: true });
    const ends = [];
    for await (const change of watch) if (ends.push(change.endsRevision) === 7) break;
    expect(ends).toEqual([true, true, true, true, false, false, true]);
  },
  "watch: initial is a reset, followed by what comes after it": async (kv, n) => {
    await kv.put(`${n}/a`, "a");
    await using watch = kv.watch(`${n}/`, { prefix: true, initial: true });
    await kv.put(`${n}/b`, "b");
    expect(await take(watch, 2)).toEqual(["reset a", "put b"]);
  },
  "watch: a compacted revision becomes a reset": async (kv, n, api) => {
    const after = await kv.put(n, "1");
    await kv.put(n, "2");
    await api.compact({}, { revision: await kv.put(n, "3") });
    await using watch = kv.watch(n, { after });
    expect(await take(watch, 1)).toEqual(["reset 3"]);
    await kv.put(n, "4");
    expect(await take(watch, 1)).toEqual(["put 4"]);
  },
  "watch.go: cancelling ends a waiting reader without an error": async (kv, n) => {
    const controller = new AbortController();
    const [first, second] = [kv.watch(n, { signal: controller.signal }), kv.watch(n)];
    const waiting = [first.next(), second.next()];
    await second.ready;
    controller.abort();
    await second.return?.();
    expect((await Promise.all(waiting)).map((result) => result.done)).toEqual([true, true]);
  },
  "session.go: closing revokes the lease with its keys": async (kv, n) => {
    const lease = await kv.lease("1m");
    await kv.put(n, "1", { lease });
    expect((await kv.update(n, () => "2")).lease).toBe(lease.id);
    await Promise.all([lease.release(), lease.release()]);
    expect([lease.ttlSeconds, lease.signal.aborted, await kv.get(n)]).toEqual([60, true, undefined]);
    await expect(kv.put(n, "3", { lease })).rejects.toThrow(LeaseLost);
  },
  "mutex.go: the key is NAME/LEASE in hexadecimal, empty, and on that lease": async (kv, n) => {
    await using lock = await kv.lock(n);
    const [entry] = await kv.list(`${n}/`);
    expect(entry).toMatchObject({ key: `${n}/${entry?.lease?.toString(16)}`, text: "", createRevision: lock.fence });
  },
  "mutex.go: waiters get the lock in order, one at a time, with rising fences": async (kv, n) => {
    const first = await kv.lock(n);
    const steps: string[] = [];
    const waiters: Promise<number>[] = [];
    for (const who of "abc") {
      const work = async ({ fence }: { fence: number }) => {
        steps.push(who);
        await kv.get(n);
        steps.push(who);
        return fence;
      };
      waiters.push(kv.lock(n, work));
      await queued(kv, n, waiters.length + 1);
    }
    expect(steps).toEqual([]);
    await first.release();
    const fences = [first.fence, ...(await Promise.all(waiters))];
    expect([steps.join(""), [...new Set(fences)].sort((a, b) => a - b)]).toEqual(["aabbcc", fences]);
  },
  "mutex.go: TryLock leaves no key behind": async (kv, n) => {
    await using lock = await kv.tryLock(n);
    expect(await kv.tryLock(n)).toBeUndefined();
    expect((await kv.list(`${n}/`)).map((entry) => entry.key)).toEqual([lock?.key]);
  },
  "key.go: a cancelled waiter leaves the queue, and the next one still waits for the holder": async (kv, n) => {
    const holder = await kv.lock(n);
    const controller = new AbortController();
    const cancelled = kv.lock(n, { signal: controller.signal });
    await queued(kv, n, 2);
    const last = kv.lock(n, () => holder.signal.aborted);
    await queued(kv, n, 3);
    controller.abort(new Error("enough"));
    await expect(cancelled).rejects.toThrow("enough");
    await queued(kv, n, 2);
    await holder.release();
    expect(await last).toBe(true);
  },
  "mutex.go: a waiter whose lease is gone does not get the lock with its old key": async (kv, n, api) => {
    const holder = await kv.lock(n);
    const waiter = kv.lock(n, ({ key }) => key);
    await queued(kv, n, 2);
    const old = (await kv.list(`${n}/`)).find((entry) => entry.key !== holder.key);
    await api.leaseRevoke({}, old?.lease ?? 0n);
    await holder.release();
    expect(await waiter).not.toBe(old?.key);
  },
  "mutex.go: IsOwner guards a write, and a holder learns that its key is gone": async (kv, n) => {
    const running = kv.lock(n, async (hold) => {
      await kv.put(`${n}-data`, "mine", { ifHeld: hold });
      await kv.delete(hold.key);
      await kv.put(`${n}-data`, "late", { ifHeld: hold }).catch(() => aborted(hold.signal));
    });
    await expect(running).rejects.toThrow(LockLost);
    expect((await kv.get(`${n}-data`))?.text).toBe("mine");
  },
  "lock: an exception releases it": async (kv, n) => {
    await expect(kv.lock(n, () => Promise.reject(new Error("mine")))).rejects.toThrow("mine");
    expect(await kv.list(`${n}/`)).toEqual([]);
  },
  "election.go: the oldest candidate leads; Proclaim, Resign and Observe follow it": async (kv, n) => {
    const election = kv.election(n);
    expect(await election.leader()).toBeUndefined();
    await using leaders = election.observe();
    const a = await election.campaign("a");
    const campaigning = election.campaign("b");
    await queued(kv, n, 2);
    await a.proclaim("a2");
    expect(await election.leader()).toMatchObject({ text: "a2", createRevision: a.fence });
    await a.release();
    await expect(a.proclaim("a3")).rejects.toThrow(LockLost);
    await (await campaigning).release();
    const seen = [];
    for (let i = 0; i < 5; i++) seen.push((await leaders.next()).value?.text);
    expect(seen).toEqual([undefined, "a", "a2", "b", undefined]);
  },
  "election: a leader that is deposed runs again": async (kv, n) => {
    let terms = 0;
    const result = await kv.election(n).lead("a", async (_signal, leadership) => {
      if (++terms === 1) await kv.delete(leadership.key);
      await kv.put(`${n}-term`, String(terms), { ifHeld: leadership });
      return terms;
    });
    expect([result, await kv.list(`${n}/`)]).toEqual([2, []]);
  },
};
