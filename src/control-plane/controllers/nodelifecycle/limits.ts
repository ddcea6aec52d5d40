import type { EvictionLimits } from "./plan.ts";

/** How often nodes are looked at. Source: --node-monitor-period. */
export const MONITOR_MS = 5_000;
/**
 * The event for a new node is written at the first check after this time. Kubernetes writes it at its next check, which is half a period
 * later on average.
 */
export const GREET_MS = MONITOR_MS / 2;
/** While more nodes keep joining, the event is written after this time. Ours. */
export const GREET_MS_MAX = 30_000;
/** A node is silent after this; a new one gets a little more. Source: --node-monitor-grace-period, --node-startup-grace-period. */
export const GRACE_MS = 50_000;
export const STARTUP_GRACE_MS = 60_000;
/** A kubelet's Lease lasts this long. Source: its nodeLeaseDurationSeconds. */
export const KUBELET_LEASE_SECONDS = 40;
/** Source: --node-eviction-rate and its secondary, --unhealthy-zone-threshold, --large-cluster-size-threshold. */
export const EVICTION: EvictionLimits = { perSecond: 0.1, secondaryPerSecond: 0.01, unhealthyShare: 0.55, largeZone: 50 };
/** A deferred taint change is retried after this time. */
export const HELD_MS = 1_000;
/** Nodes that are written at the same time: concurrent writes share the store's syncs. Source: the range allocator's cidrUpdateWorkers. */
export const NODE_WRITES = 30;
