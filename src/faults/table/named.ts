import type { FaultKind } from "./kinds.ts";
import type { FaultVerb } from "./verbs.ts";

// Lists the names that `run --chaos --faults` and `try --only` accept beside the verbs and the faults of single requests. Each name stands
// for a use of those two tables.

/** Says what a fault does to its masters, which of all clients' traffic it disturbs, or that it hits only some services. */
export type Effect = FaultVerb | "outage" | "watches" | "renewals" | "calls" | "service";

export interface ChaosFault {
  /** `short` and `long` are groups of `--faults`. `all` adds the planned ones. The others are played only by name, so seeds keep their faults. */
  readonly group: "short" | "long" | "planned" | "by name";
  readonly effect: Effect;
  readonly uses: readonly (FaultVerb | FaultKind)[];
  readonly victim: string;
  /** Describes the course of the fault, where the verb does not. */
  readonly course?: string;
}

const onMasters = (group: ChaosFault["group"], verb: FaultVerb, victim: string, course?: string): ChaosFault => ({
  group,
  effect: verb,
  uses: [verb],
  victim,
  ...(course !== undefined && { course }),
});
const onClients = (effect: Effect, uses: readonly FaultKind[], course: string): ChaosFault => ({
  group: "long",
  effect,
  uses,
  victim: "each client",
  course,
});
const failover = (verb: FaultVerb, seconds: number): ChaosFault =>
  onMasters("long", verb, "each client's master", `It lasts for up to ${seconds} s, or 90 s for a client of the API.`);
const outage = (victim: string): ChaosFault => ({
  ...onMasters("long", "kill", victim, "The cluster has no quorum for 30 s."),
  effect: "outage",
});

export const CHAOS_FAULTS = {
  "kill-leader": onMasters("short", "kill", "the leader"),
  kill: onMasters("short", "kill", "a minority"),
  "pause-leader": onMasters("short", "pause", "the leader"),
  pause: onMasters("short", "pause", "a minority"),
  "cut-leader": onMasters("short", "cut", "the leader"),
  cut: onMasters("short", "cut", "a minority"),
  slow: onMasters("short", "slow", "one master", "The delay is 10 to 160 ms."),
  "long-kill": failover("kill", 30),
  "long-pause": failover("pause", 60),
  "long-cut": failover("cut", 30),
  "majority-down": outage("a majority"),
  "all-down": outage("all masters"),
  compaction: onClients(
    "watches",
    ["watch-silent", "watch-expire"],
    'A watch lags and then ends with "compacted", as does an attempt to resume it. At the API, it gets the 410 of a restarted kube-apiserver.',
  ),
  "watch-drop": onClients(
    "watches",
    ["watch-silent", "watch-end", "watch-reset"],
    "A watch lags and then ends. The next watch also ends, before its first event.",
  ),
  "lease-loss": onClients(
    "renewals",
    ["renewals-withheld"],
    "It lasts until the etcd lease or Kubernetes Lease expires. Leases of more than 60 s are left alone.",
  ),
  "lost-response": onClients("calls", ["write-timeout"], "One write is stored, but the client gets a timeout."),
  overload: onClients("calls", ["write-throttle", "read-error"], "Reads and writes fail for 4 s."),
  stop: onMasters("planned", "stop", "the master that is used most"),
  "rolling-restart": onMasters("planned", "stop", "each master in turn"),
  disk: onMasters("by name", "disk", "the master that is used most", "The disk hangs."),
  clock: onMasters("by name", "clock", "the master that is used most", "The clock is five minutes ahead."),
} satisfies Record<string, ChaosFault>;
export type ChaosFaultName = keyof typeof CHAOS_FAULTS;

export const findChaosFault = (name: string): ChaosFault | undefined => Object.entries(CHAOS_FAULTS).find(([each]) => each === name)?.[1];
export const listChaosFaults = (group: ChaosFault["group"]): readonly string[] =>
  Object.entries(CHAOS_FAULTS).flatMap(([name, fault]) => (fault.group === group ? name : []));

/** `trimast try` causes these itself. Their victim is the program under test, or an object that it owns. */
export const TRY_FAULTS = {
  down: "the program is down during a step",
  restart: "the program is restarted after a step",
  pause: "the program gets SIGSTOP until a second copy has taken over its Lease",
  "second-fault": "another fault strikes while the program catches up",
  "pod-unready": "its new pods are not ready",
  "pod-fails": "its new pods fail",
  "pod-evicted": "its new pods are evicted",
  "child-deleted": "an object that it owns is deleted",
  "child-edited": "an object that it owns is changed",
} as const;
