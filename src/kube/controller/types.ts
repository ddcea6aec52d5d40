import type { Duration } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import type { ApiObject, TypedResource } from "../api/index.ts";
import type { Input, Lister, RestClient } from "../client/index.ts";

export interface ConditionInput {
  readonly type: string;
  readonly status: boolean | "Unknown";
  /** One word in CamelCase. */
  readonly reason: string;
  readonly message?: string | undefined;
}

/** This is the second argument of `reconcile` and `finalize`. */
export interface ReconcileContext<T extends ApiObject> {
  /** Aborts after the timeout, when the controller stops, and when it can no longer be sure that it leads. */
  readonly signal: AbortSignal;
  /** Its requests end with `signal`, and it checks before each write that this replica still leads. */
  readonly client: RestClient;
  readonly log: Log;
  /** Applies an object that the reconciled one controls, and that is deleted with it. The resource must be listed in `owns`. */
  own<R extends TypedResource<ApiObject>>(resource: R, object: Input<R["~type"]>): Promise<R["~type"]>;
  /** Returns the cache of the controller's resource, or of one in `owns` or `watches`. Its objects are frozen, and may be outdated. */
  cache<R extends TypedResource<ApiObject>>(resource: R): Lister<R["~type"]>;
  /** Replaces these fields of the status. That is written once after the call, also after a failed one, and only if it has changed. */
  setStatus(fields: T extends { readonly status?: infer Status } ? Partial<Status> : never): void;
  /** Sets a condition of the status, with the object's generation and the time at which its status last changed. */
  setCondition(condition: ConditionInput): void;
  event(type: "Normal" | "Warning", reason: string, message: string): void;
}

export interface ReconcileResult {
  /** Reconciles the object again after this time, even if nothing changes. */
  readonly requeueAfter?: Duration | undefined;
}

// biome-ignore lint/suspicious/noConfusingVoidType: A function without a return statement must be accepted.
type Returned = ReconcileResult | void;
export type Reconcile<T extends ApiObject> = (object: T, context: ReconcileContext<T>) => Returned | Promise<Returned>;

/** A resource that the controller does not own, but whose changes concern it. */
export interface Watched<T extends ApiObject, W extends ApiObject = ApiObject> {
  readonly resource: TypedResource<W>;
  /** Returns the objects to reconcile after `changed` was created, changed or deleted. `objects` is the cache of the controller's resource. */
  map(changed: W, objects: Lister<T>): readonly T[];
}

export interface ControllerElection {
  /** The namespace of the Lease, which has the controller's name. Default: the controller's `namespace`, or else the client's. */
  readonly namespace?: string | undefined;
  /** Default "15s". */
  readonly leaseDuration?: Duration | undefined;
  /** Default "10s". */
  readonly renewDeadline?: Duration | undefined;
  /** Default "2s". */
  readonly retryPeriod?: Duration | undefined;
}

export interface ControllerOptions<T extends ApiObject, W extends readonly ApiObject[] = readonly ApiObject[]> {
  /** Names the Lease, the field manager, the source of events and the finalizer. */
  readonly name: string;
  readonly client: RestClient;
  readonly resource: TypedResource<T>;
  /** A change of such an object reconciles the one that controls it. */
  readonly owns?: readonly TypedResource<ApiObject>[] | undefined;
  readonly watches?: { readonly [I in keyof W]: Watched<NoInfer<T>, W[I]> } | undefined;
  /** Is called again with a growing delay if it throws. It is not called for an object that is being deleted. */
  readonly reconcile: Reconcile<NoInfer<T>>;
  /** Cleans up outside of the cluster. A finalizer keeps a deleted object until this has returned without asking to be called again. */
  readonly finalize?: Reconcile<NoInfer<T>> | undefined;
  /** Default: NAME.GROUP/cleanup. */
  readonly finalizer?: string | undefined;
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** Default 8. */
  readonly workers?: number | undefined;
  /** The time for one reconciliation. Default "1m". */
  readonly timeout?: Duration | undefined;
  /** `ready` rejects if the resources could not be read within this time. Default "2m". */
  readonly syncTimeout?: Duration | undefined;
  /** With `false`, every replica reconciles. */
  readonly election?: ControllerElection | false | undefined;
  /** The `host:port` for /healthz, /readyz and /metrics. By default nothing listens. */
  readonly listen?: string | undefined;
  /** Default: the client's. */
  readonly log?: Log | undefined;
}

export interface Controller {
  /** Resolves when the resources have been read. If it rejects, the controller has stopped; unless that is handled, Node.js exits. */
  readonly ready: Promise<void>;
  readonly isLeader: boolean;
  /** The port of `listen`, once `ready` has resolved. */
  readonly port: number | undefined;
  /** Aborts the running reconciliations, waits for them, and releases the Lease. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
