import { type Pod, RESOURCES, type ResourceClaim, type ResourceSlice } from "../../../kube/api/index.ts";
import { keyOf, timeText } from "../../../kube/client/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { disrupt } from "../shared/disrupt.ts";
import { isActive } from "../shared/pods.ts";
import { claimsOf, evictingText, leavesAtMs, poolOf, poolsOf } from "./plan.ts";

const EVENT = "DeviceTaintManagerEviction";

/** Evicts pods that do not tolerate a NoExecute taint of a device that they use, at once or when their toleration ends. */
export const deviceTaintEvictionRow: ControllerDefinition = {
  name: "device-taint-eviction-controller",
  account: "device-taint-eviction-controller",
  workers: 8,
  reads: [RESOURCES.pods, RESOURCES.resourceClaims, RESOURCES.resourceSlices],
  create,
};

const usersOf = ({ metadata, status }: ResourceClaim): readonly string[] =>
  (status?.reservedFor ?? []).flatMap(({ resource, name }) => (resource === "pods" ? [`${metadata.namespace}/${name}`] : []));
const usesText = ({ spec, status }: Pod): string => encodeJson([spec.nodeName, status?.resourceClaimStatuses]);

function create({ informers, client, clock, events }: ControllerContext): RunningController {
  const pods = informers.of<Pod>(RESOURCES.pods);
  const claims = informers.of<ResourceClaim>(RESOURCES.resourceClaims);
  const slices = informers.of<ResourceSlice>(RESOURCES.resourceSlices);
  claims.addIndex("pool", poolsOf);
  slices.addIndex("pool", (slice) => [poolOf(slice)]);
  /** Pods that leave when their toleration ends. */
  const waiting = new Set<string>();

  return {
    watches: [
      watching(slices, (slice, { kind, old }) =>
        kind === "update" && old !== undefined && evictingText(old) === evictingText(slice)
          ? undefined
          : claims.lister.by("pool", poolOf(slice)).flatMap(usersOf),
      ),
      watching(claims, (claim, { old }) => new Set([...(old === undefined ? [] : usersOf(old)), ...usersOf(claim)])),
      watching(pods, (pod, { kind, old }) => {
        if ((pod.spec.resourceClaims ?? []).length === 0) return undefined;
        return kind === "update" && old !== undefined && usesText(old) === usesText(pod) ? undefined : [keyOf(pod)];
      }),
    ],
    reconcile: async (key) => {
      const pod = pods.lister.get(key);
      if (pod === undefined || !isActive(pod) || !pod.spec.nodeName) {
        waiting.delete(key);
        return undefined;
      }
      const used = claimsOf(pod, (name) => claims.lister.get(`${pod.metadata.namespace}/${name}`));
      const atMs = leavesAtMs(used, (pool) => slices.lister.by("pool", pool));
      if (atMs === undefined) {
        if (waiting.delete(key)) events.event(pod, "Normal", EVENT, "Cancelling deletion");
        return undefined;
      }
      const nowMs = clock.wallMs();
      if (atMs > nowMs) {
        waiting.add(key);
        return atMs - nowMs;
      }
      waiting.delete(key);
      events.event(pod, "Normal", EVENT, "Marking for deletion");
      await disrupt(client, pod, {
        reason: "DeletionByDeviceTaintManager",
        message: "Device Taint manager: deleting due to NoExecute taint",
        lastTransitionTime: timeText(nowMs),
      });
      return undefined;
    },
  };
}
