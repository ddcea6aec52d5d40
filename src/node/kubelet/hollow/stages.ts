import { STATEFUL_TERMINATION_MS } from "../plan/index.ts";

/** Where a pod stands, as its status tells. */
export const POD_STATES = ["Pending", "Waiting", "Running", "Crashed", "Terminating"] as const;
export type PodState = (typeof POD_STATES)[number];

/**
 * What becomes of a pod in a state that a stage selects. With `container`, the stage selects only pods that have a container, an init
 * container or a sidecar of that name, and concerns only that one. An init container that is "running" never finishes.
 */
export type Next =
  /** Containers run; `notReady`: those of these names never pass their probes ("*": all). */
  | { readonly kind: "running"; readonly notReady: readonly string[]; readonly container?: string }
  /** An image that cannot be pulled, a config map that is missing. */
  | { readonly kind: "waiting"; readonly reason: string; readonly message: string; readonly container?: string }
  /** All containers end; the restart policy says what follows. */
  | { readonly kind: "exited"; readonly code: number; readonly reason: string; readonly container?: string }
  /** Nothing happens any more: it stays so. */
  | { readonly kind: "stays" };

export interface Stage {
  readonly name: string;
  readonly selector: {
    readonly labels: Readonly<Record<string, string>>;
    /** "*": any value. */
    readonly annotations: Readonly<Record<string, string>>;
    /** Kind of the controller; "" for any. */
    readonly owner: string;
    /** One of the images begins so; none: any. */
    readonly imagePrefixes: readonly string[];
    /** Only pods whose containers are not started again after a success: they have work that ends. */
    readonly endsOnce?: true;
  };
  readonly from: PodState;
  readonly delayMs: number;
  readonly next: Next;
}

/** 128 and SIGTERM's number. */
const TERMINATED = 143;
const ANY = { labels: {}, annotations: {}, owner: "", imagePrefixes: [] };
const ONCE = { ...ANY, endsOnce: true } as const;
export const STOP_STATEFUL: Stage = {
  name: "stop-stateful",
  selector: { ...ANY, owner: "StatefulSet" },
  from: "Terminating",
  delayMs: STATEFUL_TERMINATION_MS,
  next: { kind: "exited", code: 0, reason: "Completed" },
};
/**
 * The default without declared stages: pods run and are ready at once; those of jobs, of Helm's hooks, of workflows and the like complete a second
 * later. One that is told to stop before has not done its work: few programs call that a success.
 */
export const DEFAULT_STAGES: readonly Stage[] = [
  { name: "run", selector: ANY, from: "Pending", delayMs: 0, next: { kind: "running", notReady: [] } },
  { name: "done", selector: ONCE, from: "Running", delayMs: 1_000, next: { kind: "exited", code: 0, reason: "Completed" } },
  { name: "interrupted", selector: ONCE, from: "Terminating", delayMs: 0, next: { kind: "exited", code: TERMINATED, reason: "Error" } },
  STOP_STATEFUL,
  { name: "stop", selector: ANY, from: "Terminating", delayMs: 0, next: { kind: "exited", code: 0, reason: "Completed" } },
];
