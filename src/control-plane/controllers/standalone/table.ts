import type { ControllerRow } from "../framework/types.js";
import { garbageCollectorRow } from "../gc/reconcile.js";
import { namespaceRow } from "../namespace/reconcile.js";
import { claimProtectionRow } from "../volumeprotection/claims.js";
import { podRemoverRow } from "./pod-remover.js";

/**
 * An API server can run these controllers without a controller manager or kubelet, as in envtest. Each name includes the controllers that
 * it depends on: admission puts a finalizer on every PVC, which would block the deletion of a namespace, or a foreground deletion,
 * forever.
 */
export const STANDALONE_CONTROLLERS: ReadonlyMap<string, readonly ControllerRow[]> = new Map([
  ["garbage-collector", [garbageCollectorRow, claimProtectionRow]],
  ["namespace", [namespaceRow, claimProtectionRow, podRemoverRow]],
]);
