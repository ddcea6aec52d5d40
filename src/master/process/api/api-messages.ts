import type { MasterArguments } from "../../../cluster/settings/index.js";
import type { InjectorRequest, InjectorResponse } from "../../../faults/injector/index.js";
import type { FaultView } from "../../../faults/table/index.js";
import type { LogFields, LogLevel } from "../../../lib/host/index.js";
import type { Sickness } from "../../../store/etcd/member/index.js";
import type { ApiSettings } from "./api-settings.js";

// A master runs its store member on the main thread and its Kubernetes API server on a worker thread. These are the
// arguments and messages that pass between the two.

export interface ApiAddresses {
  readonly url: string;
  /** The front URL, which all masters share. Like a load balancer, it leads clients to any healthy API server. */
  readonly front?: string;
  /** The URL at which other machines reach this API. It differs from `url` if that is a wildcard address. */
  readonly reachedAt?: string;
  /** The URLs at which the other masters are reached. */
  readonly others?: readonly string[];
  /** True if masters may join while this one runs. */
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
  readonly clusterDir: string;
  readonly auditLog: string;
  /** `fd` is the dashboard's socket, if it was inherited. */
  readonly dashboard: { readonly url: string; readonly fd: number | undefined } | undefined;
  /** The wall clock offset injected by `trimast clock`, in shared memory. */
  readonly clockOffsetMs?: Float64Array;
}

/** The state of the store member's links (its Raft connections to the other masters), and its Raft role. */
export interface LinkState {
  /** The names of the masters to which there is no peer connection. */
  readonly down: readonly string[];
  /** The masters to which there is a peer connection, plus this one. It is empty unless they form a majority. */
  readonly connected: readonly string[];
  readonly isLearner: boolean;
}

/** A message from the main thread to the API thread. */
export type ApiThreadCommand =
  /** The store is ready for calls. `paths` lists its gRPC method paths, in the order by which calls refer to them. */
  | ({ readonly kind: "begin"; readonly paths: readonly string[] } & LinkState)
  /**
   * The store's health has changed. `sickness` is the reason why it is unhealthy, if it is. The store counts as healthy
   * until it reports otherwise. `isSlow` is true if it was slow recently, even if it is healthy now.
   */
  | { readonly kind: "health"; readonly sickness: Sickness | undefined; readonly isSlow: boolean }
  /**
   * The peer connections or the member's role have changed. If `lost` is true, the API thread also notifies its listeners. It is set
   * when a connection was closed, and also when the member changed between learner and voter.
   */
  | ({ readonly kind: "links"; readonly lost: boolean } & LinkState)
  /** Sets, ends or lists the faults that are injected into the requests of API clients. The response has the same `serial`. */
  | { readonly kind: "clients"; readonly serial: number; readonly request: InjectorRequest }
  /** Makes the thread reload its keys and certificates. The response has the same `serial`. */
  | { readonly kind: "keys"; readonly serial: number }
  | { readonly kind: "stop" };

/** A message from the API thread to the main thread. */
export type ApiThreadEvent =
  /** `loaded` means that the thread's code has been loaded. */
  | { readonly kind: "loaded" | "listening" | "ready" | "stopped" }
  | { readonly kind: "failed"; readonly message: string }
  /** The thread has bound the front URL's socket, or has closed it if `fd` is undefined. */
  | { readonly kind: "front"; readonly fd: number | undefined }
  /** This event and the next are the responses to the commands of the same kind. */
  | { readonly kind: "clients"; readonly serial: number; readonly answer: InjectorResponse | { readonly refused: string } }
  | { readonly kind: "keys"; readonly serial: number; readonly problem?: string }
  /** The faults that are currently injected into the API's clients. */
  | { readonly kind: "faults"; readonly faults: readonly FaultView[] }
  | { readonly kind: "log"; readonly level: LogLevel; readonly message: string; readonly fields: LogFields | undefined };
