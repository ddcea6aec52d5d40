import { failure, type StatusError, tooManyRequests } from "../../kube/meta/index.ts";
import { Slots } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  discardStream,
  EndingSink,
  isLongRunning,
  RequestContext,
  type RequestInfo,
  type RequestWork,
  requestInfo,
  whenEnded,
} from "./chain/index.ts";
import { buildErrorResponse } from "./refused.ts";
import { withUnknownOutcome } from "./store-error.ts";
import { flag } from "./streams/index.ts";

/** This header makes Trimast's clients retry on another API server immediately. It is only set for requests that stored nothing. */
const RETRY_ELSEWHERE_HEADERS = new Map([["trimast-aside", "true"]]);
const RETRY_SECONDS = 1;
/** A watch that begins during a drain ends after this time. One that ends within a second would make client-go's reflector relist. */
const LATE_WATCH_MS = 1_100;

type Stream = Extract<ApiResponse, { readonly kind: "stream" }>;
interface PendingRequest {
  readonly request: ApiRequest;
  /** The context of the handler's work. It can cancel that work, and tracks whether a write may have reached the store. */
  readonly work: RequestWork;
  readonly respond: (response: ApiResponse) => void;
  /** True if the gate has already sent the client an error, so that the handler's response is not needed. */
  isRejected: boolean;
}

/**
 * Turns clients away from an API server that has stepped aside. A server steps aside (stops serving resources) while its
 * local store member is unhealthy and another API server is healthy. The gate then fails pending and new resource requests
 * and closes watches, so that clients move to the other server. Probes, metrics and discovery are still served. In-process
 * clients bypass the gate.
 */
export class StepAsideGate {
  /** Holds the requests that have no response yet. `Slots` is an unordered collection that creates less garbage than a Set. */
  readonly #pending = new Slots<PendingRequest>();
  readonly #watchTerminators = new Set<() => void>();
  readonly #followedLogs = new Set<ApiRequest>();
  #stepAsideReason: string | undefined;
  /** This is set once the server drains. */
  #drainClock: Pick<Clock, "after"> | undefined;

  get hasSteppedAside(): boolean {
    return this.#stepAsideReason !== undefined;
  }

  /** Fails the pending resource requests, ends all watches, and rejects new resource requests until `comeBack` is called. */
  stepAside(reason: string): void {
    this.#stepAsideReason = reason;
    for (const pending of this.#pending) {
      const info = parseRequestInfo(pending.request);
      if (!pending.isRejected && dependsOnStore(info)) rejectPendingRequest(pending, info, reason);
    }
    this.endWatches();
  }

  /** Accepts requests again after `stepAside`. */
  comeBack(): void {
    this.#stepAsideReason = undefined;
  }

  /** Ends all watches without an error, as at their timeout, so that clients resume from their resourceVersion and do not relist. */
  endWatches(): void {
    for (const terminateWatch of [...this.#watchTerminators]) terminateWatch();
  }

  /** Ends the requests that would never end by themselves, now and from now on. All others are still served. */
  drain(clock: Pick<Clock, "after">): void {
    this.#drainClock = clock;
    this.endWatches();
    // A regular end would tell the client that the container has finished.
    for (const request of [...this.#followedLogs]) request.reset?.();
  }

  handleRequest(request: ApiRequest, handle: (request: ApiRequest) => Promise<ApiResponse>): Promise<ApiResponse> {
    if (this.#stepAsideReason !== undefined) {
      const info = parseRequestInfo(request);
      if (info.isResource) {
        const error = createRetryableError(info, this.#stepAsideReason);
        return Promise.resolve(buildErrorResponse(request, info, error, RETRY_ELSEWHERE_HEADERS));
      }
    }
    return this.#handleAndTrack(request, handle);
  }

  /** Runs the handler, and tracks the request so that `stepAside` can respond in the handler's place. */
  #handleAndTrack(request: ApiRequest, handle: (request: ApiRequest) => Promise<ApiResponse>): Promise<ApiResponse> {
    return new Promise((resolve, reject) => {
      const work = new RequestContext(request);
      request.work = work;
      const pending: PendingRequest = { request, work, respond: resolve, isRejected: false };
      const slot = this.#pending.add(pending);
      handle(request).then(
        (response) => {
          this.#pending.remove(slot);
          if (response.kind !== "stream") resolve(response);
          else if (pending.isRejected) discardStream(response);
          else resolve(this.#trackStream(request, response));
        },
        (error: unknown) => {
          this.#pending.remove(slot);
          reject(error);
        },
      );
    });
  }

  #trackStream(request: ApiRequest, response: Stream): ApiResponse {
    const info = parseRequestInfo(request);
    const isFollowedLog = info.subresource === "log" && flag(info.query, "follow");
    if (info.verb !== "watch" && !isFollowedLog) return response;
    if (!isFollowedLog) return this.#trackWatch(request, response);
    if (this.#drainClock !== undefined) {
      discardStream(response);
      return buildErrorResponse(request, info, tooManyRequests("this master is stopping", RETRY_SECONDS), RETRY_ELSEWHERE_HEADERS);
    }
    this.#followedLogs.add(request);
    return whenEnded(response, () => this.#followedLogs.delete(request));
  }

  /**
   * Wraps a watch's response stream, so that `endWatches` can end it. A watch can end in three ways: the gate terminates it, the
   * client disconnects, or the stream ends by itself. Only the first of these to happen takes effect.
   */
  #trackWatch(request: ApiRequest, response: Stream): Stream {
    const start: Stream["start"] = (clientSink) => {
      const terminate = (): void => {
        request.isEndedByServer = true;
        const wasOpen = this.#watchTerminators.delete(terminate);
        if (!wasOpen) return;
        streamHandlers.closed();
        clientSink.end();
      };
      const onClientDisconnect = (): void => {
        const wasOpen = this.#watchTerminators.delete(terminate);
        if (wasOpen) streamHandlers.closed();
      };
      const onStreamEnd = (): void => {
        const wasOpen = this.#watchTerminators.delete(terminate);
        if (wasOpen) clientSink.end();
      };

      this.#watchTerminators.add(terminate);
      // A client may resume its watch on the same connection, and not every library repeats a request that is refused.
      this.#drainClock?.after(LATE_WATCH_MS, terminate);
      const streamHandlers = response.start(new EndingSink(clientSink, onStreamEnd));
      return { drained: () => streamHandlers.drained(), closed: onClientDisconnect };
    };
    return { ...response, start };
  }
}

/** Of the long-running requests, only watches depend on the store. Logs, exec and proxies wait for a node or a pod. */
const dependsOnStore = (info: RequestInfo): boolean => info.isResource && (!isLongRunning(info) || info.verb === "watch");

/** Cancels the handler's work, and sends the client an error. If a write may have been stored, the error reports an unknown outcome. */
function rejectPendingRequest(pending: PendingRequest, info: RequestInfo, reason: string): void {
  const { request, work, respond } = pending;
  const error = createRetryableError(info, reason);
  pending.isRejected = true;
  work.end(error);
  if (work.mayHaveStored) respond(buildErrorResponse(request, info, withUnknownOutcome(error)));
  else respond(buildErrorResponse(request, info, error, RETRY_ELSEWHERE_HEADERS));
}

const parseRequestInfo = ({ method, url }: ApiRequest): RequestInfo => requestInfo(method, url);

/**
 * Returns 429 for a watch and 503 for other requests. client-go retries both, but once its retries are used up, a watch
 * error other than 429 would make its reflector relist.
 */
function createRetryableError(info: RequestInfo, reason: string): StatusError {
  const message = `the store has no quorum or no leader at the moment, as seen from this master (${reason}); another master is ready`;
  const details = { retryAfterSeconds: RETRY_SECONDS };
  return info.verb === "watch" ? tooManyRequests(message, RETRY_SECONDS) : failure("ServiceUnavailable", message, { details });
}
