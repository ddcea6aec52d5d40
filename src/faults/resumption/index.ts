export { delayOf } from "./delivery-delays.js";
export { EventCounter, EventCounters, type EventsQuery, type MatchingEvents } from "./matching.js";
export type { Verdict } from "./rules.js";
export { needsReview, type PendingResumption, type Resumption, WatchResumptionTracker } from "./tracker.js";
export type { FaultSpan, LateEvent } from "./watch.js";
