import type { FaultKind } from "../table/index.js";

// Lists the kinds of plans that `trimast try` runs against the controller under test ("the program"). A plan is one
// fault scenario, such as killing the program after its third write. Kinds are grouped into families, and users can
// select plans by either name. The "life" family kills or restarts the program, "rival" adds a competing writer, and
// "children" damages objects that the program created.

export const FAMILIES = ["life", "watches", "writes", "rival", "leases", "reads", "recovery", "children", "outages"] as const;
export type Family = (typeof FAMILIES)[number];

/**
 * `spacing` is the inverse of a kind's priority: its n-th plan gets the rank n * spacing, and low ranks run first. A
 * short search thus favors the kinds that found most bugs in published studies.
 */
const row = (family: Family, spacing: number) => ({ family, spacing });

/** The API server or the store injects these faults. `../table/kinds.ts` describes each of them. */
const SERVER_FAULT_KINDS = {
  kill: row("life", 1),
  "kill-before": row("life", 2),
  "watch-expire": row("watches", 1),
  "stale-list": row("reads", 1),
  "lease-end": row("leases", 1),
  "echo-late": row("watches", 2),
  "watch-end": row("watches", 2),
  "write-timeout": row("writes", 2),
  "write-error": row("writes", 2),
  "watch-silent": row("watches", 3),
  "write-conflict": row("rival", 3),
  "watch-gone": row("watches", 3),
  "watch-late": row("watches", 4),
  "watch-reset": row("watches", 4),
  "no-leader": row("outages", 4),
  "watch-fragments": row("watches", 4),
  "kill-leader": row("writes", 6),
  "write-cut": row("writes", 8),
  "write-throttle": row("writes", 8),
  "write-rival": row("rival", 2),
  "read-error": row("reads", 2),
  "discovery-error": row("reads", 4),
  "page-error": row("reads", 6),
  "page-expire": row("reads", 6),
  "server-away": row("outages", 4),
  "endpoint-down": row("outages", 4),
  "token-expire": row("outages", 6),
  goaway: row("outages", 8),
  "connection-dead": row("outages", 12),
  "renewals-withheld": row("leases", 10),
} satisfies Record<FaultKind, unknown>;

/** The test runner causes these faults itself, by controlling the program's process or by sending ordinary requests. */
const RUNNER_FAULT_KINDS = {
  down: row("life", 1),
  restart: row("life", 2),
  pause: row("life", 6),
  "second-fault": row("recovery", 2),
  "pod-unready": row("children", 2),
  "child-deleted": row("children", 2),
  "child-edited": row("children", 3),
  "pod-fails": row("children", 4),
  "pod-evicted": row("children", 4),
};

export const PLAN_KINDS = { ...SERVER_FAULT_KINDS, ...RUNNER_FAULT_KINDS };
export type PlanKind = keyof typeof PLAN_KINDS;
export const isPlanKind = (text: string): text is PlanKind => Object.hasOwn(PLAN_KINDS, text);

/** Kubernetes documents this fault, but kube-apiserver does not cause it. So its plans run only if they are requested by name. */
export const ON_REQUEST: readonly PlanKind[] = ["watch-gone"];

/** Expands the name of a kind or of a family to its kinds. */
export const kindsNamed = (name: string): readonly PlanKind[] =>
  Object.keys(PLAN_KINDS)
    .filter(isPlanKind)
    .filter((kind) => kind === name || (PLAN_KINDS[kind].family === name && !ON_REQUEST.includes(kind)));
