export { EventCounter, EventCounters, type EventsQuery, type MatchingEvents } from "./matching.js";
export type { Verdict } from "./rules.js";
export { needsReview, type PendingResumption, type Resumption, WatchResumptionTracker } from "./tracker.js";
export type { FaultSpan } from "./watch.js";
