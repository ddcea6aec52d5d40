import type { ProcessRef } from "../../lib/host/process/index.js";
import type { ErrorCode } from "../../cli/errors.js";
import type { UpFlags } from "../../cli/up/plan.js";

/** A process that must not outlive the command. `isGroup`: it leads a process group of its own, which ends with it. */
export interface Guarded extends ProcessRef {
  readonly isGroup: boolean;
}

export type CleanupRequest =
  /** `env`: more variables for the cluster's processes, also for those that are started again. */
  | { readonly kind: "up"; readonly flags: UpFlags; readonly env: NodeJS.ProcessEnv }
  /** Replaces the list before it. */
  | { readonly kind: "guard"; readonly processes: readonly Guarded[] }
  /** The parent ends by itself: what its command left running on purpose stays. */
  | { readonly kind: "done" };

export type CleanupEvent =
  | { readonly kind: "directory"; readonly path: string }
  | { readonly kind: "ready" }
  | { readonly kind: "warning"; readonly text: string }
  | { readonly kind: "failed"; readonly code: ErrorCode; readonly message: string; readonly fix: string };

/** Below the temporary directory. */
export const CLUSTER_FOLDER = "cluster";
