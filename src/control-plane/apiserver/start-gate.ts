import { failure } from "../../kube/meta/index.ts";
import type { Clock, Timer } from "../../lib/host/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  isImpersonating,
  isPublicHealthPath,
  parseRequestTimeoutMs,
  type RequestInfo,
  SYSTEM_MASTERS_GROUP,
} from "./chain/index.ts";
import { isHealthPath } from "./health.ts";
import { buildErrorResponse } from "./refused.ts";

/** While requests are waiting, the health of the local store member is checked this often. */
const HEALTH_POLL_MS = 100;
/**
 * Startup can take arbitrarily long, for example while a KMS plugin is down. This limit is below the 32 s that kubectl
 * allows for discovery, so kubectl receives the error and retries. The built-in controllers and scheduler wait for
 * readiness before they send requests, so this limit does not affect them.
 */
export const GATE_WAIT_MS_MAX = 30_000;
const NOT_LOADED_MESSAGE =
  "this API has not loaded yet: the store has no quorum or no leader at the moment, or the server is still starting or is stopping";
/** These are Trimast's own routes, including those that show and repair the quorum. They read no cached object, and bypass admission. */
const TRIMAST_ROUTES = "/trimast/";

export interface StartGateOptions {
  readonly clock: Clock;
  /** Returns true if the store member in this process cannot serve, as in a partition. This option is absent if the store is remote. */
  readonly isSick?: (() => boolean) | undefined;
}

/**
 * Delays requests while the API server starts, until the caches for authentication, authorization, admission and routing are
 * loaded. If the local store member is sick, requests are rejected instead, because the caches may never fill. A
 * request that has waited too long is rejected too.
 */
export class StartGate {
  readonly #options: StartGateOptions;
  readonly #waiting = new Set<() => void>();
  #state: "loading" | "open" | "abandoned" = "loading";
  #poll: Timer | undefined;

  constructor(options: StartGateOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#state === "open";
  }

  open(): void {
    if (this.#state === "loading") this.#state = "open";
    this.#releaseWaiting();
  }

  /** Call this when the server stops or fails to load. If the gate has not opened yet, it then rejects all requests. */
  abandon(): void {
    if (this.#state === "loading") this.#state = "abandoned";
    this.#releaseWaiting();
  }

  /** Resolves to an error response, or to undefined when the request may proceed. */
  async wait(request: ApiRequest, info: RequestInfo): Promise<ApiResponse | undefined> {
    if (bypassesGate(request, info)) return undefined;
    if (this.#state === "loading" && !this.#options.isSick?.()) {
      const requestedTimeoutMs = parseRequestTimeoutMs(info.query) ?? GATE_WAIT_MS_MAX;
      await this.#waitForRelease(request.signal, Math.min(requestedTimeoutMs, GATE_WAIT_MS_MAX));
    }
    if (this.isOpen) return undefined;
    return buildErrorResponse(request, info, failure("ServiceUnavailable", NOT_LOADED_MESSAGE, { details: { retryAfterSeconds: 1 } }));
  }

  /** Resolves when all requests are released, when `timeoutMs` has passed, or when the client disconnects. */
  #waitForRelease(signal: AbortSignal, timeoutMs: number): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const release = (): void => {
        timer.cancel();
        signal.removeEventListener("abort", release);
        this.#waiting.delete(release);
        resolve();
      };
      const timer = this.#options.clock.after(timeoutMs, release);
      signal.addEventListener("abort", release);
      this.#waiting.add(release);
      this.#pollHealth();
    });
  }

  #pollHealth(): void {
    const { clock, isSick } = this.#options;
    if (isSick === undefined || this.#waiting.size === 0) return;
    this.#poll ??= clock.after(HEALTH_POLL_MS, () => {
      this.#poll = undefined;
      if (isSick()) this.#releaseWaiting();
      else this.#pollHealth();
    });
  }

  #releaseWaiting(): void {
    this.#poll?.cancel();
    this.#poll = undefined;
    for (const release of this.#waiting) release();
  }
}

/**
 * Health probes must work during startup, and members of system:masters must be able to inspect a cluster without a
 * quorum. Neither needs RBAC data.
 */
function bypassesGate(request: ApiRequest, { path }: RequestInfo): boolean {
  if (isPublicHealthPath(path)) return true;
  const { identity, certificate } = request;
  const groups = identity?.groups ?? (certificate?.isTrusted ? certificate.organizations : []);
  const isAdministrator = groups.includes(SYSTEM_MASTERS_GROUP) && !isImpersonating(request);
  return isAdministrator && (isHealthPath(path) || path.startsWith(TRIMAST_ROUTES));
}
