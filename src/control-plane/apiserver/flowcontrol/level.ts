import type { PriorityLevelConfiguration } from "../../../kube/api/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { REQUEST_SEATS_MAX, REQUEST_SHARE_MAX, SEATS } from "./limits.ts";
import { QueueSet, type Shape } from "./queue-set.ts";
import { RetryAfter } from "./retry.ts";
import type { Asked } from "./ticket.ts";

const PERCENT = 100;
const shapeOf = ({ spec }: PriorityLevelConfiguration): Shape => {
  const queuing = spec.limited?.limitResponse.queuing;
  return { queues: queuing?.queues ?? 0, lengthMax: queuing?.queueLengthLimit ?? 0, isExempt: spec.type === "Exempt" };
};

/** A priority level: its queues and its part of the server's seats. */
export class Level {
  configuration: PriorityLevelConfiguration;
  readonly set: QueueSet<Asked>;
  readonly retryAfter = new RetryAfter();
  /** By its shares; what it keeps at least when it lends, and what it gets at most when it borrows. */
  nominal = 0;
  lower = 0;
  upper = 0;
  target = 0;
  /** Seats that one of its requests may take. */
  requestSeatsMax = 1;
  dispatched = 0;
  rejected = 0;
  timedOut = 0;
  cancelled = 0;

  constructor(configuration: PriorityLevelConfiguration, clock: Clock) {
    this.configuration = configuration;
    this.set = new QueueSet<Asked>(clock, shapeOf(configuration));
  }
  get name(): string {
    return this.configuration.metadata.name ?? "";
  }
  get uid(): string {
    return this.configuration.metadata.uid ?? "";
  }
  get isExempt(): boolean {
    return this.configuration.spec.type === "Exempt";
  }
  get shares(): number {
    const { limited, exempt } = this.configuration.spec;
    return limited?.nominalConcurrencyShares ?? exempt?.nominalConcurrencyShares ?? 0;
  }
  get queuing() {
    return this.configuration.spec.limited?.limitResponse.queuing;
  }

  configure(configuration: PriorityLevelConfiguration): void {
    this.configuration = configuration;
    this.set.shape = shapeOf(configuration);
  }
  /** Its part of all seats, once the sum of all levels' shares is known. */
  share(sum: number): void {
    const { limited, exempt } = this.configuration.spec;
    const lendable = (limited?.lendablePercent ?? exempt?.lendablePercent ?? 0) / PERCENT;
    const isNew = this.nominal === 0;
    this.nominal = sum === 0 ? 0 : Math.ceil((SEATS * this.shares) / sum);
    const lent = Math.round(this.nominal * lendable);
    const borrowed = limited?.borrowingLimitPercent;
    this.lower = this.nominal - lent;
    this.upper = this.nominal + (borrowed === undefined ? SEATS : Math.round((this.nominal * borrowed) / PERCENT));
    const most = Math.min(Math.ceil(this.nominal * REQUEST_SHARE_MAX), Math.floor(this.nominal / (this.queuing?.handSize ?? 1)));
    this.requestSeatsMax = Math.max(1, Math.min(most, REQUEST_SEATS_MAX));
    if (isNew) this.set.limit = this.nominal - Math.floor(lent / 2);
  }
}
