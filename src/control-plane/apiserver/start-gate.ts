import { failure } from "../../kube/meta/index.js";
import { type Clock, resolvesWithin, type Timer } from "../../lib/host/index.js";
import { type ApiRequest, type ApiResponse, requestInfo } from "./chain/index.js";
import { isHealthPath } from "./health.js";
import { refusedResponse } from "./refused.js";

/** How often a waiting request looks whether its master has become sick. */
const SICKNESS_POLL_MS = 100;
const NOT_LOADED = "this API has not loaded yet: the store has no quorum or no leader at the moment, or the server is stopping";

export interface StartGateOptions {
  readonly clock: Clock;
  /** Absent: requests wait however long the start takes. */
  readonly isSick?: (() => boolean) | undefined;
  /** For so long after the start, health probes wait for readiness instead of failing. */
  readonly probesWaitMs?: number | undefined;
}
export interface StartStages {
  /** The cache has the roles, webhooks and policies, without which no request can be judged. */
  readonly answering: Promise<void>;
  readonly ready: Promise<void>;
}

/** Holds requests from sockets while the server starts. A sick master holds none, because its cache may never fill. */
export class StartGate {
  readonly #options: StartGateOptions;
  readonly #answering: Promise<void>;
  readonly #probing: Promise<unknown>;
  #isAnswering = false;

  constructor(options: StartGateOptions, { answering, ready }: StartStages) {
    this.#options = options;
    this.#answering = answering;
    this.#probing = options.probesWaitMs === undefined ? Promise.resolve() : resolvesWithin(ready, options.probesWaitMs, options.clock);
    answering.then(
      () => (this.#isAnswering = true),
      () => {},
    );
  }

  async pass(request: ApiRequest, handle: (request: ApiRequest) => Promise<ApiResponse>): Promise<ApiResponse> {
    const isProbe = isHealthPath(request.url.split("?")[0] as string);
    await this.#waitUnlessSick(isProbe ? this.#probing : this.#answering);
    if (isProbe || this.#isAnswering) return handle(request);
    const error = failure("ServiceUnavailable", NOT_LOADED, { details: { retryAfterSeconds: 1 } });
    return refusedResponse(request, requestInfo(request.method, request.url), error);
  }

  async #waitUnlessSick(turn: Promise<unknown>): Promise<void> {
    const { clock, isSick } = this.#options;
    if (isSick?.()) return;
    let poll: Timer | undefined;
    const sickness = new Promise<void>((resolve) => {
      const lookLater = (): void => {
        poll = clock.after(SICKNESS_POLL_MS, () => (isSick?.() ? resolve() : lookLater()));
      };
      lookLater();
    });
    await Promise.race([turn, sickness]).finally(() => poll?.cancel());
  }
}
