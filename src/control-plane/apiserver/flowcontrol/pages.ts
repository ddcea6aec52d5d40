import { maxOf } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { type ApiResponse, type RequestInfo, textResponse } from "../chain/index.ts";
import type { Fairness } from "./fairness.ts";
import type { Level } from "./level.ts";
import type { Asked } from "./ticket.ts";

const ROOT = "/debug/api_priority_and_fairness/";
/** Least width of a column, and the space between two. Source: the tabwriter of Kubernetes' pages. */
const COLUMN_MIN = 8;
const GAP = 1;
type Row = readonly (string | number | boolean)[];

/** Columns that line up, with a comma after each: for people and for programs. */
function table(rows: readonly Row[]): string {
  const cells = rows.map((row) => row.map((value, i) => (i < row.length - 1 ? `${value},` : String(value))));
  const widths = (cells[0] ?? []).map((_, i) => maxOf([COLUMN_MIN, ...cells.map((row) => (row[i] as string).length + GAP)]));
  return cells.map((row) => `${row.map((cell, i) => (i < row.length - 1 ? cell.padEnd(widths[i] as number) : cell)).join("")}\n`).join("");
}

const LEVEL_COLUMNS =
  "PriorityLevelName ActiveQueues IsIdle IsQuiescing WaitingRequests ExecutingRequests DispatchedRequests RejectedRequests TimedoutRequests CancelledRequests";
const levelRow = ({ name, set, dispatched, rejected, timedOut, cancelled }: Level): Row => [
  name,
  set.queues.filter(({ waiting }) => waiting.size > 0).length,
  set.waiting === 0 && set.executing === 0,
  false,
  set.waiting,
  set.executing,
  dispatched,
  rejected,
  timedOut,
  cancelled,
];

const QUEUE_COLUMNS =
  "PriorityLevelName Index PendingRequests ExecutingRequests SeatsInUse NextDispatchR InitialSeatsSum MaxSeatsSum TotalWorkSum";
const seatSeconds = (milliseconds: number): string => `${(milliseconds / 1_000).toFixed(8)}ss`;
const queueRows = ({ name, set }: Level): readonly Row[] =>
  set.queues.map(({ waiting, executing, seatsInUse, next, seatsWaiting, workWaiting }, i) => {
    const initial = [...waiting].reduce((sum, { work }) => sum + work.seats, 0);
    return [name, i, waiting.size, executing, seatsInUse, seatSeconds(next), initial, seatsWaiting, seatSeconds(workWaiting)];
  });

const REQUEST_COLUMNS =
  "PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue FlowDistingsher ArriveTime InitialSeats FinalSeats AdditionalLatency StartTime";
const DETAIL_COLUMNS = "UserName Verb APIPath Namespace Name APIVersion Resource SubResource";
const NEVER = "0001-01-01T00:00:00Z";

function requestRows({ name, set }: Level, clock: Clock, hasDetails: boolean): readonly Row[] {
  const since = clock.wallMs() - clock.monotonicMs();
  const time = (ms: number | undefined): string => (ms === undefined ? NEVER : new Date(since + ms).toISOString());
  const row = ({ schema, distinguisher, arrivedMs, startedMs, work, info, user }: Asked, queue: number, at: number): Row => {
    const { seats, finalSeats, lingerMs } = work;
    const told = [name, schema, queue, at, distinguisher, time(arrivedMs), seats, finalSeats, `${lingerMs}ms`, time(startedMs)];
    const version = info.group === "" ? info.version : `${info.group}/${info.version}`;
    return hasDetails
      ? [...told, user.name, info.verb, info.path, info.namespace, info.name, version, info.resource, info.subresource]
      : told;
  };
  const queueOf = ({ queue }: Asked): number => set.queues.indexOf(queue as (typeof set.queues)[number]);
  return [
    ...set.queues.flatMap(({ waiting }, queue) => [...waiting].map((ticket, at) => row(ticket, queue, at))),
    ...[...set.running].map((ticket) => row(ticket, queueOf(ticket), -1)),
  ];
}

/** /debug/api_priority_and_fairness/: levels, queues and requests as they are now. */
export function fairnessPages(fairness: Fairness, clock: Clock) {
  return (_request: unknown, { path, query }: RequestInfo): ApiResponse | undefined => {
    if (!path.startsWith(ROOT)) return undefined;
    const levels = [...fairness.levels].sort((a, b) => (a.name < b.name ? -1 : 1));
    const page = (columns: string, rows: readonly Row[]): ApiResponse => textResponse(200, table([columns.split(" "), ...rows]));
    switch (path.slice(ROOT.length)) {
      case "dump_priority_levels":
        return page(LEVEL_COLUMNS, levels.map(levelRow));
      case "dump_queues":
        return page(QUEUE_COLUMNS, levels.flatMap(queueRows));
      case "dump_requests": {
        const hasDetails = (query.get("includeRequestDetails") ?? "") !== "";
        const columns = hasDetails ? `${REQUEST_COLUMNS} ${DETAIL_COLUMNS}` : REQUEST_COLUMNS;
        return page(
          columns,
          levels.flatMap((level) => requestRows(level, clock, hasDetails)),
        );
      }
      default:
        return undefined;
    }
  };
}
