import { encodeJson, type JsonObject, parseJson } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { AnswerError, ConfiguredServer, type ServerAt } from "../webhooks/index.ts";
import { ATTEMPTS_MAX, PAUSE_FACTOR, PAUSE_MS, REVIEW_BYTES_MAX } from "./limits.ts";

interface Patience {
  /** Timeout of each attempt. */
  readonly timeoutMs: number;
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  readonly tried?: (seconds: number, error: Error | undefined) => void;
  /** This is checked before each attempt, and returns false if no request is waiting for the response any more. */
  readonly isWanted: () => boolean;
  /** Before the second attempt. */
  readonly pauseMs?: number;
}

/** Sends reviews to one server. */
export class Reviewer {
  readonly #at: ServerAt;
  readonly #server: ConfiguredServer;

  constructor(at: ServerAt) {
    this.#at = at;
    this.#server = new ConfiguredServer(at);
  }

  /** The status of its answer. Rejects if there is none in time. */
  async review(object: JsonObject, timeoutMs: number): Promise<JsonObject> {
    const text = await this.#server.post(encodeJson(object), { timeoutMs, bytesMax: REVIEW_BYTES_MAX });
    const { status } = parseJson(text) as { readonly status?: JsonObject };
    if (status === undefined) throw new Error(`${this.#at.server} answers without a status`);
    return status;
  }
  /** As `review`, but asks again after failures that may pass: one bad moment of a server must not decide about a request. */
  async reviewAgain(
    object: JsonObject,
    { timeoutMs, clock, tried, isWanted, pauseMs: firstPauseMs = PAUSE_MS }: Patience,
  ): Promise<JsonObject> {
    for (let attempt = 1, pauseMs = firstPauseMs; ; attempt++, pauseMs *= PAUSE_FACTOR) {
      if (!isWanted()) throw new Error("the request has ended");
      const sinceMs = clock.monotonicMs();
      const secondsSince = (): number => (clock.monotonicMs() - sinceMs) / 1_000;
      try {
        const status = await this.review(object, timeoutMs);
        tried?.(secondsSince(), undefined);
        return status;
      } catch (error) {
        tried?.(secondsSince(), error as Error);
        if (attempt === ATTEMPTS_MAX || !mayPass(error as Error)) throw error;
      }
      await new Promise<void>((resolve) => clock.after(pauseMs, resolve));
    }
  }
}
const mayPass = (error: Error): boolean =>
  error instanceof AnswerError ? error.mayPass : (error as { readonly code?: unknown }).code === "ECONNRESET";
