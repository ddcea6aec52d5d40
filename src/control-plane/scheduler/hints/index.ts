export { aspectsOf, type ClusterEvent, type StorageKind } from "./events.ts";
export { type HintContext, mayHelp } from "./hints.ts";
