import type { FlowSchema, PriorityLevelConfiguration } from "../../../kube/api/index.ts";
import { tooManyRequests } from "../../../kube/meta/index.ts";
import type { Family } from "../../../lib/base/index.ts";
import type { Clock, Timer } from "../../../lib/host/index.ts";
import { type ApiRequest, isLongRunning, type RequestInfo, Terminated } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import { adjustBorrowing } from "./borrowing.ts";
import { type CostFacts, costOf } from "./cost.ts";
import { Counts, type REASONS, SchemaFlows } from "./flow.ts";
import { Level } from "./level.ts";
import { BORROWING_MS, WAIT_MS_MAX } from "./limits.ts";
import { MANDATORY_LEVELS, MANDATORY_SCHEMAS } from "./mandatory.ts";
import { familiesOf } from "./metrics.ts";
import { widthOf } from "./queue-set.ts";
import { Schemas } from "./schemas.ts";
import type { Asked } from "./ticket.ts";
import { Watchers } from "./watchers.ts";

/** Ends a request, so that another one can take its seats. */
export type Leave = () => void;
type Reason = (typeof REASONS)[number];

const nameOf = ({ metadata }: FlowSchema | PriorityLevelConfiguration): string => metadata.name ?? "";
const withMissing = <T extends FlowSchema | PriorityLevelConfiguration>(own: readonly T[], mandatory: readonly T[]): readonly T[] => [
  ...own,
  ...mandatory.filter((one) => !own.some((other) => nameOf(other) === nameOf(one))),
];

const NOTHING = { objects: 0, bytes: 0 };
interface FairnessParts {
  readonly clock: Clock;
  /** What there is of the resource that a list reads. */
  readonly stored?: CostFacts["stored"];
}

/**
 * API priority and fairness: flow schemas choose a level and a flow for each request, and each level has seats and queues, so that one client with thousands
 * of requests does not hold up others.
 */
export class Fairness {
  readonly #clock: Clock;
  readonly #stored: CostFacts["stored"];
  readonly watchers = new Watchers();
  readonly #levels = new Map<string, Level>();
  readonly #counts = new Map<string, Counts>();
  #flows = new Map<string, SchemaFlows>();
  #schemas = new Schemas([]);
  #timer: Timer | undefined;
  #fraction = 1;

  constructor({ clock, stored = () => NOTHING }: FairnessParts) {
    this.#clock = clock;
    this.#stored = stored;
    this.configure([], []);
  }
  get levels(): readonly Level[] {
    return [...this.#levels.values()];
  }

  /** Requests that wait or run stay where they are. */
  configure(schemas: readonly FlowSchema[], configurations: readonly PriorityLevelConfiguration[]): void {
    const all = withMissing(configurations, MANDATORY_LEVELS);
    const names = new Set(all.map(nameOf));
    for (const name of this.#levels.keys()) if (!names.has(name)) this.#levels.delete(name);
    for (const configuration of all) {
      const level = this.#levels.get(nameOf(configuration));
      if (level === undefined) this.#levels.set(nameOf(configuration), this.#newLevel(configuration));
      else level.configure(configuration);
    }
    const shares = this.levels.reduce((sum, level) => sum + level.shares, 0);
    for (const level of this.levels) level.share(shares);
    const valid = withMissing(schemas, MANDATORY_SCHEMAS).filter((schema) => this.#levels.has(schema.spec.priorityLevelConfiguration.name));
    this.#flows = new Map(valid.map((schema) => [nameOf(schema), this.#flowsOf(schema)]));
    this.#schemas = new Schemas(valid);
    const used = new Set([...this.#flows.values()].map(({ counts }) => counts));
    for (const [key, counts] of this.#counts) if (!used.has(counts) && counts.executing + counts.waiting === 0) this.#counts.delete(key);
    this.#fraction = adjustBorrowing(this.levels, this.#clock.monotonicMs());
  }
  #newLevel(configuration: PriorityLevelConfiguration): Level {
    const level = new Level(configuration, this.#clock);
    level.set.onTooWide = ({ schema }) => {
      this.#countsOf(level.name, schema).tooWide++;
    };
    return level;
  }
  #flowsOf(schema: FlowSchema): SchemaFlows {
    const level = this.#levels.get(schema.spec.priorityLevelConfiguration.name) as Level;
    const counts = this.#countsOf(level.name, nameOf(schema));
    return new SchemaFlows(schema, level, counts, this.#factsOf(level, counts));
  }
  #factsOf(level: Level, counts: Counts): CostFacts {
    return {
      get seatsMax() {
        return level.requestSeatsMax;
      },
      stored: this.#stored,
      watchers: (of) => {
        const count = this.watchers.of(of);
        counts.watchers.observe(count);
        return count;
      },
    };
  }
  #countsOf(level: string, schema: string): Counts {
    const key = `${level}/${schema}`;
    const counts = this.#counts.get(key) ?? new Counts();
    this.#counts.set(key, counts);
    return counts;
  }

  /** Adjusts from now on what levels lend to each other. */
  start(): void {
    this.#timer = this.#clock.after(BORROWING_MS, () => {
      this.#fraction = adjustBorrowing(this.levels, this.#clock.monotonicMs());
      this.start();
    });
  }
  stop(): void {
    this.#timer?.cancel();
  }

  /** undefined: it lasts as long as its client likes, and is not counted. */
  flowsOf(user: User, info: RequestInfo): SchemaFlows | undefined {
    if (info.verb !== "watch" && isLongRunning(info)) return undefined;
    const schema = this.#schemas.of(user, info);
    return this.#flows.get(schema === undefined ? "catch-all" : nameOf(schema));
  }

  /**
   * Throws or rejects with 429 if its queues are full, or if it waited too long. `client`: its signal is read only if it has to wait, because making one
   * costs as much as the rest of a small read.
   */
  enter(flows: SchemaFlows, user: User, info: RequestInfo, client: Pick<ApiRequest, "signal">): Leave | Promise<Leave> {
    const { level, counts } = flows;
    const distinguisher = flows.distinguisherOf(user, info);
    let admit: (() => void) | undefined;
    const ticket: Asked = {
      work: costOf(info, flows.facts),
      run: () => admit?.(),
      schema: flows.name,
      distinguisher,
      info,
      user,
      arrivedMs: this.#clock.monotonicMs(),
    };
    counts.seats.observe(widthOf(ticket.work));
    const entry = level.set.enter(ticket, flows.hand(distinguisher));
    // One that runs at once was the only one in its queue.
    if (ticket.queue !== undefined) counts.queued.observe(entry === "runs" ? 1 : ticket.queue.waiting.size);
    if (entry === "runs") return this.#runs(flows, ticket);
    if (entry !== "waits") throw this.#refused(flows, ticket, entry);
    return this.#waits(flows, ticket, client.signal, (run) => {
      admit = run;
    });
  }
  #runs({ level, counts }: SchemaFlows, ticket: Asked): Leave {
    const width = widthOf(ticket.work);
    const started = this.#clock.monotonicMs();
    if (!level.isExempt) counts.waited.true.observe((started - ticket.arrivedMs) / 1_000);
    level.dispatched++;
    counts.dispatched++;
    counts.executing++;
    counts.seatsInUse += width;
    return () => {
      counts.executing--;
      counts.seatsInUse -= width;
      counts.took[ticket.info.verb === "watch" ? "watch" : "regular"].observe((this.#clock.monotonicMs() - started) / 1_000);
      level.set.finish(ticket);
    };
  }
  #waits(flows: SchemaFlows, ticket: Asked, signal: AbortSignal, onTurn: (run: () => void) => void): Promise<Leave> {
    const { level, counts } = flows;
    const width = widthOf(ticket.work);
    counts.waiting++;
    counts.seatsWaiting += width;
    return new Promise((resolve, reject) => {
      const over = (): void => {
        timer.cancel();
        signal.removeEventListener("abort", cancel);
        counts.waiting--;
        counts.seatsWaiting -= width;
      };
      const giveUp = (reason: Reason): void => {
        over();
        level.set.giveUp(ticket);
        reject(this.#refused(flows, ticket, reason));
      };
      const cancel = (): void => giveUp("cancelled");
      onTurn(() => {
        over();
        resolve(this.#runs(flows, ticket));
      });
      const timer = this.#clock.after(WAIT_MS_MAX, () => giveUp("time-out"));
      if (signal.aborted) cancel();
      else signal.addEventListener("abort", cancel, { once: true });
    });
  }
  #refused({ level, counts }: SchemaFlows, ticket: Asked, reason: Reason): Terminated {
    level.rejected++;
    if (reason === "time-out") level.timedOut++;
    if (reason === "cancelled") level.cancelled++;
    counts.rejected[reason]++;
    if (!level.isExempt) counts.waited.false.observe((this.#clock.monotonicMs() - ticket.arrivedMs) / 1_000);
    level.retryAfter.refused(this.#clock.wallMs());
    return new Terminated(tooManyRequests("Too many requests, please try again later.", level.retryAfter.seconds));
  }

  families(): readonly Family[] {
    return familiesOf({ levels: this.levels, counts: this.#counts, fraction: this.#fraction });
  }
}
