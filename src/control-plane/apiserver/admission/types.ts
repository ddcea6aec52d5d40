import type { GroupVersionKind, JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import type { DeleteOptions, ObjectReader, ResourceRow, User } from "../resources/index.ts";

/** One write in the form for admission; objects are in the storage version's normal form with defaults. */
export interface AdmissionRequest {
  readonly operation: "CREATE" | "UPDATE" | "DELETE" | "CONNECT";
  readonly row: ResourceRow;
  /** "" or the subresource's name. */
  readonly subresource: string;
  /** The kind of `object`: Binding, Eviction, Scale... for subresources. */
  readonly kind: GroupVersionKind;
  readonly namespace: string;
  readonly name: string;
  /** Mutating plugins change it in place; it is the request's own. undefined on DELETE and CONNECT. */
  readonly object: KubeObject | undefined;
  /** Shared. undefined on CREATE. */
  readonly old: KubeObject | undefined;
  readonly options: DeleteOptions | undefined;
  /** The requested version; `kind` may belong to another one. */
  readonly version?: string;
  /** As authorizers see it: an UPDATE is "update", "patch", or "create" for a subresource. */
  readonly verb?: string;
  /** The options of the request, as an object of meta.k8s.io. */
  readonly given?: JsonObject | undefined;
  /** The rounds of the mutating part. */
  readonly rounds?: MutationRounds | undefined;
  readonly dryRun: boolean;
  readonly user: User;
  readonly nowMs: number;
  /** Calls and waits are canceled when this work ends. If it is absent, nothing cancels them. */
  readonly work?: AdmittedWork | undefined;
  warn(text: string): void;
  /** For the record of this request, where one is kept. */
  annotate?(key: string, value: string): void;
  /** Makes a CREATE conditional on `parent` in the same transaction, because plugins read from a cache that may lag. */
  createWithin?(parent: ParentObject): void;
}

export interface AdmittedWork {
  readonly dueMs: number;
  readonly hasEnded: boolean;
  /** Throws if the request has ended. */
  check(): void;
  /** Aborts with the error that `check` throws. Creating the signal is costly, so read it only before waiting. */
  readonly signal: AbortSignal;
}

/** A cluster-scoped object that others must not outlive: their namespace or their CRD. */
export interface ParentObject {
  readonly group: string;
  readonly resource: string;
  readonly name: string;
  /** The parent's resourceVersion when the plugin accepted it. */
  readonly revision: number;
  /** Called if the parent has changed since, with undefined if it was deleted. Throws a StatusError to reject the request. */
  check(current: KubeObject | undefined): void;
}

/** Lets plugins see the object once more if later plugins changed it: in a second round of all mutating plugins. */
export interface MutationRounds {
  readonly isSecond: boolean;
  wantSecond(): void;
}

export type AdmissionReader = ObjectReader;

/** Refusals are thrown StatusErrors. All admit in order, then all validate in order. */
export interface AdmissionPlugin {
  readonly name: string;
  /** Whether the plugin may apply to such writes. Called once per kind of write; if missing, it always may. */
  concerns?(writes: WriteKind): boolean;
  admit?(request: AdmissionRequest): Soon<void>;
  validate?(request: AdmissionRequest): Soon<void>;
}
export type WriteKind = Pick<AdmissionRequest, "row" | "subresource" | "operation">;
