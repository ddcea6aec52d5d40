import { describe, expect, test } from "vitest";
import { CATCH_UP_TURN_RECORDS, DELIVERED_ALIKE_BYTES_MAX, DELIVERED_ALIKE_MAX } from "../../../src/store/mvcc/limits.ts";
import type { Mvcc } from "../../../src/store/mvcc/types.ts";
import { compact, fresh, line, put, settle, TestStream, txn, watching } from "./kit.ts";

function storeWith(revisions: number) {
  const { mvcc } = fresh();
  for (let i = 0; i < revisions; i++) mvcc.apply(put("a", String(i)));
  return mvcc;
}
function clientOf(mvcc: Mvcc, ...requests: ReturnType<typeof watching>[]) {
  const client = new TestStream(mvcc);
  for (const request of requests) client.stream.create(request);
  client.take();
  return client;
}
const from = (startRevision: number, key = "a") => watching(key, "", { startRevision });
const eventCounts = (client: TestStream) => client.take().map(({ watchId, events }) => `#${watchId}: ${events.length}`);

describe("bookkeeping", () => {
  test("a canceled watcher gets nothing more, whether it lagged or not, and the others go on", () => {
    const mvcc = storeWith(1);
    const client = clientOf(mvcc, from(2), watching("a"), watching("a"));
    expect(mvcc.watches.counts()).toMatchObject({ streams: 1, watchers: 3, slow: 1 });
    client.stream.cancel(0n);
    client.stream.cancel(1n);
    client.take();
    expect(mvcc.watches.counts()).toMatchObject({ watchers: 1, slow: 0 });
    expect(mvcc.watches.catchUp(0)).toBe("idle");
    mvcc.apply(put("a"));
    expect(eventCounts(client)).toEqual(["#2: 1"]);
  });

  test("canceling one lagging watcher leaves the stream's other one its turn", () => {
    const mvcc = storeWith(1);
    const client = clientOf(mvcc, from(2), from(2));
    client.stream.cancel(0n);
    client.take();
    settle(mvcc);
    expect(eventCounts(client)).toEqual(["#1: 1"]);
  });

  test("a watcher that has caught up can fall behind again, and is counted once", () => {
    const mvcc = storeWith(1);
    const client = clientOf(mvcc, from(2));
    settle(mvcc);
    client.stream.pause();
    mvcc.apply(put("a"));
    mvcc.apply(put("a"));
    expect(mvcc.watches.counts().slow).toBe(1);
    client.stream.resume();
    settle(mvcc);
    expect(eventCounts(client)).toEqual(["#0: 1", "#0: 2"]);
  });

  test("a stream that moves to a snapshot's store gets what it missed, then live events", () => {
    const [old, installed] = [storeWith(1), storeWith(3)];
    const client = clientOf(old, watching("a"));
    installed.watches.adopt(client.stream);
    expect([old, installed].map(({ watches }) => watches.counts().streams)).toEqual([0, 1]);
    settle(installed);
    installed.apply(put("a"));
    expect(eventCounts(client)).toEqual(["#0: 2", "#0: 1"]);
  });

  test("a progress request that was answered at once is not answered again", () => {
    const mvcc = storeWith(0);
    const client = clientOf(mvcc, watching("a"));
    client.stream.requestProgress();
    expect(client.lines()).toEqual(["#-1 @1"]);
    mvcc.apply(put("b"));
    expect(client.lines()).toEqual([]);
  });

  test("of a transaction each watcher gets its own keys only", () => {
    const mvcc = storeWith(0);
    const client = clientOf(mvcc, watching("a"), watching("b"));
    mvcc.apply(txn({ success: [put("a"), put("b")] }));
    expect(client.lines()).toEqual(["#0 @2 | put a= c2 m2 v1 l0", "#1 @2 | put b= c2 m2 v1 l0"]);
  });
});

describe("catching up", () => {
  test("one call reads what its budget allows, and the watchers of a stream take turns", () => {
    const mvcc = storeWith(2 * CATCH_UP_TURN_RECORDS);
    const client = clientOf(mvcc, from(2), from(3));
    expect(mvcc.watches.catchUp(CATCH_UP_TURN_RECORDS + 5)).toBe("more");
    expect(eventCounts(client)).toEqual([`#0: ${CATCH_UP_TURN_RECORDS}`, "#1: 5"]);
  });

  test("a part that ends just before the newest revision leaves the watcher lagging", () => {
    const mvcc = storeWith(2);
    const client = clientOf(mvcc, from(2));
    settle(mvcc, 1);
    expect(eventCounts(client)).toEqual(["#0: 1", "#0: 1"]);
  });

  test("history without the watched key sends nothing", () => {
    const mvcc = storeWith(2);
    const client = clientOf(mvcc, from(2, "b"));
    settle(mvcc);
    expect(client.lines()).toEqual([]);
  });

  test("canceling a compacted watcher uses the budget too", () => {
    const mvcc = storeWith(3);
    const client = clientOf(mvcc, from(2), from(2));
    mvcc.apply(compact(4));
    expect(mvcc.watches.catchUp(1)).toBe("more");
    expect(client.lines()).toEqual(["#0 @0 | canceled | compacted@4"]);
  });
});

describe("watchers that get the same event", () => {
  function groupingClient(mvcc: Mvcc, watchers: number, options = {}) {
    const [groups, lines]: [object[], string[]] = [[], []];
    const stream = mvcc.watches.open({
      deliver: (response) => lines.push(line(response)),
      deliverAlike: (response, ids) => groups.push({ size: ids.length, fragment: response.fragment }),
    });
    for (let i = 0; i < watchers; i++) stream.create(watching("a", "", options));
    lines.length = 0;
    return { groups, lines };
  }
  const whole = (...sizes: number[]) => sizes.map((size) => ({ size, fragment: false }));

  test("are grouped by stream, up to the limit", () => {
    const mvcc = storeWith(0);
    const clients = [groupingClient(mvcc, DELIVERED_ALIKE_MAX + 1), groupingClient(mvcc, 2)];
    mvcc.apply(put("a"));
    expect(clients.map(({ groups }) => groups)).toEqual([whole(DELIVERED_ALIKE_MAX, 1), whole(2)]);
  });

  test("are grouped up to the limit of bytes", () => {
    const mvcc = storeWith(0);
    const { groups } = groupingClient(mvcc, 5);
    mvcc.apply(put("a", "x".repeat(DELIVERED_ALIKE_BYTES_MAX / 4)));
    expect(groups).toEqual(whole(3, 2));
  });

  test("get no progress notification for that interval", () => {
    const mvcc = storeWith(0);
    const { lines } = groupingClient(mvcc, 2, { progressNotify: true });
    mvcc.apply(put("a"));
    mvcc.watches.notifyProgress();
    expect(lines).toEqual([]);
  });
});
