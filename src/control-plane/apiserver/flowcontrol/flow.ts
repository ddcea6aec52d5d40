import type { FlowSchema } from "../../../kube/api/index.ts";
import { Histogram } from "../../../lib/base/index.ts";
import type { RequestInfo } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import type { CostFacts } from "./cost.ts";
import { handOf } from "./hand.ts";
import type { Level } from "./level.ts";
import { HANDS_MAX, QUEUE_BUCKETS, SEAT_BUCKETS, WAIT_BUCKETS_SECONDS, WATCHER_BUCKETS } from "./limits.ts";

const NO_HAND: readonly number[] = [];

/** The requests of one flow schema, on their level. */
export class SchemaFlows {
  readonly schema: FlowSchema;
  readonly level: Level;
  readonly counts: Counts;
  readonly facts: CostFacts;
  readonly #hands = new Map<string, readonly number[]>();
  constructor(schema: FlowSchema, level: Level, counts: Counts, facts: CostFacts) {
    this.schema = schema;
    this.level = level;
    this.counts = counts;
    this.facts = facts;
  }
  get name(): string {
    return this.schema.metadata.name ?? "";
  }
  distinguisherOf(user: User, info: RequestInfo): string {
    const type = this.schema.spec.distinguisherMethod?.type;
    return type === "ByUser" ? user.name : type === "ByNamespace" ? info.namespace : "";
  }
  hand(distinguisher: string): readonly number[] {
    const { queuing } = this.level;
    if (queuing === undefined) return NO_HAND;
    const known = this.#hands.get(distinguisher);
    if (known !== undefined) return known;
    if (this.#hands.size >= HANDS_MAX) this.#hands.clear();
    const hand = handOf(this.name, distinguisher, queuing);
    this.#hands.set(distinguisher, hand);
    return hand;
  }
}

export const REASONS = ["queue-full", "concurrency-limit", "time-out", "cancelled"] as const;
/** What is measured of a flow schema. It stays while the configuration changes. */
export class Counts {
  dispatched = 0;
  tooWide = 0;
  waiting = 0;
  seatsWaiting = 0;
  executing = 0;
  seatsInUse = 0;
  readonly rejected: Record<(typeof REASONS)[number], number> = { "queue-full": 0, "concurrency-limit": 0, "time-out": 0, cancelled: 0 };
  readonly waited = { true: new Histogram(WAIT_BUCKETS_SECONDS), false: new Histogram(WAIT_BUCKETS_SECONDS) };
  readonly took = { regular: new Histogram(WAIT_BUCKETS_SECONDS), watch: new Histogram(WAIT_BUCKETS_SECONDS) };
  /** Requests in its queue, as each one found it. */
  readonly queued = new Histogram(QUEUE_BUCKETS);
  readonly seats = new Histogram(SEAT_BUCKETS);
  readonly watchers = new Histogram(WATCHER_BUCKETS);
}
