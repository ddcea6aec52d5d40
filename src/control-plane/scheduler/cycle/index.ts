export { Cluster, type ClusterObjects } from "./cluster.ts";
export { beforeBinding, diagnosisOf, isRefused, type Outcome, schedule, search, startFilters } from "./cycle.ts";
export { type Diagnosis, fitErrorText, NO_NODES, rejectionsByName } from "./diagnosis.ts";
export { type Explanation, explain } from "./explain.ts";
export { NodeInfo } from "./node-info.ts";
export { type Selectable, termsMatch } from "./node-selector.ts";
export {
  balancedAllocation,
  claimsOf,
  conflicts,
  DEFAULT_PLUGINS,
  DEFAULT_STRATEGY,
  fits,
  interPodAffinity,
  nodeAffinity,
  nodeResourcesFit,
  placesOf,
  podTopologySpread,
  type ResourceWeight,
  type ScoringStrategy,
  volumeBinding,
} from "./plugins/index.ts";
export { type BindingProgress, checkBinding, type ShownVolumes } from "./plugins/volume-progress.ts";
export {
  type AffinityTerm,
  isOver,
  keyOf,
  type PodInfo,
  podInfo,
  resourcesNamed,
  type SpreadConstraint,
  selectorOf,
  termSelects,
} from "./pod-info.ts";
export { decidePreemption, type Preemption, type PreemptionLimits, preempt, preemptionCandidates } from "./preemption.ts";
export type { ScoreShape } from "./score-shape.ts";
export { choose, scoresOf } from "./scores.ts";
export { nodesAt, passes, slotsOf } from "./search.ts";
export type { BudgetShape, Labels } from "./shapes.ts";
export { isTolerated } from "./tolerations.ts";
export type {
  BeforeBinding,
  CycleOptions,
  CyclePlugin,
  DeviceCount,
  DeviceSearch,
  Devices,
  ExtendedRequests,
  FilterStage,
  Filters,
  Preparation,
  Rejection,
  Release,
  Reservation,
  ScoreStage,
  WeightedPlugin,
} from "./types.ts";
export { type Candidate, candidateOf } from "./victims.ts";
