import type { LeaseId } from "../../../../lib/base/index.ts";
import {
  type CallContext,
  type Credentials,
  EtcdError,
  isUnavailable,
  type LeaseKeepAliveResult,
  type WatchSink,
  type WatchStream,
  type WithHeader,
} from "../../api/index.ts";
import { type Calls, EtcdStub } from "../stub/index.ts";
import type { RemoteTls, TransportOptions } from "./channel.ts";
import { CLOCK, Connection } from "./connection.ts";
import { ResumingWatch } from "./resuming-watch.ts";

export interface RemoteOptions {
  /** URLs with the scheme http, https, unix or unixs. A bare host:port is unencrypted unless `tls` is set. */
  readonly endpoints: readonly string[];
  readonly tls?: RemoteTls;
  /** The credentials to use if authentication is enabled. A token in a call's context takes precedence. */
  readonly user?: Credentials;
  /** Connects directly. Otherwise endpoints on other machines follow `HTTPS_PROXY` and `NO_PROXY`, as with etcdctl. */
  readonly ignoreProxy?: boolean;
  /** @internal Runs on each new connection before anything is sent on it. If it rejects, the endpoint counts as unreachable. */
  readonly checkServer?: (url: string) => Promise<void>;
  /** The clock to which the deadlines of calls refer. It defaults to `performance.now`. */
  readonly nowMs?: () => number;
  /** @internal */
  readonly transport?: TransportOptions;
}

/** An etcd client over gRPC, for remote Trimast members or a real etcd. It fails over between its endpoints. */
export class RemoteEtcd extends EtcdStub {
  readonly #connection: Connection;
  readonly #retriesWatchesForever: boolean;
  /** @internal Like `keepsWatches`, but a watch that no server has ever confirmed still fails, because its endpoints may be wrong. */
  keepsCreatedWatches = false;
  /** With `keepsWatches`, a watch reconnects indefinitely until the caller closes it. Otherwise it fails after a few attempts. */
  constructor(options: RemoteOptions, { keepsWatches } = { keepsWatches: false }) {
    const connection = new Connection({ ...options, nowMs: options.nowMs ?? (() => performance.now()) });
    super(connection);
    this.#connection = connection;
    this.#retriesWatchesForever = keepsWatches;
  }

  /** @internal For callers that need etcd's messages as they were sent. */
  get calls(): Calls {
    return this.#connection;
  }

  /** With several endpoints, the stream resumes at another one if its endpoint is lost, unresponsive or unhealthy. */
  override watch(context: CallContext, sink: WatchSink): WatchStream {
    // A broken stream cannot be reopened elsewhere if there is only one endpoint.
    if (this.#connection.maxStreamReopens === 0 && !this.#retriesWatchesForever && !this.keepsCreatedWatches)
      return super.watch(context, sink);
    return new ResumingWatch(sink, {
      clock: CLOCK,
      open: (streamSink) => super.watch(context, streamSink),
      maxAttempts: (error, wasCreated) =>
        this.#maxWatchAttempts(error, this.#retriesWatchesForever || (wasCreated && this.keepsCreatedWatches)),
    });
  }
  #maxWatchAttempts(error: Error, isKept: boolean): number {
    // A watch with `require-leader` must end with an error when there is no leader.
    const isLeaderless = error instanceof EtcdError && error.code === "noLeader";
    return isKept && !isLeaderless && !this.#connection.isClosed ? Number.POSITIVE_INFINITY : this.#connection.maxStreamReopens;
  }

  /** Renewals are idempotent, so they can be retried as many times as a broken stream may be reopened. */
  override async leaseKeepAlive(context: CallContext, id: LeaseId): Promise<WithHeader<LeaseKeepAliveResult>> {
    for (let retries = 0; ; retries++) {
      try {
        return await super.leaseKeepAlive(context, id);
      } catch (error) {
        if (retries >= this.#connection.maxStreamReopens || !isUnavailable(error)) throw error;
      }
    }
  }

  /** Switches the client to a new list of endpoints. Returns false if the list is unchanged. */
  moveTo(endpoints: readonly string[]): boolean {
    return this.#connection.moveTo(endpoints);
  }
}
