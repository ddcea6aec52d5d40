export { delayOf } from "./delivery-delays.ts";
export { EventCounter, EventCounters, type EventsQuery, type MatchingEvents } from "./matching.ts";
export type { Verdict } from "./rules.ts";
export { type PendingResumption, type Resumption, WatchResumptionTracker } from "./tracker.ts";
export type { FaultSpan, LateEvent } from "./watch.ts";
