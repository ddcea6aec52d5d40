import type { IncomingMessage } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import type { Bytes } from "../../../lib/base/index.ts";
import { backoffMs } from "../../../lib/base/index.ts";
import { Authorizer, type RepositoryAccess } from "./authorizer.ts";
import { RegistryError, toNetworkError } from "./errors.ts";
import { ATTEMPTS_MAX, RETRY_DELAY_MS, RETRY_DELAY_MS_MAX } from "./limits.ts";
import { type ConnectionOptions, createRequestSender, followRedirects, type RegistryRequest } from "./requests.ts";
import { isSuccess, type Reply, readBody, readRegistryError } from "./responses.ts";

export interface RegistryClientOptions extends ConnectionOptions {
  /** Default: ATTEMPTS_MAX. */
  readonly attemptsMax?: number;
  /** Default: RETRY_DELAY_MS. */
  readonly retryDelayMs?: number;
}

/** For these statuses the response body matters to users, because it may explain a blocked address or an exhausted quota. */
const EXPLAINED_STATUSES: ReadonlySet<number | undefined> = new Set([403, 429]);

/** Sends requests to a registry, handling challenges, redirects and retries. All methods reject with RegistryError. */
export class RegistryClient {
  readonly #options: RegistryClientOptions;
  readonly #authorizer: Authorizer;
  readonly #action: RepositoryAccess["action"];

  constructor(options: RegistryClientOptions, access: RepositoryAccess) {
    this.#options = options;
    this.#authorizer = new Authorizer(createRequestSender(options), access);
    this.#action = access.action;
  }

  /** Resolves with a response of status 2xx, and the URL that it came from. */
  async request(request: RegistryRequest): Promise<Reply> {
    try {
      return await this.#retry(request.url, () => this.#attempt(request));
    } catch (error) {
      if (request.method === "HEAD" && error instanceof RegistryError) throw await this.#fetchErrorDetails(request, error);
      throw error;
    }
  }
  /** Works like `request`, but resolves with the response alone. */
  async send(request: RegistryRequest): Promise<IncomingMessage> {
    return (await this.request(request)).response;
  }
  /** Reads a small response body into memory. The request is also retried if the connection breaks during the body. */
  read(request: RegistryRequest, bytesMax: number): Promise<Bytes> {
    return this.#retry(request.url, async () => readBody((await this.#attempt(request)).response, bytesMax));
  }

  async #attempt(request: RegistryRequest): Promise<Reply> {
    const reply = await followRedirects(request, (hop) => this.#authorizer.send(hop));
    if (!isSuccess(reply)) throw await readRegistryError(reply, this.#action);
    return reply;
  }

  async #retry<T>(url: URL, work: () => Promise<T>): Promise<T> {
    const { attemptsMax = ATTEMPTS_MAX, retryDelayMs = RETRY_DELAY_MS, signal } = this.#options;
    for (let attempt = 1; ; attempt++) {
      try {
        return await work();
      } catch (cause) {
        const error = toNetworkError(url, cause);
        // This is the minimum wait before a retry, or undefined if a retry would not help.
        const { retryAfterMs } = error;
        if (retryAfterMs === undefined || retryAfterMs > RETRY_DELAY_MS_MAX || attempt >= attemptsMax) throw error;
        const delayMs = backoffMs(attempt - 1, retryDelayMs, RETRY_DELAY_MS_MAX);
        await delay(Math.max(delayMs, retryAfterMs), undefined, { signal });
      }
    }
  }

  /** A response to HEAD has no body, so this sends one GET and uses its error if it fails with the same status. */
  async #fetchErrorDetails(request: RegistryRequest, error: RegistryError): Promise<RegistryError> {
    if (!EXPLAINED_STATUSES.has(error.status)) return error;
    try {
      (await this.#attempt({ ...request, method: "GET" })).response.destroy();
      return error;
    } catch (detailedError) {
      return detailedError instanceof RegistryError && detailedError.status === error.status ? detailedError : error;
    }
  }
}
