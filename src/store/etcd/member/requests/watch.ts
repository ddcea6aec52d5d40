import type { HubResponse, HubStream, Mvcc } from "../../../mvcc/types.ts";
import type { EtcdError, WatchCreateRequest, WatchResponse, WatchSink, WatchStream } from "../../api/index.ts";
import type { ResponseHeader } from "../../api/types.ts";

/** Why a watcher may not be created. Checked once, at its creation: a permission revoked later ends no watcher, as with etcd. */
type Refusal = (request: WatchCreateRequest) => string | undefined | Promise<string | undefined>;

function at(header: ResponseHeader, revision: number): WatchResponse["header"] {
  const { clusterId, memberId, raftTerm } = header;
  return header.revision === revision ? header : { clusterId, memberId, revision: revision as ResponseHeader["revision"], raftTerm };
}

/** A client's watch stream over the hub of whichever store the member holds: an installed snapshot swaps the store, and every watcher
 *  goes on from history where it was. */
export class MemberWatchStream implements WatchStream {
  readonly #sink: WatchSink;
  readonly #header: () => ResponseHeader;
  readonly #wake: () => void;
  readonly #onClose: (stream: MemberWatchStream) => void;
  readonly #refusal: Refusal;
  /** Set while a token is being checked: later requests of the stream wait behind it. */
  #behind: Promise<void> | undefined;
  readonly #hub: HubStream;
  #paused = false;
  #closed = false;
  readonly requireLeader: boolean;

  constructor(options: {
    readonly mvcc: Mvcc;
    readonly sink: WatchSink;
    readonly header: () => ResponseHeader;
    readonly wake: () => void;
    readonly onClose: (stream: MemberWatchStream) => void;
    readonly requireLeader: boolean;
    readonly refusal: Refusal;
  }) {
    this.#sink = options.sink;
    this.#header = options.header;
    this.#wake = options.wake;
    this.#onClose = options.onClose;
    this.#refusal = options.refusal;
    this.requireLeader = options.requireLeader;
    const { sink } = options;
    this.#hub = options.mvcc.watches.open({
      deliver: (r) => {
        if (!this.#closed) sink.deliver(this.#answer(r));
      },
      ...(sink.deliverAlike === undefined
        ? {}
        : {
            deliverAlike: (r, ids) => {
              if (!this.#closed) sink.deliverAlike?.(this.#answer(r), ids);
            },
          }),
    });
  }

  create(request: WatchCreateRequest): void {
    this.#inOrder(() => {
      const refusal = this.#refusal(request);
      if (!(refusal instanceof Promise)) return this.#create(request, refusal);
      return refusal.then((reason) => this.#create(request, reason));
    });
  }
  #create(request: WatchCreateRequest, refusal: string | undefined): void {
    if (this.#closed) return;
    if (refusal === undefined) this.#hub.create(request);
    else this.#hub.refuse(refusal);
    this.#wake();
  }
  cancel(watchId: bigint): void {
    this.#inOrder(() => {
      this.#hub.cancel(watchId);
      this.#wake();
    });
  }
  requestProgress(): void {
    this.#inOrder(() => {
      this.#hub.requestProgress();
      this.#wake();
    });
  }
  #inOrder(run: () => void | Promise<void>): void {
    if (this.#closed) return;
    const started = this.#behind === undefined ? run() : this.#behind.then(() => (this.#closed ? undefined : run()));
    if (started === undefined) return;
    const done = started.finally(() => {
      if (this.#behind === done) this.#behind = undefined;
    });
    this.#behind = done;
  }
  pause(): void {
    if (this.#closed || this.#paused) return;
    this.#paused = true;
    this.#hub.pause();
  }
  resume(): void {
    if (this.#closed || !this.#paused) return;
    this.#paused = false;
    this.#hub.resume();
    this.#wake();
  }
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#hub.close();
    this.#onClose(this);
  }

  revisionsBehind(watchId?: bigint): number {
    return this.#hub.revisionsBehind(watchId);
  }

  /** The server ends the stream. */
  end(error: EtcdError): void {
    if (this.#closed) return;
    this.close();
    this.#sink.closed(error);
  }

  /** Another store took the place of the one this stream was opened on. */
  moveTo(mvcc: Mvcc): void {
    if (!this.#closed) mvcc.watches.adopt(this.#hub);
  }

  #answer(response: HubResponse): WatchResponse {
    const { watchId, created, canceled, compactRevision, cancelReason, fragment, events } = response;
    // Literals: one event may go to ten thousand watchers, and a spread costs more than writing the answer down.
    return {
      watchId,
      created,
      canceled,
      compactRevision,
      cancelReason,
      fragment,
      events,
      header: at(this.#header(), response.revision),
    };
  }
}
