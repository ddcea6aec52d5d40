import type { PodInfo } from "../cycle/index.ts";
import { deviceHint, extendedHint, type PodDevices } from "./devices.ts";
import type { ClusterEvent } from "./events.ts";
import { affinityHint, cordonHint, fitHint, nameHint, portsHint, selectorHint, spreadHint, taintHint } from "./placement.ts";
import { bindingHint, limitsHint, restrictionsHint, zoneHint } from "./storage.ts";

/** What hints ask about pods, beside the pods themselves. */
export interface HintContext extends PodDevices {
  labelsOf(namespace: string): Readonly<Record<string, string>>;
}
export type Hint = (event: ClusterEvent, pod: PodInfo, context: HintContext) => boolean;

/**
 * By plugin: the events that can change its verdict on this pod, as the QueueingHintFn of kube-scheduler's plugin says. Too many cost extra
 * cycles; too few leave a pod waiting for minutes.
 */
const HINTS: Readonly<Record<string, Hint>> = {
  NodeUnschedulable: cordonHint,
  NodeName: nameHint,
  TaintToleration: taintHint,
  NodeAffinity: selectorHint,
  NodePorts: portsHint,
  NodeResourcesFit: (event, pod, context) => fitHint(event, pod, context) || extendedHint(event, pod),
  VolumeRestrictions: restrictionsHint,
  NodeVolumeLimits: limitsHint,
  VolumeBinding: bindingHint,
  VolumeZone: zoneHint,
  DynamicResources: deviceHint,
  PodTopologySpread: spreadHint,
  InterPodAffinity: affinityHint,
  NodeDeclaredFeatures: (event) =>
    event.kind === "nodeAdded" || event.kind === "updated" || (event.kind === "nodeChanged" && event.aspects.has("features")),
};
const NO_CONTEXT: HintContext = { claimsOf: () => [], isDevice: () => false, labelsOf: () => ({}) };

/** Whether a pod that these plugins rejected should be tried again after the event. */
export function mayHelp(event: ClusterEvent, pod: PodInfo, rejectedBy: ReadonlySet<string>, context = NO_CONTEXT): boolean {
  if (event.kind === "any") return true;
  for (const plugin of rejectedBy) {
    const hint = HINTS[plugin];
    // A custom plugin has no hint, so every event may concern it.
    if (hint === undefined || hint(event, pod, context)) return true;
  }
  return false;
}
