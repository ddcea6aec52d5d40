export { type Disconnection, Experience, type FaultExperience } from "./experience.js";
export { type Mark, SLOW_CALL_MS } from "./marks.js";
export { lengthOf, type Outage, Outages, toWait } from "./outages.js";
