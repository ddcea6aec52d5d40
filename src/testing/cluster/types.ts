import type { Loop, NodeGroupSettings } from "../../cluster/settings/index.ts";
import type { ClientsView } from "../../faults/conduct/index.ts";
import type { FaultKind } from "../../faults/table/index.ts";
import type { RestClient } from "../../kube/client/index.ts";
import type { Stage } from "../../node/kubelet/index.ts";
import type { KvApi } from "../../store/etcd/checked/index.ts";
import type { KvNamespace } from "../../store/kv/index.ts";
import type { RaftReport } from "../../store/raft/story/index.ts";
import type { FaultHandle, FaultOptions } from "./faults.ts";
import type { Credentials } from "./ports.ts";
import type { Duration } from "./world.ts";

/** The options of `startCluster`, which starts a cluster inside a test's process. */
export interface ClusterOptions {
  /**
   * The number of masters (each an API server with a store member): 1 (the default), 3 or 5, named m1, m2 and so on. A clone has as
   * many as its original.
   */
  readonly masters?: number;
  /** Replaces a paused or cut-off leader before the election timeout, as `trimast up` does. By default the gap is that of etcd. */
  readonly earlySuspicion?: boolean;
  /**
   * The control loops to run, which are the built-in controllers and the scheduler. `true` starts all of them. By default none run, so
   * only the test changes objects.
   */
  readonly loops?: boolean | readonly Loop[];
  /** The number of hollow (simulated) nodes, named node-1 and so on. Pods are only scheduled to them if `loops` includes the scheduler. */
  readonly nodes?: number;
  /** Further hollow nodes, with their size, labels, taints and zone. They are numbered after those of `nodes`. */
  readonly nodeGroups?: readonly NodeGroupSettings[];
  /** The minor release of Kubernetes to serve: the latest (the default) or the one before, such as "1.36". A clone serves that of its original. */
  readonly kubernetes?: string;
  /** Lifecycle rules for pods on the hollow nodes. They take precedence over the default, in which a pod runs and becomes ready. */
  readonly stages?: readonly Stage[];
  /** Manifests to apply at the start: YAML or JSON files, or directories of them. CRDs are established before the start resolves. */
  readonly apply?: readonly string[];
  /**
   * The path of a backup from `trimast snapshot save`, whose data the cluster starts with. The cluster serves the backup's release of
   * Kubernetes, and has its own CA and keys. Masters, loops and nodes come from the other options, and `apply` follows the restore.
   */
  readonly from?: string;
}

/**
 * A whole cluster in this process: the real apiserver on the real store, in memory. Stopping it releases all of its resources.
 * The type argument has no effect, and is kept for programs that pass one.
 */
export interface TestCluster<_Kind extends FaultKind = never> {
  /** An in-process API client with the administrator's permissions. */
  readonly client: RestClient;
  /** Returns an in-process API client for another user, with the permissions that RBAC grants that user. */
  as(user: string, groups?: readonly string[]): RestClient;
  /** Gives direct access to the cluster's store. Injected faults do not affect these calls. */
  readonly etcd: KvApi;
  /** The handle of `trimast/kv` for that store. Its leases, locks and retries run on the cluster's clock, and it ends with the cluster. */
  readonly kv: KvNamespace;
  /** Opens a loopback socket for kubectl and other clients. Its address stays the same when masters die. */
  https(credentials?: Credentials): Promise<{ readonly server: string; readonly kubeconfig: string }>;
  /** Does the same as `https`, and resolves to the path of the kubeconfig. The file's folder is deleted when the cluster stops. */
  kubeconfigFile(credentials?: Credentials): Promise<string>;
  /** Opens a loopback socket for clients of the store, and resolves to its URL. Several URLs are separated by commas. */
  grpc(credentials?: Credentials): Promise<string>;
  /** Returns the environment for a child process, with KUBECONFIG and ETCD_ENDPOINTS, and without variables that choose another cluster. */
  env(credentials?: Credentials): Promise<Record<string, string | undefined>>;

  /** Returns the name of the Raft leader, or undefined while there is none. */
  leader(): string | undefined;
  /** Returns the ends of the masters' Raft logs, and what they have decided so far, as `trimast raft -o json` does. */
  raft(): RaftReport;
  /**
   * Kills a master, given by name or as "leader", "follower", "used" or "used:USER". The used master is the one that has a client's
   * newest watch, or else its last call. Resolves to its name once the remaining masters serve requests again, or immediately if they
   * have no quorum. It also takes a hollow node, such as "node-1", or all nodes of a zone, such as "zone=zone-a", and so do `start`,
   * `pause`, `resume` and `cut`.
   */
  kill(master: string): Promise<string>;
  /** Restarts a killed master with its existing data. */
  start(master: string): Promise<void>;
  /** Freezes a master, as SIGSTOP does to a process. The argument and the result are those of `kill`. */
  pause(master: string): Promise<string>;
  /** Lets a paused master continue, with the connections that it had. */
  resume(master: string): Promise<void>;
  /** Partitions a master from the others, until `heal` or for the given duration. Resolves to its name. */
  partition(master: string, lasts?: Duration): Promise<string>;
  /** Does the same as `partition`, under the name that the commands and `--faults` use. */
  cut(master: string, lasts?: Duration): Promise<string>;
  /** Injects a fault into one client's requests. */
  fault(options: FaultOptions): Promise<FaultHandle>;
  /** Ends all partitions, pauses and client faults. */
  heal(): Promise<void>;
  /** Reports each client's watches, lag and misuse of the API. Recording starts with the first call or the first fault. */
  clients(): ClientsView;

  /** Polls the probe until it returns a value other than undefined or false, and resolves to that value. A probe that throws is retried. */
  until<T>(probe: () => T | Promise<T>, within: Duration): Promise<Exclude<Awaited<T>, undefined | false>>;
  /** Waits until the assertions hold. On timeout, it rejects with the last assertion error. */
  eventually(assertions: () => unknown, within: Duration): Promise<void>;

  /** Writes the store's retained history to a file that `trimast replay` reads. Values of Secrets are left out. */
  record(file: string): Promise<void>;
  /** Starts an independent cluster from a copy of this cluster's store. */
  clone(options?: ClusterOptions): Promise<TestCluster>;
  /** Stops the whole cluster. It refuses an argument: `kill` ends a single master or node. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface FailoverOptions extends ClusterOptions {
  /**
   * Makes `grpc()` and `env()` list each master's own store address, the leader's first. Such an address refuses connections while its
   * master is down, and is silent while it is paused. Without this option they return an address that moves to a healthy master.
   */
  readonly addresses: "per-master";
}

/** A cluster whose masters have their own store addresses. */
export interface FailoverCluster extends TestCluster {
  /** Returns the name of the master that serves the API, or undefined while no master runs. */
  serving(): string | undefined;
  clone(options?: ClusterOptions): Promise<this>;
}
