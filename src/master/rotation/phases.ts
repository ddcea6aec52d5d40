import type { KeyRingName } from "../../cluster/pki/index.ts";

// `trimast rotate` replaces the service account signing key ("tokens") or the certificate authorities ("authority")
// without downtime, in three phases. This module defines the phases, and the pure function that decides the command's next
// action. A master is a control-plane process.

/** The names of the key files that each kind of rotation replaces. */
export const KEYS_BY_ROTATION_KIND = { tokens: ["sa"], authority: ["ca", "front-proxy-ca", "etcd-ca"] } as const satisfies Record<
  string,
  readonly KeyRingName[]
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
  readonly objectsToUpdate: "none" | "tokenSecrets" | "bundles";
  /** The nodes that must confirm. "real" excludes simulated nodes, which give no tokens to pods. */
  readonly nodesToNotify: "none" | "real" | "all";
  /** True if programs need time to read the rewritten objects before the next phase invalidates the old content. */
  readonly needsGracePeriod: boolean;
}
export const TASKS_BY_PHASE: Readonly<Record<RotationKind, Readonly<Record<Phase, PhaseTasks>>>> = {
  tokens: {
    trust: { objectsToUpdate: "none", nodesToNotify: "none", needsGracePeriod: false },
    sign: { objectsToUpdate: "tokenSecrets", nodesToNotify: "real", needsGracePeriod: true },
    drop: { objectsToUpdate: "none", nodesToNotify: "none", needsGracePeriod: false },
  },
  authority: {
    trust: { objectsToUpdate: "bundles", nodesToNotify: "all", needsGracePeriod: true },
    sign: { objectsToUpdate: "bundles", nodesToNotify: "all", needsGracePeriod: false },
    drop: { objectsToUpdate: "bundles", nodesToNotify: "all", needsGracePeriod: false },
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
  readonly lastPhaseToRun: Phase;
  readonly pendingMasters: readonly PendingTarget[];
  /** This is undefined until the action "updateObjects" has run. */
  readonly pendingObjects?: readonly PendingTarget[];
  /** This is undefined until the action "notifyNodes" has run. */
  readonly pendingNodes?: readonly PendingTarget[];
  readonly isGraceOver?: boolean;
}
export type NextAction =
  | { readonly kind: "wait"; readonly on: "masters" | "objects" | "nodes"; readonly pending: readonly PendingTarget[] }
  | { readonly kind: "updateObjects"; readonly objects: Exclude<PhaseTasks["objectsToUpdate"], "none"> }
  /** Asks the nodes to confirm the phase. */
  | { readonly kind: "notifyNodes"; readonly nodes: Exclude<PhaseTasks["nodesToNotify"], "none"> }
  | { readonly kind: "waitForGracePeriod" }
  /** Ends the command after `lastPhaseToRun`. A later command continues the rotation. */
  | { readonly kind: "pause" }
  | { readonly kind: "finish" }
  | { readonly kind: "begin"; readonly phase: Phase };

/**
 * Returns the next action. Objects are rewritten after the masters have confirmed, or a controller with the old keys
 * would revert them. Nodes come last, because they copy the objects into pods.
 */
export function decideNextAction(progress: RotationProgress): NextAction {
  const { kind, phase, lastPhaseToRun, pendingMasters, pendingObjects, pendingNodes, isGraceOver = false } = progress;
  const tasks = TASKS_BY_PHASE[kind][phase];
  if (pendingMasters.length > 0) return { kind: "wait", on: "masters", pending: pendingMasters };

  if (tasks.objectsToUpdate !== "none") {
    if (pendingObjects === undefined) return { kind: "updateObjects", objects: tasks.objectsToUpdate };
    if (pendingObjects.length > 0) return { kind: "wait", on: "objects", pending: pendingObjects };
  }
  if (tasks.nodesToNotify !== "none") {
    if (pendingNodes === undefined) return { kind: "notifyNodes", nodes: tasks.nodesToNotify };
    if (pendingNodes.length > 0) return { kind: "wait", on: "nodes", pending: pendingNodes };
  }

  const nextPhase = PHASES[PHASES.indexOf(phase) + 1];
  if (nextPhase === undefined) return { kind: "finish" };
  if (PHASES.indexOf(phase) >= PHASES.indexOf(lastPhaseToRun)) return { kind: "pause" };
  if (tasks.needsGracePeriod && !isGraceOver) return { kind: "waitForGracePeriod" };
  return { kind: "begin", phase: nextPhase };
}
