import type { NodeRange } from "../directory/index.js";
import type { OwnProcess } from "../settings/index.js";

/** What the process of a component is started with, as JSON in a file, beside its own arguments. */
export interface ProcessArguments {
  readonly component: OwnProcess;
  readonly kubeconfig: string;
  /** It ends with the process that started it. */
  readonly attached: boolean;
  /** Where it answers, so that it can be told from a later process with its pid; missing where the system tells. */
  readonly socket?: string;
}

/** What it reports to the process that started it. */
export type ProcessMessage = { readonly kind: "ready" } | { readonly kind: "failed"; readonly message: string };

/** One process of a component, before it is started. */
export interface ProcessPlan {
  readonly component: OwnProcess;
  /** Unique in the cluster. Its log and its arguments are named after it. */
  readonly name: string;
  readonly args: object;
  /** The hollow nodes that it carries. */
  readonly nodes?: NodeRange;
  /** Printed when it is ready. */
  readonly ready: string;
  readonly readyMs: number;
  /** It waits for the API by itself, and has much to do before. */
  readonly isEarly: boolean;
}
