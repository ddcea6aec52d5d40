import type { RequestInfo } from "../chain/index.ts";
import { BYTES_PER_SEAT, LIST_BYTES_MAX, WATCHERS_MS, WATCHERS_PER_SEAT } from "./limits.ts";
import type { Work } from "./queue-set.ts";

const ONE: Work = { seats: 1, finalSeats: 0, lingerMs: 0 };
const READS: ReadonlySet<string> = new Set(["get", "head", "list", "watch"]);

export interface CostFacts {
  /** Seats that one request may take. */
  readonly seatsMax: number;
  /** What there is of its resource. */
  readonly stored: (info: RequestInfo) => { readonly objects: number; readonly bytes: number };
  /** Watches that hear of its write. */
  readonly watchers: (info: RequestInfo) => number;
}

/** The seats that a request takes: a list by the bytes that it reads, a write by the number of watches that receive it. */
export function costOf(info: RequestInfo, facts: CostFacts): Work {
  if (info.verb === "list" || info.verb === "watch") return costOfList(info, facts);
  return READS.has(info.verb) || !info.isResource ? ONE : costOfWrite(info, facts);
}

function costOfList(info: RequestInfo, { seatsMax, stored }: CostFacts): Work {
  const { query } = info;
  const revision = query.get("resourceVersion") ?? "";
  const isQuiet = info.verb === "watch" && query.get("sendInitialEvents") !== "true" && revision !== "" && revision !== "0";
  if (info.name !== "" || isQuiet) return ONE;
  const { objects, bytes } = stored(info);
  const limit = Number(query.get("limit"));
  const read = limit > 0 && limit < objects ? (bytes / objects) * limit : bytes;
  const seats = Math.ceil(Math.min(read, LIST_BYTES_MAX) / BYTES_PER_SEAT);
  return seats <= 1 ? ONE : { ...ONE, seats: Math.min(seats, seatsMax) };
}

/** The seats of many watchers are kept for longer instead of being more than a request may have. */
function costOfWrite(info: RequestInfo, { seatsMax, watchers }: CostFacts): Work {
  if (info.resource === "serviceaccounts" && info.subresource === "token") return ONE;
  const count = watchers(info);
  if (count < WATCHERS_PER_SEAT) return ONE;
  const wanted = Math.ceil(count / WATCHERS_PER_SEAT);
  const finalSeats = Math.min(wanted, seatsMax);
  return { seats: 1, finalSeats, lingerMs: (wanted * WATCHERS_MS) / finalSeats };
}
