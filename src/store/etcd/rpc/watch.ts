import { type Bytes, keptBytes } from "../../../lib/base/index.ts";
import { WatchService } from "../../../lib/wire/gen/etcd-rpc.ts";
import type { EtcdApi, WatchResponse, WatchStream } from "../api/index.ts";
import { toWatchCreate, watchResponseBytes, watchResponsesFramed } from "../codec/index.ts";
import { EventBatcher } from "./event-batcher.ts";
import { WATCHER_OVERHEAD_BYTES } from "./limits.ts";
import type { RpcMethod, RpcStream } from "./method.ts";
import { decodeWith } from "./status.ts";

/** One client stream of watchers. A client that does not read pauses its watchers: they re-read history later, nothing piles up here. */
export function watchMethod(api: EtcdApi): RpcMethod {
  return {
    kind: "bidi",
    path: WatchService.watch.path,
    open: (context, rpc) => {
      let stream: WatchStream | undefined;
      const watchers = new WatcherSizes(rpc);
      const batcher = new EventBatcher((response, ids) => deliverAlike(rpc, stream, response, ids));
      try {
        stream = api.watch(context, {
          deliver: (response) => {
            batcher.flush();
            watchers.note(response);
            if (!rpc.write(watchResponseBytes(response))) stream?.pause();
          },
          ...(rpc.writeFramed === undefined ? {} : { deliverAlike: (response, ids) => batcher.add(response, ids) }),
          closed: (error) => {
            batcher.flush();
            finish(rpc, error);
          },
        });
      } catch (error) {
        rpc.fail(error);
      }
      return {
        message: (bytes) => {
          try {
            if (stream) onRequest(stream, bytes, watchers);
          } catch (error) {
            rpc.fail(error);
          }
        },
        // The client will create no more watchers; those it has go on until it cancels, as etcd's do.
        ended: () => {},
        closed: () => stream?.close(),
        drained: () => stream?.resume(),
      };
    },
  };
}

/** Charges the memory of a stream's watchers to its connection. It relies on create requests getting their responses in order. */
class WatcherSizes {
  readonly #rpc: RpcStream;
  readonly #requested: number[] = [];
  readonly #created = new Map<bigint, number>();

  constructor(rpc: RpcStream) {
    this.#rpc = rpc;
  }
  requested(requestBytes: number): void {
    // Keys are kept as bytes and as text.
    const bytes = 2 * requestBytes + WATCHER_OVERHEAD_BYTES;
    this.#requested.push(bytes);
    this.#rpc.keep?.(bytes);
  }
  note({ created, canceled, watchId }: WatchResponse): void {
    if (!created && !canceled) return;
    const bytes = (created ? this.#requested.shift() : this.#created.get(watchId)) ?? 0;
    if (canceled) this.#rpc.keep?.(-bytes);
    else this.#created.set(watchId, bytes);
    if (!created) this.#created.delete(watchId);
  }
}

function deliverAlike(rpc: RpcStream, stream: WatchStream | undefined, response: WatchResponse, ids: readonly bigint[]): void {
  let isRead = true;
  for (let next = 0; next < ids.length;) {
    const framed = watchResponsesFramed(response, ids, next);
    isRead = (rpc.writeFramed?.(framed.messages) ?? true) && isRead;
    next = framed.next;
  }
  if (!isRead) stream?.pause();
}

function finish(rpc: RpcStream, error: unknown): void {
  if (error === undefined) rpc.end();
  else rpc.fail(error);
}

function onRequest(stream: WatchStream, bytes: Bytes, watchers: WatcherSizes): void {
  // Copy the bytes, or a watcher's keys would keep the socket's whole chunk alive.
  const m = decodeWith(WatchService.watch.request, keptBytes(bytes, "connections"));
  if (m.createRequest) watchers.requested(bytes.length);
  if (m.createRequest) stream.create(toWatchCreate(m.createRequest));
  else if (m.cancelRequest) stream.cancel(m.cancelRequest.watchId);
  else if (m.progressRequest) stream.requestProgress();
}
