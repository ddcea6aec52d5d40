export {
  type Baseline,
  type BaselineResult,
  buildBaseline,
  type ExpectedState,
  isSameWatch,
  keyPrefixOf,
  selectReconcileWrites,
} from "./baseline.ts";
export { isUnrepaired } from "./child-plans.ts";
export { findRunningPods, parseBody } from "./children.ts";
export { ABSENT, type ComparisonRules, findAllDifferences, findDifferences, formatLeasedKeysLabel, isExtraLeasedKey } from "./compare.ts";
export { listCreations } from "./creations.ts";
export { findExtraDeletions } from "./deletions.ts";
export { createOmissionCheck, requiredWatches } from "./expectations.ts";
export { findExpectedFailures, UnresolvedFailures } from "./failures.ts";
export { isBookkeeping, LEADER_ANNOTATION, parseItem } from "./fields.ts";
export { compileInvariants, InvariantChecker, type Invariants } from "./invariants.ts";
export * from "./kinds.ts";
export { expiresDuringDowntime, findGrantedLeases, type GrantedLease } from "./leases.ts";
export { checkLostUpdate } from "./lost-update.ts";
export { generatePlans } from "./plans.ts";
export { checkEarlyReadiness } from "./pod-plans.ts";
export type { Race } from "./races.ts";
export { findBrokenRelations } from "./relations.ts";
export * from "./types.ts";
export { listWatches } from "./watch-plans.ts";
export { OWN_EVENT_DELAY_MS } from "./write-plans.ts";
