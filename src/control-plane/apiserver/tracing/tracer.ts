import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import { hostPort } from "../../../lib/http/index.ts";
import { SocketCalls } from "../../../lib/wire/calls/index.ts";
import { type ResourceInit, TraceServiceService as SERVICE, type SpanInit } from "../../../lib/wire/gen/otlp-trace.ts";
import type { Answered } from "../metrics/index.ts";
import type { TracingConfig } from "./config.ts";
import { ANSWER_BYTES_MAX, BATCH_MAX, CLOSING_MS_MAX, SEND_MS_MAX, WAIT_MS, WAITING_MAX, WARN_EVERY_MS } from "./limits.ts";
import { spanOf } from "./span.ts";

interface TracerParts {
  readonly config: TracingConfig;
  /** Names this apiserver among the others. */
  readonly instance: string;
  readonly clock: Clock;
  readonly log: Log;
}
const MILLION = 1_000_000;
const SCOPE = { name: "trimast" };

/** Sends a span of each sampled request to a collector, behind the requests. What it does not take in time is lost. */
export class Tracer {
  readonly #config: TracingConfig;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #calls: SocketCalls;
  readonly #resource: ResourceInit;
  #waiting: SpanInit[] = [];
  #sending: Promise<void> | undefined;
  #due: Timer | undefined;
  #lost = 0;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor({ config, instance, clock, log }: TracerParts) {
    this.#config = config;
    this.#clock = clock;
    this.#log = log;
    this.#calls = new SocketCalls(
      { address: hostPort(config.collector) },
      {
        answerBytesMax: ANSWER_BYTES_MAX,
        timeoutMs: SEND_MS_MAX,
        errorOf: (error) => error,
      },
    );
    const facts = { "service.name": "apiserver", "service.instance.id": instance };
    this.#resource = { attributes: Object.entries(facts).map(([key, stringValue]) => ({ key, value: { stringValue } })) };
  }

  readonly answered = (answered: Answered): void => {
    const isChosen = (): boolean => Math.random() * MILLION < this.#config.perMillion;
    const span = spanOf(answered, { nowMs: this.#clock.wallMs(), isChosen });
    if (span === undefined) return;
    if (this.#waiting.length >= WAITING_MAX) return this.#lose(1, "the collector is too slow");
    this.#waiting.push(span);
    if (this.#waiting.length >= BATCH_MAX) this.#send();
    else this.#due ??= this.#clock.after(WAIT_MS, () => this.#send());
  };
  /** Resolves when all spans are sent, or when the collector takes too long. */
  async close(): Promise<void> {
    this.#send();
    await new Promise<void>((resolve) => {
      const late = this.#clock.after(CLOSING_MS_MAX, resolve);
      void this.#drained().then(() => {
        late.cancel();
        resolve();
      });
    });
    this.#calls.close();
  }
  async #drained(): Promise<void> {
    while (this.#sending !== undefined) await this.#sending;
  }

  #send(): void {
    this.#due?.cancel();
    this.#due = undefined;
    if (this.#sending !== undefined || this.#waiting.length === 0) return;
    const spans = this.#waiting.splice(0, BATCH_MAX);
    const resourceSpans = [{ resource: this.#resource, scopeSpans: [{ scope: SCOPE, spans }] }];
    const settled = (): void => {
      this.#sending = undefined;
      this.#send();
    };
    this.#sending = this.#calls
      .unary(SERVICE.export, { resourceSpans })
      .catch((error: Error) => this.#lose(spans.length, error.message))
      .then(settled);
  }
  #lose(count: number, why: string): void {
    this.#lost += count;
    const now = this.#clock.monotonicMs();
    if (now - this.#warnedMs < WARN_EVERY_MS) return;
    this.#warnedMs = now;
    this.#log.warn("trace spans dropped", { collector: hostPort(this.#config.collector), lost: this.#lost, why });
  }
}
