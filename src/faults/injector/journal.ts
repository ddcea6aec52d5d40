import type { Clock, Timer } from "../../lib/host/index.js";
import { type ClientEvent, type ClientsReport, isOwnComponent } from "../table/index.js";
import { JOURNAL_EVENTS_MAX, JOURNAL_NAMES_MAX, OBSERVE_MS } from "./limits.js";

const namesIn = (event: ClientEvent): number => ("shown" in event ? event.shown.length : "changed" in event ? event.changed.length : 0);

/** Keeps the latest events of observed clients. Recording stops a while after it was last requested. */
export class Journal {
  readonly #clock: Clock;
  readonly #changed: () => void;
  /** Names the cluster's own components that are observed too. */
  readonly #named = new Set<string>();
  #events: ClientEvent[] = [];
  #names = 0;
  #sinceMs: number | undefined;
  #end: Timer | undefined;

  constructor(clock: Clock, changed: () => void) {
    this.#clock = clock;
    this.#changed = changed;
  }

  get isOn(): boolean {
    return this.#sinceMs !== undefined;
  }
  observes(user: string): boolean {
    return this.isOn && (!isOwnComponent(user) || this.#named.has(user));
  }
  observe(user?: string): void {
    if (user !== undefined && isOwnComponent(user)) this.#named.add(user);
    this.#sinceMs ??= this.#clock.wallMs();
    this.#end?.cancel();
    this.#end = this.#clock.after(OBSERVE_MS, () => this.stop());
    this.#changed();
  }
  stop(): void {
    this.#end?.cancel();
    this.#named.clear();
    [this.#events, this.#names, this.#sinceMs] = [[], 0, undefined];
    this.#changed();
  }

  add(event: ClientEvent): void {
    this.#events.push(event);
    this.#names += namesIn(event);
    if (this.#events.length <= JOURNAL_EVENTS_MAX && this.#names <= JOURNAL_NAMES_MAX) return;
    const dropped = this.#events.splice(0, Math.ceil(this.#events.length / 2));
    for (const old of dropped) this.#names -= namesIn(old);
    this.#sinceMs = (dropped.at(-1)?.atMs ?? 0) + 1;
  }
  read(): Pick<ClientsReport, "events" | "sinceMs"> {
    return this.#sinceMs === undefined ? { events: [] } : { events: [...this.#events], sinceMs: this.#sinceMs };
  }
}
