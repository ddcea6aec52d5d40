import type { StatusError } from "../../../kube/meta/index.ts";
import type { Bytes } from "../../../lib/base/index.ts";
import type { ApiRequest, ApiResponse, ByteSink } from "../chain/index.ts";
import type { Exchange } from "./exchange.ts";

/**
 * The hook through which fault injection intercepts API traffic. It sits between authorization and the handlers of the
 * verbs, and between watches and their clients. An `Exchange` is an authorized request with its user and its resolved
 * resource.
 */
export interface Interceptor {
  /** While this is false, requests go straight to their handlers. */
  readonly isActive: boolean;
  /** Returns the name under which faults target this user. */
  clientNameOf(user: Exchange["user"]): string;
  /** Called when authorization denies a request. `info` holds its parsed verb and resource, like RequestInfo in Kubernetes. */
  onDenied(user: Exchange["user"], info: Exchange["info"]): void;
  /** Intercepts a request for a resource. The interceptor calls `serve` to run the normal handler. */
  interceptRequest(exchange: Exchange, serve: (exchange: Exchange) => Promise<ApiResponse>): Promise<ApiResponse>;
  /** Intercepts a request for a non-resource path, such as /apis, before it is handled. The interceptor throws to reject it. */
  interceptNonResourceRequest(path: string, user: Exchange["user"], request: Exchange["request"]): void;
  /** While the interceptor is active, this is called with the response to each network request, even one that never reached a handler. */
  onResponse(request: ApiRequest, response: ApiResponse): void;
  /**
   * Intercepts a new watch, and returns the sink to which the server writes its events. It is called even while the interceptor
   * is inactive, because the interceptor may become active while the watch is open.
   */
  interceptWatch(exchange: Exchange, watch: InterceptedWatch): InterceptedWatchSink;
}

export interface InterceptedWatch {
  /** This sink writes to the client. */
  readonly sink: ByteSink;
  /** Stops the watch from writing anything more. */
  stop(): void;
  /** Encodes an event of type ERROR in the client's format. */
  errorFrame(error: StatusError): Bytes;
}

/** A watch writes to this sink. Each write contains only whole events. */
export interface InterceptedWatchSink extends ByteSink {
  /** Called before the first event. It may stop the watch. */
  begin(): void;
  /** Announces an event that the next write contains. `isInitial` marks an event of the initial state. */
  announce(key: string, revision: number, type: string, isInitial: boolean): void;
  /** Announces that the next write contains a bookmark for this revision. */
  announceBookmark(revision: number): void;
  /** Announces that the watch is about to end at the timeout that the client requested. */
  announceTimeout(): void;
  /** Announces that the watch is about to end with 410, because its resourceVersion is too old. */
  announceExpiry(): void;
  /** Called when the client has disconnected, or the server has closed the watch to make the client reconnect to another server. */
  closed(): void;
}
