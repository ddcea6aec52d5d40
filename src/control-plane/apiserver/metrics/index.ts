export { type Answered, RecentAnswers, type RecentRequest, type RecentRequests, type RecentRow } from "./recent.ts";
export { RequestMetrics } from "./requests.ts";
