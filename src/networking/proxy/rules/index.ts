export { healthOf, type ServiceHealth } from "./health.js";
export { keyOf, RuleBook, type RulesInput, ruleFor, rulesFor, withExpected } from "./rules.js";
export { type SparedPorts, withoutSpared } from "./spared.js";
export {
  type Backend,
  type Family,
  familyOf,
  type NodeTopology,
  type OwnServices,
  type Protocol,
  type ServiceRule,
  type Target,
} from "./types.js";
