import type { RingName } from "../../cluster/pki/index.js";

// `trimast rotate` replaces the service account signing key ("tokens") or the certificate authorities ("authority")
// without downtime, in three phases. This module defines the phases, and the pure function that decides the command's next
// action. A master is a control-plane process.

/** The keys that each kind of rotation replaces. A `RingName` names a key ring, which holds the old and the new version of a key. */
export const KEYS_BY_ROTATION_KIND = { tokens: ["sa"], authority: ["ca", "front-proxy-ca", "etcd-ca"] } as const satisfies Record<
  string,
  readonly RingName[]
>;
export type RotationKind = keyof typeof KEYS_BY_ROTATION_KIND;

/**
 * In "trust" the new key is accepted alongside the old one, in "sign" it is used for signing, and in "drop" the old key
 * is removed.
 */
export const PHASES = ["trust", "sign", "drop"] as const;
export type Phase = (typeof PHASES)[number];

/** The work that follows when all masters have confirmed a phase. */
export interface PhaseTasks {
  /** The API objects to rewrite: service account token Secrets, or objects that contain the CA bundle. */
  readonly objects: "none" | "tokenSecrets" | "bundles";
  /** The nodes that must confirm. "real" excludes simulated nodes, which give no tokens to pods. */
  readonly nodes: "none" | "real" | "all";
  /** True if programs need time to read the rewritten objects before the next phase invalidates the old content. */
  readonly needsGracePeriod: boolean;
}
export const TASKS_BY_PHASE: Readonly<Record<RotationKind, Readonly<Record<Phase, PhaseTasks>>>> = {
  tokens: {
    trust: { objects: "none", nodes: "none", needsGracePeriod: false },
    sign: { objects: "tokenSecrets", nodes: "real", needsGracePeriod: true },
    drop: { objects: "none", nodes: "none", needsGracePeriod: false },
  },
  authority: {
    trust: { objects: "bundles", nodes: "all", needsGracePeriod: true },
    sign: { objects: "bundles", nodes: "all", needsGracePeriod: false },
    drop: { objects: "bundles", nodes: "all", needsGracePeriod: false },
  },
};

/** A master, node or object that has not confirmed the phase. */
export interface PendingTarget {
  readonly name: string;
  /** The problem that it has reported, if any. */
  readonly problem?: string | undefined;
}
export interface RotationProgress {
  readonly kind: RotationKind;
  readonly phase: Phase;
  /** The last phase that this invocation of the command should run. */
  readonly until: Phase;
  /** The masters that have not confirmed the phase yet. */
  readonly masters: readonly PendingTarget[];
  /** `objects` and `nodes` are undefined until they have been examined. */
  readonly objects?: readonly PendingTarget[];
  readonly nodes?: readonly PendingTarget[];
  readonly isGraceOver?: boolean;
}
export type NextAction =
  | { readonly kind: "wait"; readonly on: "masters" | "objects" | "nodes"; readonly pending: readonly PendingTarget[] }
  | { readonly kind: "updateObjects"; readonly objects: Exclude<PhaseTasks["objects"], "none"> }
  /** Asks the nodes to confirm the phase. */
  | { readonly kind: "notifyNodes"; readonly nodes: Exclude<PhaseTasks["nodes"], "none"> }
  /** "grace" waits out the grace period, "pause" stops because the phase `until` is complete, and "finish" completes the rotation. */
  | { readonly kind: "grace" | "pause" | "finish" }
  | { readonly kind: "begin"; readonly phase: Phase };

/**
 * Returns the next action. Objects are rewritten after the masters have confirmed, or a controller with the old keys
 * would revert them. Nodes come last, because they copy the objects into pods.
 */
export function decideNextAction({ kind, phase, until, masters, objects, nodes, isGraceOver = false }: RotationProgress): NextAction {
  const tasks = TASKS_BY_PHASE[kind][phase];
  if (masters.length > 0) return { kind: "wait", on: "masters", pending: masters };
  if (tasks.objects !== "none") {
    if (objects === undefined) return { kind: "updateObjects", objects: tasks.objects };
    if (objects.length > 0) return { kind: "wait", on: "objects", pending: objects };
  }
  if (tasks.nodes !== "none") {
    if (nodes === undefined) return { kind: "notifyNodes", nodes: tasks.nodes };
    if (nodes.length > 0) return { kind: "wait", on: "nodes", pending: nodes };
  }
  const next = PHASES[PHASES.indexOf(phase) + 1];
  if (next === undefined) return { kind: "finish" };
  if (PHASES.indexOf(phase) >= PHASES.indexOf(until)) return { kind: "pause" };
  return tasks.needsGracePeriod && !isGraceOver ? { kind: "grace" } : { kind: "begin", phase: next };
}
