export { type Disconnection, Experience, type FaultExperience } from "./experience.ts";
export { type Mark, SLOW_CALL_MS } from "./marks.ts";
export { lengthOf, type Outage, Outages, toWait } from "./outages.ts";
