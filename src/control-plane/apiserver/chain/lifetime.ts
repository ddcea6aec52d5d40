import type { Clock, Timer } from "../../../lib/host/index.ts";
import type { ApiResponse, ByteSink, CloseTrigger, StreamHandlers } from "./types.ts";

/** Longest delay of one timer. Ours: Node's timers are limited to 24 days, and the wall clock may be changed meanwhile. */
const WAIT_MS_MAX = 3_600_000;

/** Ends a streamed response when its credential expires: a watch must not outlive a certificate by hours. */
export function endAt(response: ApiResponse, untilMs: number | undefined, clock: Pick<Clock, "wallMs" | "after">): ApiResponse {
  if (untilMs === undefined) return response;
  return endWhen(response, (end) => {
    let timer: Timer | undefined;
    const look = (): void => {
      const leftMs = untilMs - clock.wallMs();
      // The millisecond after the last one that is valid.
      if (leftMs >= 0) timer = clock.after(Math.min(leftMs + 1, WAIT_MS_MAX), look);
      else end();
    };
    look();
    return () => timer?.cancel();
  });
}

/** Ends a streamed response from outside: its source is closed, and the client sees a regular end. */
export function endWhen(response: ApiResponse, ending: CloseTrigger): ApiResponse {
  if (response.kind !== "stream") return response;
  return {
    ...response,
    start: (sink) => {
      const limited = new LimitedSink(sink);
      const handlers = response.start(limited);
      limited.limit(handlers, ending);
      return {
        drained: () => handlers.drained(),
        closed: () => {
          if (limited.finish()) handlers.closed();
        },
      };
    },
  };
}

/** Has no `share`, because in-process clients have no credentials that expire, and other servers send bytes. */
class LimitedSink implements ByteSink {
  readonly #sink: ByteSink;
  #cancel: (() => void) | undefined;
  #isOver = false;
  constructor(sink: ByteSink) {
    this.#sink = sink;
  }
  get queuedBytes(): number {
    return this.#sink.queuedBytes;
  }
  write(bytes: Uint8Array): boolean {
    return !this.#isOver && this.#sink.write(bytes);
  }
  end(): void {
    if (this.finish()) this.#sink.end();
  }
  /** False: it was over before. */
  finish(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#cancel?.();
    return true;
  }
  limit(handlers: StreamHandlers, ending: CloseTrigger): void {
    if (this.#isOver) return;
    this.#cancel = ending(() => {
      if (!this.finish()) return;
      handlers.closed();
      this.#sink.end();
    });
  }
}
