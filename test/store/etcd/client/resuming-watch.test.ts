// Tier change: it is too slow for the quick tier.
import { expect, test, vi } from "vitest";
import { EtcdError, type WatchCreateRequest, type WatchResponse, type WatchSink } from "../../../../src/store/etcd/api/index.ts";
import { ResumingWatch } from "../../../../src/store/etcd/rpc/client/resuming-watch.ts";
import { fakeTime } from "./fake-time.ts";

const clock = fakeTime();
const REQUEST = { startRevision: 0, progressNotify: false, watchId: 0n } as WatchCreateRequest;

function watch() {
  const streams: { readonly sink: WatchSink; readonly asked: string[] }[] = [];
  const seen: string[] = [];
  const open = (sink: WatchSink) => {
    const asked: string[] = [];
    streams.push({ sink, asked });
    return {
      create: ({ startRevision }: WatchCreateRequest) => void asked.push(`from ${startRevision}`),
      cancel: (id: bigint) => void asked.push(`cancel ${id}`),
      requestProgress: () => void asked.push("progress"),
      pause: () => void asked.push("pause"),
      resume: () => {},
      close: () => {},
    };
  };
  const deliver = ({ watchId, created, canceled, events }: WatchResponse): void =>
    void seen.push(
      [watchId, created && "created", canceled && "canceled", ...events.map((e) => e.kv.modRevision)]
        .filter((x) => x !== false && x !== undefined)
        .join(" "),
    );
  const stream = new ResumingWatch(
    { deliver, closed: (error) => seen.push(`closed: ${error?.message}`) },
    { clock, open, maxAttempts: () => 2 },
  );
  /** The newest server responds at `revision`, with events of the revisions in `at`. */
  const respond = (watchId: bigint, revision: number, { at = [], ...more }: Partial<WatchResponse> & { at?: number[] } = {}): void =>
    streams
      .at(-1)
      ?.sink.deliver({ watchId, header: { revision }, events: at.map((modRevision) => ({ kv: { modRevision } })), ...more } as never);
  const lose = async (error = new EtcdError("timeoutConnectionLost")): Promise<readonly string[] | undefined> => {
    streams.at(-1)?.sink.closed(error);
    await vi.advanceTimersByTimeAsync(100);
    return streams.at(-1)?.asked;
  };
  return { stream, seen, respond, lose };
}

test("watchers go on after what they delivered, under their first ids, and are created once", async () => {
  const { stream, seen, respond, lose } = watch();
  stream.create(REQUEST);
  stream.create({ ...REQUEST, watchId: 7n, startRevision: 2 });
  respond(0n, 10, { created: true });
  respond(1n, 10, { created: true });
  respond(1n, 10, { at: [2, 3] });
  expect(await lose()).toEqual(["from 11", "from 4"]);
  respond(5n, 12, { created: true });
  respond(6n, 12, { created: true });
  respond(6n, 12, { at: [4] });
  respond(5n, 12, { at: [11] });
  expect(seen).toEqual(["0 created", "7 created", "7 2 3", "7 4", "0 11"]);
});

test("half a revision is not delivered", async () => {
  const { stream, seen, respond, lose } = watch();
  stream.create(REQUEST);
  respond(0n, 10, { created: true });
  respond(0n, 11, { at: [11], fragment: true });
  expect(await lose()).toEqual(["from 11"]);
  respond(0n, 11, { created: true });
  respond(0n, 11, { at: [11], fragment: true });
  respond(0n, 11, { at: [11] });
  expect(seen).toEqual(["0 created", "0 11", "0 11"]);
});

test("progress that was not asked for moves a watcher unseen; a pause and an open request go along", async () => {
  const { stream, seen, respond, lose } = watch();
  stream.create(REQUEST);
  respond(0n, 10, { created: true });
  respond(0n, 50);
  stream.requestProgress();
  stream.pause();
  expect([await lose(), seen]).toEqual([["from 51", "progress", "pause"], ["0 created"]]);
});

test("a watcher that was cancelled or compacted does not come back, and a taken id is refused", async () => {
  const { stream, seen, respond, lose } = watch();
  for (const watchId of [0n, 0n, 1n]) stream.create({ ...REQUEST, watchId });
  for (const id of [0n, 1n, 2n]) respond(id, 10, { created: true });
  respond(0n, 0, { canceled: true, compactRevision: 20 });
  stream.cancel(1n);
  expect(await lose()).toEqual([]);
  expect(seen).toEqual(["0 created", "1 created", "-1 created canceled", "0 canceled", "1 canceled"]);
});

test("it ends when no endpoint keeps it, and for an error that another one would repeat", async () => {
  const [away, refused] = [watch(), watch()];
  for (let i = 0; i < 3; i++) await away.lose(new EtcdError("noLeader"));
  await refused.lose(new EtcdError("invalidAuthToken"));
  expect([away.seen, refused.seen]).toEqual([["closed: etcdserver: no leader"], ["closed: etcdserver: invalid auth token"]]);
});
