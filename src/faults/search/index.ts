export { checkEarlyReadiness, findRunningPods, isUnrepaired, parseBody } from "./children.js";
export { ABSENT, type ComparisonRules, findAllDifferences, findDifferences, isSecondHolder, leasedKeysIn } from "./compare.js";
export { findExtraDeletions } from "./deletions.js";
export { findAcceptedFailures, UnresolvedFailures } from "./failures.js";
export { isBookkeeping, LEADER_ANNOTATION } from "./fields.js";
export { compileInvariants, InvariantChecker, type Invariants } from "./invariants.js";
export * from "./kinds.js";
export { findGrantedLeases, type GrantedLease, mayExpire } from "./leases.js";
export { generatePlans } from "./plans.js";
export type { Race } from "./races.js";
export {
  type Checkpoint,
  createOmissionCheck,
  folderOf,
  isSameWatch,
  learnReference,
  type Reference,
  type ReferenceResult,
  requiredWatches,
  selectWorkWrites,
} from "./reference.js";
export { findBrokenRelations } from "./relations.js";
export { judgeRival } from "./rival.js";
export * from "./types.js";
export { listWatches } from "./watch-plans.js";
export { LATE_MS } from "./write-plans.js";
