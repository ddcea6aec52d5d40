import type { ControllerDefinition } from "../framework/types.ts";
import { garbageCollectorController } from "../gc/reconcile.ts";
import { namespaceController } from "../namespace/reconcile.ts";
import { pvcProtectionController } from "../volumeprotection/claims.ts";
import { podRemoverController } from "./pod-remover.ts";

/**
 * The controllers that an API server can run without a controller manager or kubelet, as in envtest. Each entry
 * includes its dependencies. Both entries need PVC protection: admission puts a finalizer on every PVC, which would otherwise
 * block namespace deletion and foreground deletion forever. The pod remover force-deletes the pods of a terminating namespace,
 * because there is no kubelet to confirm that they have stopped.
 */
export const STANDALONE_CONTROLLERS: ReadonlyMap<string, readonly ControllerDefinition[]> = new Map([
  ["garbage-collector", [garbageCollectorController, pvcProtectionController]],
  ["namespace", [namespaceController, pvcProtectionController, podRemoverController]],
]);
