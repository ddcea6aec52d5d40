export {
  type CgroupDetails,
  Cgroups,
  type CgroupUsage,
  cgroups,
  type DiskTraffic,
  type GroupLimits,
  type GroupPressure,
  type Pressure,
} from "./cgroups.ts";
export { DELEGATED_GROUP, delegatedControllers, delegatedGroup, divideGroupOf, type GroupStarter, groupStarter } from "./delegated.ts";
export { type GroupMaker, Slices, type SlicesOptions } from "./slices.ts";
