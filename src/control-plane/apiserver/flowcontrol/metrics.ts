import { counters, type Family, gauge, type Histogram, histograms, type Labels } from "../../../lib/base/index.ts";
import { type Counts, REASONS } from "./flow.ts";
import type { Level } from "./level.ts";

interface Measured {
  readonly levels: readonly Level[];
  /** By "level/schema". */
  readonly counts: ReadonlyMap<string, Counts>;
  readonly fraction: number;
}
const PREFIX = "apiserver_flowcontrol_";

/** Kubernetes' metrics of priority and fairness, but for those that are sampled each nanosecond. */
export function familiesOf({ levels, counts, fraction }: Measured): readonly Family[] {
  const flows = [...counts].map(([key, of]) => {
    const [priority_level = "", flow_schema = ""] = key.split("/");
    return { labels: { priority_level, flow_schema }, of };
  });
  const level = (name: string, help: string, value: (of: Level) => number): Family =>
    gauge(
      `${PREFIX}${name}`,
      help,
      levels.map((one) => [{ priority_level: one.name }, value(one)]),
    );
  const flow = (name: string, help: string, value: (of: Counts) => number): Family =>
    gauge(
      `${PREFIX}${name}`,
      help,
      flows.map(({ labels, of }) => [labels, value(of)]),
    );
  const total = (name: string, help: string, value: (of: Counts) => number): Family => ({ ...flow(name, help, value), type: "counter" });
  const histogram = (name: string, help: string, values: (of: Counts) => readonly (readonly [Labels, Histogram])[]): Family => {
    const samples = flows.flatMap(({ labels, of }) => values(of).map(([more, values]) => [{ ...labels, ...more }, values] as const));
    return histograms(
      `${PREFIX}${name}`,
      help,
      samples.filter(([, { count }]) => count > 0),
    );
  };
  const rejected = flows.flatMap(({ labels, of }) => REASONS.map((reason) => [{ ...labels, reason }, of.rejected[reason]] as const));
  return [
    counters(
      `${PREFIX}rejected_requests_total`,
      "Requests that were refused, by reason.",
      rejected.filter(([, count]) => count > 0),
    ),
    total("dispatched_requests_total", "Requests that got their seats.", (of) => of.dispatched),
    total("request_dispatch_no_accommodation_total", "How often the next request had to wait for more seats.", (of) => of.tooWide),
    flow("current_inqueue_requests", "Requests that wait in queues now.", (of) => of.waiting),
    flow("current_inqueue_seats", "Seats that they wait for.", (of) => of.seatsWaiting),
    flow("current_executing_requests", "Requests that are being answered now; of watches, those that begin.", (of) => of.executing),
    flow("current_executing_seats", "Seats that they have.", (of) => of.seatsInUse),
    histogram("request_wait_duration_seconds", "How long requests waited, in seconds.", ({ waited }) => [
      [{ execute: "true" }, waited.true],
      [{ execute: "false" }, waited.false],
    ]),
    histogram("request_execution_seconds", "How long requests had their seats, in seconds.", ({ took }) => [
      [{ type: "regular" }, took.regular],
      [{ type: "watch" }, took.watch],
    ]),
    histogram("request_queue_length_after_enqueue", "Requests in a queue when one more had come.", ({ queued }) => [[{}, queued]]),
    histogram("work_estimated_seats", "Seats that requests took.", ({ seats }) => [[{}, seats]]),
    histogram("watch_count_samples", "Watches that writes had to tell.", ({ watchers }) => [[{}, watchers]]),
    level("nominal_limit_seats", "Seats of each level by its shares.", (of) => of.nominal),
    level("lower_limit_seats", "Seats that each level keeps when it lends.", (of) => of.lower),
    level("upper_limit_seats", "Seats that each level has at most when it borrows.", (of) => of.upper),
    level("current_limit_seats", "Seats that each level may use now.", (of) => of.set.limit),
    level("target_seats", "Seats that each level asked for in the last adjustment.", (of) => of.target),
    level("demand_seats_high_watermark", "Most seats that each level could use in the last period.", (of) => of.set.demand.highest),
    level("demand_seats_average", "Seats that each level could use in the last period, on average.", (of) => of.set.demand.average),
    level("demand_seats_stdev", "Standard deviation of that.", (of) => of.set.demand.deviation),
    level("demand_seats_smoothed", "Seats that each level could use, forgotten slowly.", (of) => of.set.demand.smoothed),
    level("current_r", "Progress of each level's queues, in seat-seconds.", (of) => of.set.progress / 1_000),
    gauge(`${PREFIX}seat_fair_frac`, "The part of its target that a level gets which meets no limit.", [[{}, fraction]]),
  ];
}
