import type { NodeRange } from "../directory/index.ts";
import type { ChildProcessComponent } from "../settings/index.ts";

// Components such as nodes can run in child processes of their own. These types describe how the parent starts one, and
// how it reports back.

/** The arguments that all component processes have. They are passed in a JSON file, with the component's own arguments. */
export interface ProcessArguments {
  readonly component: ChildProcessComponent;
  readonly kubeconfig: string;
  /** True if the process exits when its parent does. */
  readonly attached: boolean;
  /** True if the process must not outlive its parent before it is recorded. */
  readonly isSupervised: boolean;
  /** The parent reports when the masters are ready. A parent of an earlier release does not. */
  readonly waitsForMasters?: boolean;
  /**
   * The path of a socket on which the process listens, to prove that it is still running. A pid alone is no proof, because pids
   * are reused. It is absent if the operating system reports the start times of processes, which serve the same purpose. A process of
   * hollow nodes always has it, because it takes their faults there.
   */
  readonly socket?: string;
}

/** A message from a component's process to its parent. */
export type ProcessMessage = { readonly kind: "ready" } | { readonly kind: "failed"; readonly message: string };

/** Describes how to start one process of a component. */
export interface ProcessPlan {
  readonly component: ChildProcessComponent;
  /** The name is unique in the cluster. The log file and the argument file are named after it. */
  readonly name: string;
  /** The component's own arguments, which are added to the `ProcessArguments`. */
  readonly args: object;
  /** The simulated nodes (hollow nodes, as in kubemark) that the process runs. */
  readonly nodes?: NodeRange;
  /** The message to print when the process is ready. */
  readonly readyMessage: string;
  readonly readyTimeoutMs: number;
  /** True if the process begins its slow setup before the API is ready, and waits for the API itself. Others only load until then. */
  readonly startsBeforeApi: boolean;
}
