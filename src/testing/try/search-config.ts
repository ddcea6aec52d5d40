import type { SecretValues } from "../../kube/secrets/index.ts";
import type { ClusterSnapshot, Keys } from "../cluster/inside/index.ts";
import type { AcceptedFindings } from "./ci/symptoms.ts";
import type { Account, Workload } from "./project/installed.ts";
import type { PlanResult, RunEnvironment, Scenario, StoppedPlan } from "./types.ts";

/** `trimast try` searches for bugs in a controller by running a test many times with different faults. All runs share these inputs. */
export interface SearchConfig extends RunEnvironment {
  readonly scenario: Scenario;
  /** The cluster's certificates and private keys. */
  readonly keys: Keys;
  /** Holds the secret values that any run has seen. They are removed from reports and logs. */
  readonly secrets: SecretValues;
  /** The store's content after the setup. It is undefined while the setup itself runs. */
  readonly setupSnapshot: ClusterSnapshot | undefined;
  /** The workload named by `--for`, whose pod the local controller process replaces, and that pod's service account. */
  readonly workload?: Workload | undefined;
  readonly account?: Account | undefined;
  /** This is true if the workload's volumes can be mounted at their real paths. */
  readonly hasMounts?: boolean;
}

/** Controls how the plans are run and reported. A plan lists the faults of one run. */
export interface SearchOptions {
  /** This many plans run in parallel. */
  readonly jobs: number;
  /** No further plan starts after this many have failed. */
  readonly failuresMax: number;
  /** If true, the recovery timeout is a hard deadline, and a run never waits longer for the controller. */
  readonly hasDeadline: boolean;
  /** This is aborted at the search's time limit. It stops the plans in progress, except those that have already detected a failure. */
  readonly timeLimitSignal: AbortSignal;
  /** Returns the path of a plan's files, without an extension. It gets a suffix if another plan is saved there. */
  readonly basePathFor: (number: number) => string;
  /** The user's list of known failures, which do not fail the test. */
  readonly acceptedFindings: AcceptedFindings;
  readonly onStopped: (plan: StoppedPlan) => void;
  /** Called when the plan with this number begins an extended wait. */
  readonly onExtendedWait?: (number: number) => void;
  readonly onFinished: (result: PlanResult) => void;
}
