import type { FaultKind, TRY_FAULTS } from "../table/index.ts";

// Lists the kinds of plans that `trimast try` runs against the controller under test. A plan is one fault scenario, such
// as killing the controller after its third write. Kinds are grouped into families, and users can select plans by the
// name of a kind or of a family. The families are:
// - "life": the controller's process is killed, restarted or suspended.
// - "watches", "writes", "reads": the controller's requests of that type fail, are delayed, or return stale data.
// - "rival": a competing writer changes an object just before the controller writes it.
// - "leases": the controller loses an etcd lease or a Kubernetes Lease.
// - "recovery": a second fault occurs while the controller is recovering from the first.
// - "children": objects that the controller created are changed or deleted, or its pods fail.
// - "outages": the server is unavailable to the controller, or stops accepting its connections or its auth token.

export const FAMILIES = ["life", "watches", "writes", "rival", "leases", "reads", "recovery", "children", "outages"] as const;
export type Family = (typeof FAMILIES)[number];

/**
 * `spacing` sets how often a kind gets a turn: its n-th plan gets the rank n * spacing, and low ranks run first. For example, a kind
 * with spacing 1 gets four turns for each turn of a kind with spacing 4. The kinds that found the most bugs in published studies have
 * the lowest values, so that they are favored when there is time for only a few plans.
 */
const defineKind = (family: Family, spacing: number) => ({ family, spacing });

/** The API server or the store injects these faults. `../table/kinds.ts` describes each of them. */
const SERVER_FAULT_KINDS = {
  // The controller is killed after a write is stored, before it gets the response.
  kill: defineKind("life", 1),
  // The controller is killed during a write, before the write is stored.
  "kill-before": defineKind("life", 2),
  "watch-expire": defineKind("watches", 1),
  "stale-list": defineKind("reads", 1),
  // An etcd lease is revoked at its next keep-alive.
  "lease-end": defineKind("leases", 1),
  // The watch event for the controller's own write is delayed.
  "echo-late": defineKind("watches", 2),
  "watch-end": defineKind("watches", 2),
  "write-timeout": defineKind("writes", 2),
  "write-error": defineKind("writes", 2),
  // A watch stays open but delivers no events.
  "watch-silent": defineKind("watches", 3),
  "write-conflict": defineKind("rival", 3),
  "watch-gone": defineKind("watches", 3),
  "watch-late": defineKind("watches", 4),
  "watch-reset": defineKind("watches", 4),
  "no-leader": defineKind("outages", 4),
  "watch-fragments": defineKind("watches", 4),
  // This fault kills the Raft leader during one of the controller's writes.
  "kill-leader": defineKind("writes", 6),
  // A write is stored, but the request's stream is reset.
  "write-cut": defineKind("writes", 8),
  "write-throttle": defineKind("writes", 8),
  // The competing writer adds an annotation, which the controller must not overwrite.
  "write-rival": defineKind("rival", 2),
  "read-error": defineKind("reads", 2),
  "discovery-error": defineKind("reads", 4),
  "page-error": defineKind("reads", 6),
  "page-expire": defineKind("reads", 6),
  // The controller's connections are reset, and new connections are refused.
  "server-away": defineKind("outages", 4),
  "endpoint-down": defineKind("outages", 4),
  "token-expire": defineKind("outages", 6),
  goaway: defineKind("outages", 8),
  "connection-dead": defineKind("outages", 12),
  // Lease renewals have no effect and get no response.
  "renewals-withheld": defineKind("leases", 10),
} satisfies Record<FaultKind, unknown>;

/** The test runner causes these faults itself, by controlling the controller's process or by sending ordinary requests. */
const RUNNER_FAULT_KINDS = {
  // The controller is not running during a step of the test.
  down: defineKind("life", 1),
  // The controller is restarted between two steps.
  restart: defineKind("life", 2),
  // The controller is suspended with SIGSTOP until a second replica has taken over its Lease.
  pause: defineKind("life", 6),
  "second-fault": defineKind("recovery", 2),
  "pod-unready": defineKind("children", 2),
  "child-deleted": defineKind("children", 2),
  "child-edited": defineKind("children", 3),
  "pod-fails": defineKind("children", 4),
  "pod-evicted": defineKind("children", 4),
} satisfies Record<keyof typeof TRY_FAULTS, unknown>;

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
