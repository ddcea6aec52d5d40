import { Readable } from "node:stream";
import type { CallContext, KeyRange, WatchCreateRequest, WatchResponse } from "../../store/etcd/api/index.ts";
import type { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";

export interface Watcher {
  /** The iteration throws if the stream fails for good. The watch ends when the iteration does. */
  readonly responses: AsyncIterable<WatchResponse>;
  requestProgress(): void;
}

/** Opens a watch on a stream of its own. The stream is paused while its reader is busy, for example with a command for each event. */
export function openWatcher(api: RemoteEtcd, context: CallContext, request: KeyRange & Partial<WatchCreateRequest>): Watcher {
  const queue = new Readable({
    objectMode: true,
    ...(context.signal && { signal: context.signal }),
    read: () => stream.resume(),
    destroy: (error, done) => {
      stream.close();
      done(error);
    },
  });
  const stream = api.watch(context, {
    deliver: (response) => void (queue.push(response) || stream.pause()),
    // The error queues up behind the events, because destroying the queue would drop them.
    closed: (error) => void queue.push(new Error(error?.message ?? "the server ended the watch")),
  });
  stream.create({ startRevision: 0, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false, ...request });

  async function* read(): AsyncGenerator<WatchResponse> {
    for await (const item of queue as AsyncIterable<WatchResponse | Error>) {
      if (item instanceof Error) throw item;
      if (item.canceled || !item.created) yield item;
    }
  }
  return { responses: read(), requestProgress: () => stream.requestProgress() };
}
