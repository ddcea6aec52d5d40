import type { ProcessRef } from "../../lib/host/process/index.js";

/** A process that must not outlive the command. `isGroup`: it leads a process group of its own, which ends with it. */
export interface Guarded extends ProcessRef {
  readonly isGroup: boolean;
}

/** Why the cluster did not start. The keeper passes the code on without reading it. */
export interface StartFailure<Code> {
  readonly code: Code;
  readonly message: string;
  readonly fix: string;
}

export type CleanupRequest<Flags> =
  /** `env`: more variables for the cluster's processes, also for those that are started again. */
  | { readonly kind: "up"; readonly flags: Flags; readonly env: NodeJS.ProcessEnv }
  /** Replaces the list before it. */
  | { readonly kind: "guard"; readonly processes: readonly Guarded[] }
  /** The parent ends by itself: what its command left running on purpose stays. */
  | { readonly kind: "done" };

export type CleanupEvent<Code> =
  | { readonly kind: "directory"; readonly path: string }
  | { readonly kind: "ready" }
  | { readonly kind: "output"; readonly text: string }
  | { readonly kind: "failed"; readonly failure: StartFailure<Code> };

/** Below the temporary directory. */
export const CLUSTER_FOLDER = "cluster";
