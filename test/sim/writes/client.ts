import type { Random } from "../../../src/lib/base/index.js";
import type { Clock } from "../../../src/lib/host/index.js";

export const MASTERS = [0, 1, 2] as const;
/** client-go: repetitions after Retry-After. */
const RETRIES_MAX = 10;
/** Go's HTTP/2 transport: repetitions of a stream that the server declared unprocessed. */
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
  /** Gets the text of a response with 200 as it comes, instead of the reply. */
  readonly onText?: (text: string) => void;
  /** Called when the request has certainly ended at the server, which may be long after the reply. Without proof, never. */
  readonly onEnded?: () => void;
}
export type Reply =
  | { readonly kind: "response"; readonly code: number; readonly retryAfter: string | undefined; readonly text: string }
  /** By GOAWAY or REFUSED_STREAM. */
  | { readonly kind: "unprocessed" }
  | { readonly kind: "unreachable" }
  | { readonly kind: "disconnected" }
  | { readonly kind: "connection lost" };

/** What a driver gives to the workload. */
export interface Surroundings {
  readonly clock: Pick<Clock, "monotonicMs" | "after">;
  /** One request to one master. Never rejects, and ends when the signal aborts. */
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

/** The pause after which client-go repeats a request of any method. undefined: it does not. */
export function retryAfterMs(reply: Reply): number | undefined {
  if (reply.kind !== "response" || (reply.code !== 429 && reply.code < 500)) return undefined;
  return /^\d+$/.test(reply.retryAfter ?? "") ? Number(reply.retryAfter) * 1_000 : undefined;
}

/** Repeats as client-go does, behind a load balancer that picks any master for each attempt. */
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
