export { AcceptedAlarms, alarmLines } from "./ci/alarms.js";
export { isIgnoreRule } from "./ci/ignore.js";
export { shardOf } from "./ci/shards.js";
export { LONG_WAIT_MS, REFERENCE_RUNS } from "./limits.js";
export { type PlanFile, parsePlanFile } from "./plan-file.js";
export { type Prepared, prepare } from "./prepare.js";
export { playCarried, playPlans, type SearchOptions } from "./search.js";
export { otherInterpreterOf, parseSteps, shellFor, titleOf } from "./steps.js";
export { NoVerdict, type PlanResult, type Scenario, type StoppedPlan } from "./types.js";
