export { REFERENCE_RUNS } from "./limits.js";
export { type PlanFile, parsePlanFile } from "./plan-file.js";
export { type Prepared, prepare } from "./prepare.js";
export { playPlans } from "./search.js";
export { parseSteps, titleOf } from "./steps.js";
export { NoVerdict, type PlanResult, type Scenario } from "./types.js";
