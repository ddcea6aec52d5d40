import { badRequest, parseDuration } from "../../../kube/meta/index.ts";
import { Slots } from "../../../lib/base/index.ts";
import type { Clock, Timer } from "../../../lib/host/index.ts";
import { isLongRunning } from "./long-running.ts";
import { requestTimeoutError } from "./request-context.ts";
import type { ApiResponse, RequestInfo, RequestWork } from "./types.ts";

/** Kubernetes --request-timeout. */
export const REQUEST_MS_MAX = 60_000;
/** While any request waits, the scan for overdue ones runs at least this often. A longer timer would outlive the server. This is Trimast's choice. */
const LOOK_MS_MAX = 1_000;
/** The scan runs at most this often, because it visits all waiting requests. This is Trimast's choice. */
const LOOK_MS_MIN = 20;
const NANOSECONDS = 1_000_000n;

interface Waiting {
  /** This becomes infinite once the request has timed out, because a call in flight may still return. */
  dueMs: number;
  readonly giveUp: () => void;
}

/** Requests that have to be answered in time. One timer looks after all of them: one for each would cost more than many requests do. */
export class Deadlines {
  readonly #clock: Pick<Clock, "monotonicMs" | "after">;
  readonly #waiting = new Slots<Waiting>();
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  constructor(clock: Pick<Clock, "monotonicMs" | "after">) {
    this.#clock = clock;
  }

  /** Settles with the result of `answer`. At the deadline, it ends `work` and rejects with 504. */
  async within(info: RequestInfo, work: RequestWork, answer: () => Promise<ApiResponse>): Promise<ApiResponse> {
    if (isLongRunning(info)) return answer();
    const nowMs = this.#clock.monotonicMs();
    const dueMs = nowMs + (parseRequestTimeoutMs(info.query) ?? refuseTimeout(info.query));
    work.endAt(dueMs, this.#clock);
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        const why = requestTimeoutError();
        reject(why);
        work.end(why);
      };
      const slot = this.#waiting.add({ dueMs, giveUp });
      this.#lookBy(dueMs, nowMs);
      answer().then(
        (response) => {
          this.#waiting.remove(slot);
          resolve(response);
        },
        (error: unknown) => {
          this.#waiting.remove(slot);
          reject(error);
        },
      );
    });
  }

  #lookBy(dueMs: number, nowMs: number): void {
    const inMs = Math.max(LOOK_MS_MIN, Math.min(dueMs - nowMs, LOOK_MS_MAX));
    if (this.#next !== undefined && this.#next.atMs <= nowMs + inMs) return;
    this.#next?.timer.cancel();
    this.#next = { atMs: nowMs + inMs, timer: this.#clock.after(inMs, () => this.#look()) };
  }
  /** An overdue request is refused once. */
  #look(): void {
    this.#next = undefined;
    const nowMs = this.#clock.monotonicMs();
    let firstMs = Number.POSITIVE_INFINITY;
    for (const waiting of this.#waiting) {
      if (waiting.dueMs <= nowMs) {
        waiting.dueMs = Number.POSITIVE_INFINITY;
        waiting.giveUp();
      }
      firstMs = Math.min(firstMs, waiting.dueMs);
    }
    if (firstMs !== Number.POSITIVE_INFINITY) this.#lookBy(firstMs, nowMs);
  }
}

/** A client's `timeout` can only shorten the server's limit, and zero means no timeout. Returns undefined for an invalid duration. */
export function parseRequestTimeoutMs(query: URLSearchParams): number | undefined {
  const asked = query.get("timeout");
  if (asked === null || asked === "") return REQUEST_MS_MAX;
  const nanoseconds = parseDuration(asked);
  if (nanoseconds === undefined) return undefined;
  const ms = Number(nanoseconds / NANOSECONDS);
  return ms > 0 ? Math.min(ms, REQUEST_MS_MAX) : REQUEST_MS_MAX;
}
function refuseTimeout(query: URLSearchParams): never {
  throw badRequest(`invalid timeout specified in the request URL - time: invalid duration ${JSON.stringify(query.get("timeout"))}`);
}
