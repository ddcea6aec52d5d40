import type { ProcessRef } from "../../lib/host/process/index.ts";

// Defines the IPC messages between `trimast run` or `trimast try` and their cleanup process, which owns
// the temporary cluster and removes it when its parent exits. Requests go to the cleanup process, and events come from it.

/** A process that must not outlive the command. If `isGroup` is set, it leads a process group, which is killed with it. */
export interface ProcessToKill extends ProcessRef {
  readonly isGroup: boolean;
  /** When it was registered, in milliseconds since 1970. On Windows this takes the place of its start time. */
  readonly registeredMs?: number;
}

/** Describes why the cluster did not start. The cleanup process passes the code on without reading it. */
export interface StartFailure<Code> {
  readonly code: Code;
  readonly message: string;
  readonly fix: string;
}

/** `Flags` is the type of the `trimast up` options with which an "up" request starts the cluster. */
export type CleanupRequest<Flags> =
  /** This is the first request. It makes the cleanup process create the temporary directory. */
  | { readonly kind: "begin" }
  /** `env` holds additional variables for the cluster's processes, including restarted ones. */
  | { readonly kind: "up"; readonly flags: Flags; readonly env: NodeJS.ProcessEnv }
  /** Tells the cleanup process which processes to kill when its parent exits. The list replaces the previous one. */
  | { readonly kind: "guard"; readonly processes: readonly ProcessToKill[] }
  /** The parent is exiting normally, so processes that its command left running on purpose are not killed. */
  | { readonly kind: "done" };

/** "directory" announces the temporary directory. The other events report on the start of the cluster. */
export type CleanupEvent<Code> =
  | { readonly kind: "directory"; readonly path: string }
  | { readonly kind: "ready" }
  | { readonly kind: "output"; readonly text: string }
  | { readonly kind: "failed"; readonly failure: StartFailure<Code> };

/** The cluster's data directory, relative to the temporary directory. */
export const CLUSTER_FOLDER = "cluster";
