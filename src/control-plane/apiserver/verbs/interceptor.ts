import type { StatusError } from "../../../kube/meta/index.js";
import type { Bytes } from "../../../lib/base/index.js";
import type { ApiRequest, ApiResponse, ByteSink } from "../chain/index.js";
import type { Exchange } from "./exchange.js";

/** Stands between authorized requests and their verbs, and between watches and their clients: the port of injected faults. */
export interface Interceptor {
  /** False: requests go straight to their verbs. */
  readonly isActive: boolean;
  clientNameOf(user: Exchange["user"]): string;
  /** Authorization has denied the request. */
  denied(user: Exchange["user"], info: Exchange["info"]): void;
  request(x: Exchange, serve: (x: Exchange) => Promise<ApiResponse>): Promise<ApiResponse>;
  /** Before a request for a path that is no resource. Throws to refuse it. */
  path(path: string, user: Exchange["user"]): void;
  /** Called with the response to each request from a socket while the interceptor is active, also if a gate has refused it. */
  responded(request: ApiRequest, response: ApiResponse): void;
  /** Called for every watch, because the interceptor may become active while it is open. */
  watch(x: Exchange, watch: InterceptedWatch): WatchOutlet;
}

export interface InterceptedWatch {
  /** To the client. */
  readonly sink: ByteSink;
  /** The watch writes nothing more. */
  stop(): void;
  /** An event of type ERROR in the client's format. */
  errorFrame(error: StatusError): Bytes;
}

/** What a watch writes to. Each write has whole events. */
export interface WatchOutlet extends ByteSink {
  /** Before the first event. It may stop the watch. */
  begin(): void;
  /** The next write has this event. `isInitial`: it shows the state at the start. */
  announce(key: string, revision: number, type: string, isInitial: boolean): void;
  /** The next write has a bookmark of this revision. */
  announceBookmark(revision: number): void;
  /** The end that follows is at the time that the client has asked for. */
  announceTimeout(): void;
  /** The client is gone, or a gate has ended the watch. */
  closed(): void;
}
