import type { Random } from "../../../src/lib/base/index.ts";
import type { Clock } from "../../../src/lib/host/index.ts";

export const MASTERS = [0, 1, 2] as const;
/** client-go retries this many times after Retry-After. */
const RETRIES_MAX = 10;
/** Go's HTTP/2 transport retries a stream this many times if the server declares it unprocessed. */
const UNPROCESSED_MAX = 7;

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}
export interface Sent extends Request {
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
  /** If set, the body of a 200 response is streamed to this callback instead of being returned in the reply. */
  readonly onText?: (text: string) => void;
  /** Called once the request is known to have ended at the server. That may be long after the reply, or never. */
  readonly onEnded?: () => void;
}
export type Reply =
  | { readonly kind: "response"; readonly code: number; readonly retryAfter: string | undefined; readonly text: string }
  /** The server declared the request unprocessed with GOAWAY or REFUSED_STREAM. */
  | { readonly kind: "unprocessed" }
  | { readonly kind: "unreachable" }
  | { readonly kind: "disconnected" }
  | { readonly kind: "connection lost" };

/** The environment that the workload runs in, provided by the simulator or by a driver for a real cluster. */
export interface Surroundings {
  readonly clock: Pick<Clock, "monotonicMs" | "after">;
  /** Sends one request to one master. Never rejects, and resolves when the signal aborts at the latest. */
  send(master: number, sent: Sent): Promise<Reply>;
  count(what: string): void;
  note(text: string): void;
}

export const sleep = ({ clock }: Surroundings, ms: number): Promise<void> => new Promise((resolve) => clock.after(ms, resolve));

/** Runs `work` with a signal that aborts after the time. */
export async function within<T>({ clock }: Surroundings, ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const timer = clock.after(ms, () => controller.abort());
  return work(controller.signal).finally(() => timer.cancel());
}

/** Returns the delay after which client-go would retry a request of any method, or undefined if it would not retry. */
export function retryAfterMs(reply: Reply): number | undefined {
  if (reply.kind !== "response" || (reply.code !== 429 && reply.code < 500)) return undefined;
  return /^\d+$/.test(reply.retryAfter ?? "") ? Number(reply.retryAfter) * 1_000 : undefined;
}

/** Retries as client-go does, behind a load balancer that picks a random master for each attempt. */
export async function repeating(
  around: Surroundings,
  { random, signal }: { readonly random: Random; readonly signal: AbortSignal },
  attempt: (master: number) => Promise<Reply>,
): Promise<Reply> {
  const repeats = { told: 0, unprocessed: 0 };
  for (;;) {
    const reply = await attempt(random.below(MASTERS.length));
    const pauseMs = retryAfterMs(reply);
    if (pauseMs !== undefined && repeats.told++ < RETRIES_MAX) await sleep(around, pauseMs);
    else if (reply.kind !== "unprocessed" || repeats.unprocessed++ >= UNPROCESSED_MAX) return reply;
    if (signal.aborted) return reply;
  }
}
