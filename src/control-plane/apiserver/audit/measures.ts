import { CounterVec, counter, type Family } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { WARN_EVERY_MS } from "./limits.ts";
import { LEVELS, type Level } from "./policy.ts";

/** Where events get lost, by Kubernetes' names: on the way into a file, in the buffer, on the way to the webhook. */
const PLACES = ["log", "buffered", "webhook"] as const;
export type Place = (typeof PLACES)[number];

/** What is counted of events, and the log's lines about lost ones. */
export class AuditMeasures {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #log: Log;
  readonly #lost = new CounterVec(PLACES.length);
  readonly #levels = new CounterVec(LEVELS.length);
  readonly #warnedMs = new Map<Place, number>();
  #events = 0;
  #rejected = 0;

  constructor({ clock, log }: { readonly clock: Pick<Clock, "monotonicMs">; readonly log: Log }) {
    this.#clock = clock;
    this.#log = log;
  }
  request(level: Level): void {
    this.#levels.add(level, () => ({ level }));
  }
  event(): void {
    this.#events++;
  }
  rejected(): void {
    this.#rejected++;
  }
  lost(plugin: Place, count: number, why: string): void {
    this.#lost.add(plugin, () => ({ plugin }), count);
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - (this.#warnedMs.get(plugin) ?? Number.NEGATIVE_INFINITY) < WARN_EVERY_MS) return;
    this.#warnedMs.set(plugin, nowMs);
    this.#log.warn("audit events dropped", { at: plugin, lost: this.#lostAt(plugin), why });
  }
  #lostAt(plugin: Place): number {
    return this.#lost.samples.find(([labels]) => labels["plugin"] === plugin)?.[1] ?? 0;
  }

  families(): readonly Family[] {
    const prefix = "apiserver_audit_";
    return [
      counter(`${prefix}event_total`, "Audit events that were recorded, or should have been.", this.#events),
      this.#lost.family(`${prefix}error_total`, "Audit events that were lost, by where."),
      this.#levels.family(`${prefix}level_total`, "Requests by the level at which they are recorded."),
      counter(`${prefix}requests_rejected_total`, "Requests that were refused because they could not be recorded.", this.#rejected),
    ];
  }
}
