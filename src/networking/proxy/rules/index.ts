export { healthOf, type ServiceHealth } from "./health.ts";
export { keyOf, RuleBook, type RulesInput, ruleFor, rulesFor, withExpected } from "./rules.ts";
export { type SparedPorts, withoutSpared } from "./spared.ts";
export {
  type Backend,
  type Family,
  familyOf,
  type NodeTopology,
  type OwnServices,
  type Protocol,
  type ServiceRule,
  type Target,
} from "./types.ts";
