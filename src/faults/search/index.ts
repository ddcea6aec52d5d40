export { bodyOf, earlyReadiness, isUnrepaired, podsOf } from "./children.js";
export { ABSENT, allDifferences, type ComparisonRules, differences, isSecondHolder, leasedKeysIn } from "./compare.js";
export { surplusDeletions } from "./deletions.js";
export { acceptedFailures, OpenFailures } from "./failures.js";
export { isBookkeeping, LEADER_ANNOTATION } from "./fields.js";
export { compileInvariants, InvariantChecker, type Invariants } from "./invariants.js";
export * from "./kinds.js";
export { type GrantedLease, leasesIn, mayExpire } from "./leases.js";
export { plansFor } from "./plans.js";
export type { Race } from "./races.js";
export {
  type Checkpoint,
  folderOf,
  isSameWatch,
  type Learned,
  learnReference,
  omissionsOf,
  type Reference,
  requiredWatches,
  workOf,
} from "./reference.js";
export { brokenRelations } from "./relations.js";
export { judgeRival } from "./rival.js";
export * from "./types.js";
export { watchesOf } from "./watch-plans.js";
export { LATE_MS } from "./write-plans.js";
