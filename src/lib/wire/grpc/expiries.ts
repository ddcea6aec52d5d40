const EXPIRY_STATUSES_MAX = 300;
const EXPIRY_PERIOD_MS = 10_000;

/**
 * The status of an expired call often arrives after the client has closed the stream. Node.js ends a connection that has
 * brought it too many such responses, together with its watches. So beyond this budget, an expired call is only reset, as grpc-go
 * does with all of them. The budget remains for clients that have no timer and rely on the status.
 */
export class ExpiryBudget {
  #periodStartMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** Returns false if no further status may be sent now. */
  take(nowMs: number): boolean {
    if (nowMs - this.#periodStartMs >= EXPIRY_PERIOD_MS) {
      this.#periodStartMs = nowMs;
      this.#count = 0;
    }
    return ++this.#count <= EXPIRY_STATUSES_MAX;
  }
}
