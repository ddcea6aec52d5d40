export { checkEarlyReadiness, findRunningPods, isUnrepaired, parseBody } from "./children.js";
export { ABSENT, type ComparisonRules, findAllDifferences, findDifferences, isExtraLeasedKey, leasedKeysIn } from "./compare.js";
export { findExtraDeletions } from "./deletions.js";
export { findExpectedFailures, UnresolvedFailures } from "./failures.js";
export { isBookkeeping, LEADER_ANNOTATION } from "./fields.js";
export { compileInvariants, InvariantChecker, type Invariants } from "./invariants.js";
export * from "./kinds.js";
export { findGrantedLeases, type GrantedLease, mayExpire } from "./leases.js";
export { generatePlans } from "./plans.js";
export type { Race } from "./races.js";
export {
  type Baseline,
  type BaselineResult,
  buildBaseline,
  type Checkpoint,
  createOmissionCheck,
  isSameWatch,
  keyPrefixOf,
  requiredWatches,
  selectReconcileWrites,
} from "./reference.js";
export { findBrokenRelations } from "./relations.js";
export { checkLostUpdate } from "./rival.js";
export * from "./types.js";
export { listWatches } from "./watch-plans.js";
export { ECHO_DELAY_MS } from "./write-plans.js";
