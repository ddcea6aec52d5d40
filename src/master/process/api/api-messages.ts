import type { MasterArguments } from "../../../cluster/settings/index.ts";
import type { InjectorRequest, InjectorResponse } from "../../../faults/injector/index.ts";
import type { FaultView } from "../../../faults/table/index.ts";
import type { LogFields, LogLevel } from "../../../lib/host/index.ts";
import type { Sickness, Suspicion } from "../../../store/etcd/member/index.ts";
import type { ApiSettings } from "./api-settings.ts";

// A master is a control-plane process. It runs a member of the etcd-compatible store on its main thread, and a Kubernetes API server
// on a worker thread (the API thread). This file defines the arguments and messages that pass between the two threads.

export interface ApiAddresses {
  /** The URL on which this master's API server listens. */
  readonly url: string;
  /** The front URL, which all masters share. Like a load balancer, it leads clients to any healthy API server. */
  readonly front?: string;
  /** The URL that is advertised to other machines. It differs from `url` if `url` has a wildcard address such as 0.0.0.0. */
  readonly reachedAt?: string;
  /** The advertised URLs of the other masters' API servers. */
  readonly others?: readonly string[];
  /** True if more masters may join the cluster while this master is running. */
  readonly mayGrow?: boolean;
}

/**
 * The arguments with which the API thread is started. `apiFd` is the inherited listening socket for this master's own URL, and
 * `frontFd` is the one for the front URL. `joinsFront` is true if other masters already accept connections on the front socket. This
 * master then waits until it is ready before it accepts any.
 */
export interface ApiArguments extends Pick<MasterArguments, "name" | "frontFd" | "joinsFront" | "apiFd"> {
  readonly settings: ApiSettings;
  /** The addresses of this master's API server and of the other masters. */
  readonly spec: ApiAddresses;
  /** The cluster's data directory. */
  readonly clusterDir: string;
  /** The path of the audit log. */
  readonly auditLog: string;
  /** The address of the web dashboard. `fd` is its listening socket, if the socket was inherited from the parent process. */
  readonly dashboard: { readonly url: string; readonly fd: number | undefined } | undefined;
  /** The clock skew that `trimast clock` injects for testing. It is an array so that both threads can share its memory. */
  readonly clockOffsetMs?: Float64Array;
}

/** The state of the store member's links (its Raft connections to the other masters), and its Raft role. */
export interface LinkState {
  /** The names of the masters to which this master has no Raft connection. */
  readonly down: readonly string[];
  /** The names of this master and of the masters connected to it. The list is empty if they do not form a majority. */
  readonly connected: readonly string[];
  readonly isLearner: boolean;
}

/** A message from the main thread to the API thread. */
export type ApiThreadCommand =
  /** The store is ready for calls. `paths` lists its gRPC methods. The API thread identifies a method by its index in this list. */
  | ({ readonly kind: "begin"; readonly paths: readonly string[] } & LinkState)
  /**
   * The store's health has changed. `sickness` is the reason why it is unhealthy, if it is. The store counts as healthy
   * until it reports otherwise. `isSlow` is true if the store was slow recently, even if it is healthy now.
   */
  | {
      readonly kind: "health";
      readonly sickness: Sickness | undefined;
      readonly isSlow: boolean;
      readonly suspicion: Suspicion | undefined;
    }
  /**
   * The Raft connections or the member's role have changed, and the API thread stores the new state. If `lost` is true, it also runs
   * the callbacks that were registered for connection loss. The main thread sets `lost` when a connection has closed. It also sets it
   * when the member changes between learner and voter, so that the same callbacks run for that change.
   */
  | ({ readonly kind: "links"; readonly lost: boolean } & LinkState)
  /** Adds, removes or lists the faults that are injected into the requests of API clients. `serial` is a request ID. */
  | { readonly kind: "clients"; readonly serial: number; readonly request: InjectorRequest }
  /** Makes the thread reload its private keys and certificates. `serial` is a request ID. */
  | { readonly kind: "keys"; readonly serial: number }
  /** Responds to the event "versionWanted". Once an upgrade is finished, no master of an earlier release can take part any more. */
  | { readonly kind: "version"; readonly isUpgradeFinished: boolean }
  /** Makes /readyz fail, while all requests are still served. */
  | { readonly kind: "reportUnready" }
  /** Makes the API server finish its requests and release its Leases. The event "drained" follows. */
  | { readonly kind: "drain" }
  | { readonly kind: "stop" };

/** A message from the API thread to the main thread. */
export type ApiThreadEvent =
  /** Reports a stage of the thread's lifecycle. "loaded" is the first stage, and means that its modules have been imported. */
  | { readonly kind: "loaded" | "listening" | "ready" | "drained" | "stopped" }
  /** The API server needs the cluster version, to decide which release of Kubernetes it may serve. */
  | { readonly kind: "versionWanted" }
  | { readonly kind: "failed"; readonly message: string }
  /** The thread has bound the front URL's socket, or has closed it if `fd` is undefined. */
  | { readonly kind: "front"; readonly fd: number | undefined }
  /** The response to the "clients" command with the same `serial`. `refused` is the error message if the request was rejected. */
  | { readonly kind: "clients"; readonly serial: number; readonly answer: InjectorResponse | { readonly refused: string } }
  /** The response to the "keys" command with the same `serial`. `problem` is the error message if the reload failed. */
  | { readonly kind: "keys"; readonly serial: number; readonly problem?: string }
  /** The faults that are currently injected into the requests of API clients. */
  | { readonly kind: "faults"; readonly faults: readonly FaultView[] }
  | { readonly kind: "log"; readonly level: LogLevel; readonly message: string; readonly fields: LogFields | undefined };
