import type { WeightedPlugin } from "../types.ts";
import { dynamicResources } from "./dynamic-resources.ts";
import { imageLocality } from "./image-locality.ts";
import { interPodAffinity } from "./inter-pod-affinity.ts";
import { nodeDeclaredFeatures } from "./node-features.ts";
import { nodeAffinity, nodeName, nodePorts, nodeUnschedulable, taintToleration } from "./nodes.ts";
import { balancedAllocation, nodeResourcesFit } from "./resources.ts";
import { podTopologySpread } from "./topology-spread.ts";
import { volumeBinding } from "./volume-binding.ts";
import { nodeVolumeLimits, volumeRestrictions, volumeZone } from "./volumes.ts";

export { claimsOf } from "./claims.ts";
export { fits } from "./fit.ts";
export { interPodAffinity } from "./inter-pod-affinity.ts";
export { nodeAffinity } from "./nodes.ts";
export { balancedAllocation, DEFAULT_STRATEGY, nodeResourcesFit, type ResourceWeight, type ScoringStrategy } from "./resources.ts";
export { podTopologySpread } from "./topology-spread.ts";
export { volumeBinding } from "./volume-binding.ts";
export { conflicts, placesOf } from "./volumes.ts";

/** In the order in which filters run: the first one that rejects a node is reported. The weights are kube-scheduler's. */
export const DEFAULT_PLUGINS: readonly WeightedPlugin[] = [
  { plugin: nodeName, weight: 0 },
  { plugin: nodeUnschedulable, weight: 0 },
  { plugin: taintToleration, weight: 3 },
  { plugin: nodeAffinity(), weight: 2 },
  { plugin: nodePorts, weight: 0 },
  { plugin: nodeResourcesFit(), weight: 1 },
  { plugin: volumeRestrictions, weight: 0 },
  { plugin: nodeVolumeLimits, weight: 0 },
  { plugin: volumeBinding(), weight: 1 },
  { plugin: volumeZone, weight: 0 },
  { plugin: podTopologySpread(), weight: 2 },
  { plugin: interPodAffinity(), weight: 2 },
  { plugin: dynamicResources, weight: 2 },
  { plugin: balancedAllocation(), weight: 1 },
  { plugin: imageLocality, weight: 1 },
  { plugin: nodeDeclaredFeatures, weight: 0 },
];
