import { failure, type StatusError, tooManyRequests } from "../../kube/meta/index.js";
import { Slots } from "../../lib/base/index.js";
import {
  type ApiRequest,
  type ApiResponse,
  type ByteSink,
  EndingSink,
  isLongRunning,
  RequestContext,
  type RequestInfo,
  type RequestWork,
  requestInfo,
} from "./chain/index.js";
import { buildErrorResponse } from "./refused.js";
import { withUnknownOutcome } from "./store-error.js";

/** This header makes Trimast's clients retry on another API server immediately. It is only set for requests that stored nothing. */
const RETRY_ELSEWHERE_HEADERS = new Map([["trimast-aside", "true"]]);
const RETRY_SECONDS = 1;
const DISCARDING_SINK: ByteSink = { write: () => true, end: () => {}, queuedBytes: 0 };

type Stream = Extract<ApiResponse, { readonly kind: "stream" }>;
interface PendingRequest {
  readonly request: ApiRequest;
  /** Tracks the server's work on the request. `end` cancels that work, and `mayHaveStored` is true if it may have written to the store. */
  readonly context: RequestWork;
  readonly resolve: (response: ApiResponse) => void;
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
  #stepAsideReason: string | undefined;

  get hasSteppedAside(): boolean {
    return this.#stepAsideReason !== undefined;
  }
  /** Fails the pending resource requests, ends all watches, and rejects new resource requests until `comeBack` is called. */
  stepAside(reason: string): void {
    this.#stepAsideReason = reason;
    for (const pending of this.#pending) {
      const info = parseRequestInfo(pending.request);
      // Logs, exec and proxies wait for a node or a pod, not for the store.
      if (pending.isRejected || !info.isResource || (isLongRunning(info) && info.verb !== "watch")) continue;
      const { request, context } = pending;
      const error = createRetryableError(info, reason);
      pending.isRejected = true;
      context.end(error);
      pending.resolve(
        context.mayHaveStored
          ? buildErrorResponse(request, info, withUnknownOutcome(error))
          : buildErrorResponse(request, info, error, RETRY_ELSEWHERE_HEADERS),
      );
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

  handleRequest(request: ApiRequest, handle: (request: ApiRequest) => Promise<ApiResponse>): Promise<ApiResponse> {
    if (this.#stepAsideReason !== undefined) {
      const info = parseRequestInfo(request);
      if (info.isResource)
        return Promise.resolve(
          buildErrorResponse(request, info, createRetryableError(info, this.#stepAsideReason), RETRY_ELSEWHERE_HEADERS),
        );
    }
    return new Promise((resolve, reject) => {
      const context = new RequestContext(request);
      // The handlers find the context in `request.work`, and check it to learn that the request has been cancelled.
      request.work = context;
      const pending: PendingRequest = { request, context, resolve, isRejected: false };
      const slot = this.#pending.add(pending);
      handle(request).then(
        (response) => {
          this.#pending.remove(slot);
          if (response.kind !== "stream") resolve(response);
          // `stepAside` has already sent the client an error, so this stream is not needed. A stream releases its resources only
          // when it is told that its client has gone, so start it and immediately call its `closed` callback.
          else if (pending.isRejected) response.start(DISCARDING_SINK).closed();
          else resolve(parseRequestInfo(request).verb === "watch" ? this.#trackWatch(request, response) : response);
        },
        (error: unknown) => {
          this.#pending.remove(slot);
          reject(error);
        },
      );
    });
  }

  /** Wraps a watch's response stream, so that `endWatches` can end it. The stream sends its events to the client through `sink`. */
  #trackWatch(request: ApiRequest, response: Stream): Stream {
    const start: Stream["start"] = (sink) => {
      const releaseWatch = (): boolean => {
        const wasOpen = this.#watchTerminators.delete(terminateWatch);
        if (wasOpen) handlers.closed();
        return wasOpen;
      };
      const terminateWatch = (): void => {
        request.isEndedByServer = true;
        if (releaseWatch()) sink.end();
      };
      this.#watchTerminators.add(terminateWatch);
      const onStreamEnd = (): void => {
        const wasOpen = this.#watchTerminators.delete(terminateWatch);
        if (wasOpen) sink.end();
      };
      // `EndingSink` forwards writes to `sink`, but calls `onStreamEnd` in place of `sink.end`.
      const handlers = response.start(new EndingSink(sink, onStreamEnd));
      // The HTTP server calls `drained` when the client can take more data, and `closed` when the client has disconnected.
      return { drained: () => handlers.drained(), closed: releaseWatch };
    };
    return { ...response, start };
  }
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
