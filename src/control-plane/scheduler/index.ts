export { DEFAULT_PROFILES, DEFAULT_SCHEDULER, type Profile, type Profiles, parseSchedulerConfig } from "./config.ts";
export { SchedulerConfigError } from "./config-read.ts";
export type { Cluster, CyclePlugin, FilterStage, NodeInfo, PodInfo, Rejection, ScoreStage, WeightedPlugin } from "./cycle/index.ts";
export { type ExplainOptions, explainPod, type PodExplanation } from "./explain.ts";
export { type RunningScheduler, type SchedulerStart, startScheduler } from "./start.ts";
