import type { Clock, Timer } from "../../../lib/host/index.ts";
import { BATCHES_BYTES_MAX, BATCHES_SENT_MAX } from "./limits.ts";
import type { AuditMeasures } from "./measures.ts";
import { type Rate, Throttle } from "./throttle.ts";

/** As kube-apiserver's flags --audit-webhook-batch-* say it. */
export interface BatchSettings {
  /** Events that may wait, besides the next batch. */
  readonly bufferSize: number;
  readonly sizeMax: number;
  /** A batch that is not full leaves after this time. */
  readonly waitMs: number;
  /** Limit of batches a second; undefined: none. */
  readonly rate: Rate | undefined;
}
interface BatchParts extends BatchSettings {
  readonly clock: Pick<Clock, "monotonicMs" | "after">;
  readonly send: (events: readonly string[]) => Promise<unknown>;
  readonly measures: AuditMeasures;
}

/** Collects events and sends many at a time, behind the requests. Those for which there is no room are lost. */
export class Batches {
  readonly #x: BatchParts;
  readonly #throttle: Throttle | undefined;
  readonly #sent = new Set<Promise<void>>();
  #waiting: string[] = [];
  /** Characters of events that wait or are on their way. */
  #size = 0;
  /** The events that wait have waited long enough. */
  #isDue = false;
  #due: Timer | undefined;
  #throttled: Timer | undefined;
  #isClosing = false;

  constructor(parts: BatchParts) {
    this.#x = parts;
    this.#throttle = parts.rate && new Throttle(parts.rate, parts.clock.monotonicMs());
  }

  add(event: string): void {
    const { bufferSize, sizeMax, measures } = this.#x;
    if (this.#waiting.length >= bufferSize + sizeMax || this.#size + event.length > BATCHES_BYTES_MAX)
      return measures.lost("buffered", 1, "the webhook is too slow: the buffer is full");
    this.#waiting.push(event);
    this.#size += event.length;
    this.#run();
  }
  /** Resolves when everything has been sent, or is lost. */
  async close(): Promise<true> {
    this.#isClosing = true;
    this.#due?.cancel();
    this.#throttled?.cancel();
    this.#throttled = undefined;
    this.#run();
    while (this.#sent.size > 0) await Promise.all(this.#sent);
    return true;
  }

  #run(): void {
    const { clock, sizeMax, waitMs } = this.#x;
    while (this.#isNext()) {
      const pauseMs = this.#isClosing ? 0 : (this.#throttle?.take(clock.monotonicMs()) ?? 0);
      if (pauseMs > 0) return this.#runAfter(pauseMs);
      this.#isDue = false;
      this.#send(this.#waiting.splice(0, sizeMax));
    }
    if (this.#waiting.length === 0 || this.#isDue || this.#isClosing) return;
    this.#due ??= clock.after(waitMs, () => {
      this.#due = undefined;
      this.#isDue = true;
      this.#run();
    });
  }
  #isNext(): boolean {
    if (this.#sent.size >= BATCHES_SENT_MAX || this.#throttled !== undefined) return false;
    return this.#waiting.length >= this.#x.sizeMax || (this.#waiting.length > 0 && (this.#isDue || this.#isClosing));
  }
  #runAfter(ms: number): void {
    this.#throttled = this.#x.clock.after(ms, () => {
      this.#throttled = undefined;
      this.#run();
    });
  }
  #send(batch: readonly string[]): void {
    const sending = this.#x.send(batch).then(() => {
      this.#sent.delete(sending);
      this.#size -= batch.reduce((sum, { length }) => sum + length, 0);
      this.#run();
    });
    this.#sent.add(sending);
  }
}
