import { CounterVec, counters, type Family, gauge, Histogram, HistogramVec, histograms } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";

/** Sets of labels that one name may have. */
const SERIES_MAX = 1_000;
/** Upper bounds. Source: Kubernetes' workqueue and rest_client histograms. */
const QUEUE_SECONDS: readonly number[] = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3, 0.01, 0.1, 1, 10];
const REQUEST_SECONDS: readonly number[] = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60];

/** Counts and times the keys of one queue. */
export class QueueMeter {
  readonly #clock: Clock;
  readonly #addedMs = new Map<string, number>();
  readonly #takenMs = new Map<string, number>();
  readonly waited = new Histogram(QUEUE_SECONDS);
  readonly worked = new Histogram(QUEUE_SECONDS);
  adds = 0;
  retries = 0;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  get depth(): number {
    return this.#addedMs.size;
  }
  get unfinishedSeconds(): number {
    const now = this.#clock.monotonicMs();
    return [...this.#takenMs.values()].reduce((sum, since) => sum + now - since, 0) / 1_000;
  }
  added(key: string): void {
    this.adds++;
    this.#addedMs.set(key, this.#clock.monotonicMs());
  }
  taken(key: string): void {
    const now = this.#clock.monotonicMs();
    this.waited.observe((now - (this.#addedMs.get(key) ?? now)) / 1_000);
    this.#addedMs.delete(key);
    this.#takenMs.set(key, now);
  }
  done(key: string): void {
    const now = this.#clock.monotonicMs();
    this.worked.observe((now - (this.#takenMs.get(key) ?? now)) / 1_000);
    this.#takenMs.delete(key);
  }
}

/** Requests to the API, under the names of Kubernetes' clients. `host`: where they go. */
export class ClientMetrics {
  readonly #host: string;
  readonly #requests = new CounterVec(SERIES_MAX);
  readonly #durations = new HistogramVec(REQUEST_SECONDS, SERIES_MAX);
  constructor(host: string) {
    this.#host = host;
  }
  answered(method: string, code: number, ms: number): void {
    const host = this.#host;
    this.#requests.add(`${method} ${code}`, () => ({ code: String(code), host, method }));
    this.#durations.observe(method, () => ({ host, verb: method }), ms / 1_000);
  }
  families(): readonly Family[] {
    return [
      this.#requests.family("rest_client_requests_total", "Requests to the API that were answered."),
      this.#durations.family("rest_client_request_duration_seconds", "Time from a request to the beginning of its answer."),
    ];
  }
}

/** Queues and requests of the loops in this process, under the names of Kubernetes' controllers and scheduler. */
export class LoopMetrics {
  readonly #clock: Clock;
  readonly #queues = new Map<string, QueueMeter>();
  /** Loops ask the API of their own process. */
  readonly client = new ClientMetrics("localhost");
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  /** Its former counts are gone: the loop begins anew. */
  queue(name: string): QueueMeter {
    const meter = new QueueMeter(this.#clock);
    this.#queues.set(name, meter);
    return meter;
  }

  families(): readonly Family[] {
    const queues = [...this.#queues].map(([name, meter]) => [{ name }, meter] as const);
    const each = (value: (meter: QueueMeter) => number) => queues.map(([labels, meter]) => [labels, value(meter)] as const);
    return [
      counters(
        "workqueue_adds_total",
        "Keys that were added.",
        each((m) => m.adds),
      ),
      counters(
        "workqueue_retries_total",
        "Keys that were added again after a failure.",
        each((m) => m.retries),
      ),
      gauge(
        "workqueue_depth",
        "Keys that wait for a worker.",
        each((m) => m.depth),
      ),
      gauge(
        "workqueue_unfinished_work_seconds",
        "Time that keys have been worked on that are not done.",
        each((m) => m.unfinishedSeconds),
      ),
      histograms(
        "workqueue_queue_duration_seconds",
        "Time from adding a key to its worker.",
        queues.map(([labels, m]) => [labels, m.waited]),
      ),
      histograms(
        "workqueue_work_duration_seconds",
        "Time that a worker needs for a key.",
        queues.map(([labels, m]) => [labels, m.worked]),
      ),
      ...this.client.families(),
    ];
  }
}
