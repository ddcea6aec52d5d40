import type { ControllerRow } from "../framework/types.js";
import { garbageCollectorRow } from "../gc/reconcile.js";
import { namespaceRow } from "../namespace/reconcile.js";
import { claimProtectionRow } from "../volumeprotection/claims.js";
import { podRemoverRow } from "./pod-remover.js";

/**
 * The controllers that an API server can run without a controller manager or kubelet, as in envtest. Each entry
 * includes its dependencies. Both need PVC protection: admission puts a finalizer on every PVC, which would otherwise
 * block namespace deletion and foreground deletion forever.
 */
export const STANDALONE_CONTROLLERS: ReadonlyMap<string, readonly ControllerRow[]> = new Map([
  ["garbage-collector", [garbageCollectorRow, claimProtectionRow]],
  ["namespace", [namespaceRow, claimProtectionRow, podRemoverRow]],
]);
