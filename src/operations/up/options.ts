import type { Context } from "../../cluster/context/index.ts";
import type { ClusterView } from "../../cluster/members/index.ts";
import type { Supervisor, SupervisorEvent } from "../../cluster/processes/index.ts";
import type { Report } from "../base/index.ts";
import type { StartEvent } from "../lifecycle/index.ts";
import type { UpPlan, UpSettings } from "./plan.ts";

export interface UpOptions {
  readonly dataDir: string;
  readonly settings: UpSettings;
  /** If true, the cluster's processes are children of this one, and the operation lasts until they are stopped. */
  readonly attached: boolean;
  /** Whether processes that exit are started again. It requires `attached`. */
  readonly restart: boolean;
  /** Whether a context is added to the user's kubeconfig. */
  readonly addsContext: boolean;
  /** Aborting it stops an attached cluster. */
  readonly signal?: AbortSignal | undefined;
  readonly report: Report<UpEvent>;
}

/** The outcome is `notReady` if the masters serve, but a node or another component does not. */
export type UpOutcome = "done" | "notReady" | "quorumLost" | "interrupted";

/** The first call stops the cluster gracefully, and a second one kills the masters. */
export type StopCluster = (outcome: "done" | "interrupted") => void;

export interface MastersReady {
  readonly kind: "ready";
  readonly plan: UpPlan;
  readonly supervisor: Supervisor;
  /** The monotonic time at which the API responded. */
  readonly readyMs: number;
  readonly context: Context | undefined;
}

export type UpEvent =
  | StartEvent
  | { readonly kind: "planned"; readonly plan: UpPlan }
  /** This precedes the first process of an attached cluster, so that the caller can install signal handlers in time. */
  | { readonly kind: "stoppable"; readonly stop: StopCluster }
  | { readonly kind: "supervisor"; readonly event: SupervisorEvent }
  | MastersReady
  /** An attached cluster serves and takes commands. `nodes` settles when its nodes have joined. */
  | {
      readonly kind: "supervising";
      readonly plan: UpPlan;
      readonly supervisor: Supervisor;
      readonly nodes: Promise<void>;
      readonly stop: StopCluster;
    }
  /** The process of a component has exited, and is not restarted. */
  | { readonly kind: "componentEnded"; readonly component: string }
  | { readonly kind: "killed" }
  | { readonly kind: "stopped"; readonly masters: number; readonly tookMs: number }
  /** These settings differ from the running cluster's, and need a new start. */
  | { readonly kind: "settingsPending"; readonly names: readonly string[] }
  /** Stopping the cluster would not help, because the next start would refuse the settings. */
  | { readonly kind: "settingsRefused"; readonly error: unknown }
  | { readonly kind: "startingMasters"; readonly names: readonly string[] }
  | { readonly kind: "startFailed"; readonly error: unknown }
  | { readonly kind: "nodeRemoved"; readonly name: string }
  /** This is the last event if the cluster was already running. */
  | { readonly kind: "foundRunning"; readonly view: ClusterView };
