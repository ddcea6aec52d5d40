import type { FaultKind } from "../table/index.js";

// Lists the kinds of plans that `trimast try` runs against the controller under test. A plan is one fault scenario, such
// as killing the controller after its third write. Kinds are grouped into families, and users can select plans by either
// name. The "life" family kills or restarts the controller, "rival" adds a competing writer, and "children" damages
// objects that the controller created.

export const FAMILIES = ["life", "watches", "writes", "rival", "leases", "reads", "recovery", "children", "outages"] as const;
export type Family = (typeof FAMILIES)[number];

/**
 * `spacing` sets a kind's priority: its n-th plan gets the rank n * spacing, and low ranks run first. A short search
 * therefore favors the kinds that found the most bugs in published studies.
 */
const defineKind = (family: Family, spacing: number) => ({ family, spacing });

/** The API server or the store injects these faults. `../table/kinds.ts` describes each of them. */
const SERVER_FAULT_KINDS = {
  kill: defineKind("life", 1),
  "kill-before": defineKind("life", 2),
  "watch-expire": defineKind("watches", 1),
  "stale-list": defineKind("reads", 1),
  "lease-end": defineKind("leases", 1),
  "echo-late": defineKind("watches", 2),
  "watch-end": defineKind("watches", 2),
  "write-timeout": defineKind("writes", 2),
  "write-error": defineKind("writes", 2),
  "watch-silent": defineKind("watches", 3),
  "write-conflict": defineKind("rival", 3),
  "watch-gone": defineKind("watches", 3),
  "watch-late": defineKind("watches", 4),
  "watch-reset": defineKind("watches", 4),
  "no-leader": defineKind("outages", 4),
  "watch-fragments": defineKind("watches", 4),
  "kill-leader": defineKind("writes", 6),
  "write-cut": defineKind("writes", 8),
  "write-throttle": defineKind("writes", 8),
  "write-rival": defineKind("rival", 2),
  "read-error": defineKind("reads", 2),
  "discovery-error": defineKind("reads", 4),
  "page-error": defineKind("reads", 6),
  "page-expire": defineKind("reads", 6),
  "server-away": defineKind("outages", 4),
  "endpoint-down": defineKind("outages", 4),
  "token-expire": defineKind("outages", 6),
  goaway: defineKind("outages", 8),
  "connection-dead": defineKind("outages", 12),
  "renewals-withheld": defineKind("leases", 10),
} satisfies Record<FaultKind, unknown>;

/** The test runner causes these faults itself, by controlling the controller's process or by sending ordinary requests. */
const RUNNER_FAULT_KINDS = {
  down: defineKind("life", 1),
  restart: defineKind("life", 2),
  pause: defineKind("life", 6),
  "second-fault": defineKind("recovery", 2),
  "pod-unready": defineKind("children", 2),
  "child-deleted": defineKind("children", 2),
  "child-edited": defineKind("children", 3),
  "pod-fails": defineKind("children", 4),
  "pod-evicted": defineKind("children", 4),
};

export const PLAN_KINDS = { ...SERVER_FAULT_KINDS, ...RUNNER_FAULT_KINDS };
export type PlanKind = keyof typeof PLAN_KINDS;
export const isPlanKind = (text: string): text is PlanKind => Object.hasOwn(PLAN_KINDS, text);

/**
 * `watch-gone` rejects a resumed watch with HTTP status 410. Kubernetes documents that, but kube-apiserver never does
 * it, so these plans run only if they are requested by name.
 */
export const OPT_IN_KINDS: readonly PlanKind[] = ["watch-gone"];

/** Expands the name of a kind or of a family to its kinds. */
export const expandKindName = (name: string): readonly PlanKind[] =>
  Object.keys(PLAN_KINDS)
    .filter(isPlanKind)
    .filter((kind) => kind === name || (PLAN_KINDS[kind].family === name && !OPT_IN_KINDS.includes(kind)));
