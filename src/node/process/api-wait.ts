import { isForbidden, type RestClient, TransportError } from "../../kube/client/index.ts";
import { StatusError } from "../../kube/meta/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";

// A node may start before the control plane is up. These functions retry its first requests until the API server
// responds, and fail early on errors that waiting cannot fix.

const RETRY_MS = 50;
/**
 * A control plane that starts together with the node is normally ready within this time. After that, a warning is
 * logged and retries slow down.
 */
const FAST_RETRY_PERIOD_MS = 10_000;
const SLOW_RETRY_MS = 1_000;

export interface WaitOptions {
  readonly clock: Clock;
  /** The API's URL, used only in logs and errors. */
  readonly server: string;
  /** The timeout for the whole wait. */
  readonly timeoutMs: number;
  /** Aborts the wait early. */
  readonly signal?: AbortSignal | undefined;
  readonly log?: Log;
}
export interface ApiWaitOptions extends WaitOptions {
  readonly client: RestClient;
}
/** Polls /readyz until the API is ready. After the timeout it rejects with the last error. */
export async function waitForApiReady({ client, ...wait }: ApiWaitOptions): Promise<void> {
  // Some authorization modes deny nodes access to /readyz, but a 403 also proves that the API server is up.
  const ignoreForbidden = (error: unknown): void => {
    if (!isForbidden(error)) throw error;
  };
  await retry(wait, (signal) => client.text({ method: "GET", path: "/readyz", signal }).catch(ignoreForbidden), isAuthenticationError);
}
/** Retries `work` as long as it fails because no master is reachable or serving yet. */
export const retryUntilReachable = <T>(wait: WaitOptions, work: () => Promise<T>): Promise<T> =>
  retry(wait, work, (error) => !isApiUnavailable(error));

const errorCode = (error: unknown): string => String((error as NodeJS.ErrnoException).code ?? "");
/** Returns whether the server rejected the client's credentials, or a certificate failed verification. Waiting cannot fix either. */
const isAuthenticationError = (error: unknown): boolean =>
  error instanceof StatusError ? error.status.code === 401 : ["CERT", "SIGNATURE"].some((word) => errorCode(error).includes(word));
const UNREACHABLE_CODES = [
  "ECONNREFUSED",
  "ECONNRESET",
  "EPIPE",
  "ETIMEDOUT",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENETDOWN",
  "EAI_AGAIN",
  "ENOTFOUND",
];
/** Returns whether the API server is unreachable, overloaded or not serving yet. Waiting may fix that. */
function isApiUnavailable(error: unknown): boolean {
  if (error instanceof StatusError) return error.status.code >= 500 || error.status.code === 429;
  return UNREACHABLE_CODES.includes(errorCode(error)) || (error instanceof TransportError && !isAuthenticationError(error));
}

async function retry<T>(
  wait: WaitOptions,
  work: (signal: AbortSignal) => Promise<T>,
  shouldGiveUp: (error: unknown) => boolean,
): Promise<T> {
  const { clock, server, timeoutMs, signal, log } = wait;
  const timeout = new AbortController();
  let why = "no answer";
  let retryMs = RETRY_MS;
  const timers = [
    clock.after(timeoutMs, () => timeout.abort()),
    clock.after(FAST_RETRY_PERIOD_MS, () => {
      retryMs = SLOW_RETRY_MS;
      log?.warn("waiting for the API", { server, why });
    }),
  ];
  const abortSignal = signal === undefined ? timeout.signal : AbortSignal.any([timeout.signal, signal]);
  try {
    while (!abortSignal.aborted) {
      try {
        return await work(abortSignal);
      } catch (error) {
        if (abortSignal.aborted) break;
        if (shouldGiveUp(error)) throw error;
        why = (error as Error).message;
        await pause(clock, retryMs, abortSignal);
      }
    }
  } finally {
    for (const timer of timers) timer.cancel();
  }
  if (signal?.aborted) throw new Error("stopped while the API was not ready");
  throw new Error(`the API at ${server} was not ready within ${timeoutMs / 1_000} s: ${why}`);
}
