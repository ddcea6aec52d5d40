import type { Clock, Timer } from "../../lib/host/index.ts";
import { type ClientEvent, type ClientsReport, isClusterComponent } from "../table/index.ts";
import { JOURNAL_EVENTS_MAX, JOURNAL_OBJECTS_MAX, OBSERVE_MS } from "./limits.ts";

/** Counts the objects that the client received (`shown`) or wrote (`changed`), as an estimate of the event's memory use. */
function countObjects(event: ClientEvent): number {
  if ("shown" in event) return event.shown.length;
  return "changed" in event ? event.changed.length : 0;
}

/**
 * Keeps the latest requests and watch events of clients in memory, for the fault injector's reports. Recording is off by default:
 * `observe` starts it, and it stops `OBSERVE_MS` after the last such call. The cluster's own components (masters, nodes and built-in
 * controllers) are recorded only if their user names are passed to `observe`.
 */
export class Journal {
  readonly #clock: Clock;
  readonly #onChange: () => void;
  /** The user names of the cluster's own components that were passed to `observe`. */
  readonly #observedComponents = new Set<string>();
  #events: ClientEvent[] = [];
  #objectCount = 0;
  /** The recorded events are complete from this time on. It is undefined while recording is off. */
  #sinceMs: number | undefined;
  #stopTimer: Timer | undefined;

  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  get isOn(): boolean {
    return this.#sinceMs !== undefined;
  }
  /** Returns whether this user's activity is currently being recorded. */
  observes(user: string): boolean {
    return this.isOn && (!isClusterComponent(user) || this.#observedComponents.has(user));
  }
  /** Starts or extends the recording. If `user` is one of the cluster's own components, it is recorded too from now on. */
  observe(user?: string): void {
    if (user !== undefined && isClusterComponent(user)) this.#observedComponents.add(user);
    this.#sinceMs ??= this.#clock.wallMs();
    this.#stopTimer?.cancel();
    this.#stopTimer = this.#clock.after(OBSERVE_MS, () => this.stop());
    this.#onChange();
  }
  stop(): void {
    this.#stopTimer?.cancel();
    this.#observedComponents.clear();
    this.#events = [];
    this.#objectCount = 0;
    this.#sinceMs = undefined;
    this.#onChange();
  }

  add(event: ClientEvent): void {
    this.#events.push(event);
    this.#objectCount += countObjects(event);
    if (this.#events.length <= JOURNAL_EVENTS_MAX && this.#objectCount <= JOURNAL_OBJECTS_MAX) return;
    // The journal is full, so drop its older half.
    const dropped = this.#events.splice(0, Math.ceil(this.#events.length / 2));
    for (const old of dropped) this.#objectCount -= countObjects(old);
    this.#sinceMs = (dropped.at(-1)?.atMs ?? 0) + 1;
  }
  read(): Pick<ClientsReport, "events" | "sinceMs"> {
    return this.#sinceMs === undefined ? { events: [] } : { events: [...this.#events], sinceMs: this.#sinceMs };
  }
}
