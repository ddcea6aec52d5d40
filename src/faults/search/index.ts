export {
  type Baseline,
  type BaselineResult,
  buildBaseline,
  type ExpectedState,
  isSameWatch,
  keyPrefixOf,
  selectReconcileWrites,
} from "./baseline.js";
export { isUnrepaired } from "./child-plans.js";
export { findRunningPods, parseBody } from "./children.js";
export { ABSENT, type ComparisonRules, findAllDifferences, findDifferences, formatLeasedKeysLabel, isExtraLeasedKey } from "./compare.js";
export { listCreations } from "./creations.js";
export { findExtraDeletions } from "./deletions.js";
export { createOmissionCheck, requiredWatches } from "./expectations.js";
export { findExpectedFailures, UnresolvedFailures } from "./failures.js";
export { isBookkeeping, LEADER_ANNOTATION, parseItem } from "./fields.js";
export { compileInvariants, InvariantChecker, type Invariants } from "./invariants.js";
export * from "./kinds.js";
export { expiresDuringDowntime, findGrantedLeases, type GrantedLease } from "./leases.js";
export { checkLostUpdate } from "./lost-update.js";
export { generatePlans } from "./plans.js";
export { checkEarlyReadiness } from "./pod-plans.js";
export type { Race } from "./races.js";
export { findBrokenRelations } from "./relations.js";
export * from "./types.js";
export { listWatches } from "./watch-plans.js";
export { OWN_EVENT_DELAY_MS } from "./write-plans.js";
