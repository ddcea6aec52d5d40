import type { KubeObject } from "../../../kube/meta/index.ts";
import type { DeleteOptions, PartSubresource, ResourceRow, ServedVersion, User } from "../resources/index.ts";
import type { CachedObject, Stored, StoredWrite, WriteFence, WriteTally, WriteWork } from "../storage/index.ts";

/** What a request is about: a row in the version that was asked for, and where. */
export interface Target {
  readonly row: ResourceRow;
  readonly version: ServedVersion;
  /** "" for cluster kinds, and for lists over all namespaces. */
  readonly namespace: string;
  /** "" for collections. */
  readonly name: string;
  /** A write to a part of the object. */
  readonly part: PartSubresource | undefined;
}

/** The user behind a write, and its options. */
export interface Writer {
  readonly user: User;
  /** Options' fieldManager, or the user agent up to its first slash. */
  readonly fieldManager: string;
  readonly dryRun: boolean;
  readonly nowMs: number;
  /** The writes count only while this holds. */
  readonly fence?: WriteFence | undefined;
  readonly wrote?: ((write: StoredWrite) => void) | undefined;
  /** This is absent for the server's own writes, which do not end with a request. */
  readonly work?: WriteWork | undefined;
  /** If this is absent, the write does not count towards the outcome of a request. */
  readonly tally?: WriteTally | undefined;
  warn(text: string): void;
}

export interface Saved {
  readonly kind: "saved";
  readonly object: KubeObject;
  /** True when it was not there before. */
  readonly created: boolean;
  /** As it lies in the store now; undefined after a dry run. */
  readonly stored?: CachedObject | undefined;
}
/** Another write was faster; `current` is what is stored now. */
export interface Lost {
  readonly kind: "lost";
  readonly current: Stored | undefined;
}
export type Deleted =
  | { readonly kind: "gone"; readonly object: KubeObject }
  /** It stays until its finalizers, its grace period or its content are gone. */
  | { readonly kind: "pending"; readonly object: KubeObject };

/** An external resource that a write reserves, such as an address. */
export interface Reservation {
  commit(): Promise<void>;
  revert(): Promise<void>;
}
/** Side effects of writing a kind, such as the allocation of service addresses. They may change the objects. */
export interface RowHooks {
  beginCreate?(object: KubeObject, writer: Writer): Promise<Reservation>;
  beginUpdate?(object: KubeObject, old: KubeObject, writer: Writer): Promise<Reservation>;
  afterDelete?(object: KubeObject): Promise<void>;
}

export type { DeleteOptions };
