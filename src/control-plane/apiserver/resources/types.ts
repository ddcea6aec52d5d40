import type {
  FeatureGate,
  FieldError,
  GroupVersionKind,
  Json,
  JsonObject,
  KubeObject,
  KubernetesRelease,
} from "../../../kube/meta/index.ts";
import type { KindSchema } from "../../../kube/schema/index.ts";

export const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"] as const;
export type Verb = (typeof VERBS)[number];

/** The requesting user, after authentication and impersonation. */
export interface User {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: ReadonlyMap<string, readonly string[]>;
}

/** What a strategy or an admission plugin may know of the request that it is part of. */
export interface WriteContext {
  readonly user: User;
  /** The cluster serves this release. */
  readonly release: KubernetesRelease;
  readonly namespace: string;
  /** Wall clock. */
  readonly nowMs: number;
  readonly dryRun: boolean;
  /** A fresh version 4 UUID. */
  newUid(): string;
  /** Becomes a `Warning: 299` header; repeated texts are sent once. */
  warn(text: string): void;
}

/** Reads for plugins and authorizers: what is stored now, in the storage version, shared objects. */
export interface ObjectReader {
  get(group: string, resource: string, namespace: string, name: string): KubeObject | undefined | Promise<KubeObject | undefined>;
  list(group: string, resource: string, namespace: string): Promise<readonly KubeObject[]>;
}

/** How long an object that is deleted gracefully may live on; undefined: it goes at once. */
export interface Grace {
  readonly seconds: number;
}
export interface DeleteOptions {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: "Orphan" | "Background" | "Foreground";
  readonly orphanDependents?: boolean;
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
  readonly dryRun?: readonly string[];
  /** Asks to remove an object that cannot be decoded. */
  readonly ignoreStoreReadErrorWithClusterBreakingPotential?: boolean;
}

/**
 * The differences between kinds when objects are written; the registry has the common sequence. Objects are in the storage version's normal
 * form with defaults. prepare* may change `object`, which the caller owns; `old` is shared.
 */
export interface Strategy {
  /** PUT to a missing name creates. */
  readonly createOnUpdate?: true;
  /** An update must name a resourceVersion. */
  readonly conditionalUpdate?: true;
  /** What a finished DELETE answers; "status" is the usual. */
  readonly deleteAnswers?: "object";
  /** Texts of what is wrong with a name; `prefix`: it is a generateName. Default: DNS subdomain. */
  readonly nameErrors?: (name: string, prefix: boolean) => readonly string[];
  /** A generateName is the whole name: nothing random follows. */
  readonly literalGenerateName?: true;
  /** validate and validateUpdate check metadata themselves, or not at all; the registry only what it checks of every object. */
  readonly ownMetadata?: true;
  /** Generation starts at 1 and is incremented when the result of `of` changes. Absent: the kind has none. */
  readonly generation?: { of(object: KubeObject): readonly (Json | undefined)[] };
  /** Writes of this subresource do not raise the generation. */
  readonly keepsGeneration?: true;
  /**
   * Returns a written object with duplicate fields synchronized, which determines the writer's field ownership. Applied objects are not
   * changed.
   */
  settled?(object: KubeObject): KubeObject;
  /** A field that is mostly equal in objects from one template: once complete, it is shared and frozen. */
  readonly alike?: string;
  prepareForCreate?(object: KubeObject, context: WriteContext): void;
  prepareForUpdate?(object: KubeObject, old: KubeObject, context: WriteContext): void;
  validate?(object: KubeObject, context?: Pick<WriteContext, "release">): readonly FieldError[];
  /** Called after the object's meta was checked against the old one's; `validate` is not called besides. */
  validateUpdate?(object: KubeObject, old: KubeObject, context: Pick<WriteContext, "warn" | "release" | "nowMs">): readonly FieldError[];
  warnings?(object: KubeObject, old: KubeObject | undefined, context?: Pick<WriteContext, "release">): readonly string[];
  /** Called last on a valid object, before it is stored; changes `object`. */
  canonicalize?(object: KubeObject): void;
  grace?(object: KubeObject, options: DeleteOptions): Grace | undefined;
  /** Whether the object must stay although it is deleted and has no finalizers: a namespace with contents. */
  held?(object: KubeObject): boolean;
  /** Called once when deletion begins and the object stays; changes `object`. */
  deleting?(object: KubeObject): void;
  /** Default propagation policy for dependents; "background" if absent. "none": the garbage collector is not involved. */
  readonly defaultPropagation?: "orphan" | "none";
  /** Fields that a write here cannot change and that apply's managers do not own: paths as ["status"], ["metadata","labels"]. */
  readonly resetFields?: readonly (readonly string[])[];
}

/** A subresource that reads and writes a part of the same object (status, ephemeralcontainers, resize, approval, finalize). */
export interface PartSubresource {
  readonly kind: "part";
  readonly name: string;
  readonly verbs: readonly Verb[];
  readonly strategy: Strategy;
  /** An apply to this part creates a missing object, which Kubernetes allows for only two kinds. */
  readonly createOnApply?: true;
}
/** autoscaling/v1 Scale over an object. */
export interface ScaleSubresource {
  readonly kind: "scale";
  readonly name: "scale";
  readonly verbs: readonly Verb[];
  /** A custom kind says where its numbers are; undefined: where built-in kinds have them. */
  readonly paths?: ScalePaths;
}
/** Fields from the root: ["spec", "replicas"]. */
export interface ScalePaths {
  readonly spec: readonly string[];
  readonly status: readonly string[];
  /** A selector as text; undefined: there is none. */
  readonly selector: readonly string[] | undefined;
}
/** POST of another kind that does something: binding, eviction, token. Carried out by the registry's action of that name. */
export interface ActionSubresource {
  readonly kind: "action";
  readonly name: "binding" | "eviction" | "token";
  readonly verbs: readonly Verb[];
  readonly gvk: GroupVersionKind;
}
/** Streamed to a node. */
export interface ConnectSubresource {
  readonly kind: "connect";
  readonly name: "attach" | "exec" | "log" | "portforward" | "proxy";
  readonly verbs: readonly Verb[];
  readonly gvk: GroupVersionKind;
}
export type Subresource = PartSubresource | ScaleSubresource | ActionSubresource | ConnectSubresource;

/** Converts objects of one version to and from the storage version. May be asynchronous: a custom kind's webhook is. */
export interface Conversion {
  toStored(objects: readonly KubeObject[]): readonly KubeObject[] | Promise<readonly KubeObject[]>;
  fromStored(objects: readonly KubeObject[]): readonly KubeObject[] | Promise<readonly KubeObject[]>;
}

/**
 * Asks a program for objects of one custom kind in another version, without changing them. Resolves to undefined if nobody is there to
 * decide; rejects with a StatusError.
 */
export type AskConverter = (
  objects: readonly KubeObject[],
  apiVersion: string,
  work?: Abortable,
) => Promise<readonly KubeObject[] | undefined>;
/** The request for which a webhook is called. Its signal is read only if there is a call, which then aborts with the signal's reason. */
export interface Abortable {
  readonly signal?: AbortSignal | undefined;
}
/** Conversions of a custom kind whose definition names a webhook. Arguments stay as they are, unless said otherwise. */
export interface AskedConversion {
  /** That of the row. */
  readonly apiVersion: string;
  /** A stored object as its own version has it today. Changes its argument. */
  settle(object: KubeObject): KubeObject;
  /** To the version of the row. Objects that are in it already are returned as they are, and need no question. */
  toShown(objects: readonly KubeObject[], work?: Abortable): readonly KubeObject[] | Promise<readonly KubeObject[]>;
  /** Converts to the version in which objects are stored. */
  toStorage(object: KubeObject, work?: Abortable, replaced?: ReplacedObject): KubeObject | Promise<KubeObject>;
  /** Returns whether `toShown` made this object without the webhook, because its pods were hollow. */
  isApproximate(shown: KubeObject): boolean;
  /** Returns `changed` with those fields of `original` that an approximate round trip, whose result is `visible`, has dropped. */
  withHiddenFields(changed: KubeObject, visible: KubeObject, original: KubeObject): KubeObject;
}
/** Describes the stored object that an update replaces. */
export interface ReplacedObject {
  /** Returns a copy of it, in the version in which it is stored. */
  read(): KubeObject;
  /** The update is based on an approximate conversion, which may lack some of the stored fields. */
  readonly wasApproximated: boolean;
}

export interface ServedVersion {
  readonly name: string;
  /** Looked up when asked: schemas of unused kinds cost nothing, and a custom kind's may change. */
  schema(): KindSchema;
  /** undefined: it is the stored version, or only apiVersion differs. */
  readonly conversion: Conversion | undefined;
  /** "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice" */
  readonly deprecation?: string;
  /** Field labels that selectors may name in this version. */
  readonly fieldLabels: ReadonlyMap<string, (stored: KubeObject) => string>;
  /** Columns of a custom kind, after the name. Undefined: the kind has a printer of its own. */
  readonly columns?: readonly CustomColumn[];
  /** The schema in a custom kind's definition, with its descriptions. It is read from the definition at each call. */
  readonly definedSchema?: () => JsonObject | undefined;
}
/** A column that a definition asks for. */
export interface CustomColumn {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  readonly description: string;
  readonly priority: number;
  readonly jsonPath: string;
}

/**
 * One resource, with all data for discovery, the verbs, the store and the printers. Built-in ones are tables; a custom resource definition
 * becomes one at run time.
 */
export interface ResourceRow {
  readonly group: string;
  /** Plural, lower case. */
  readonly resource: string;
  readonly singular: string;
  readonly kind: string;
  readonly listKind: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  /** In discovery's order: alphabetical. */
  readonly verbs: readonly Verb[];
  /** Preferred first. */
  readonly versions: readonly ServedVersion[];
  /** undefined: nothing is stored, creating is the whole life (reviews, bindings). */
  readonly stored: StoredAs | undefined;
  readonly strategy: Strategy;
  readonly subresources: readonly Subresource[];
  readonly custom?: CustomFacts;
  /** A release in which this gate is off does not serve the resource. */
  readonly gate?: FeatureGate;
}
/** What only rows of custom kinds have. */
export interface CustomFacts {
  /** Unique for each row: cached encodings of an older row are not valid for a newer one. */
  readonly serial: number;
  /** Identifies the content of the definition, and is the same on every master. */
  readonly digest: string;
  /** The row as each served version has it, by the version's name: versions differ in schema, subresources and columns. The row of the
   *  table is the stored version's. */
  readonly views: ReadonlyMap<string, ResourceRow>;
  /** This has the row of every version, served or not, because a field manager that wrote in an unserved version still owns its fields. */
  readonly definedViews: ReadonlyMap<string, ResourceRow>;
  /** The version in which objects are stored. */
  readonly stored: GroupVersionKind;
  /** Verbs that discovery tells of. */
  readonly shownVerbs: readonly Verb[];
  /** Data read before this revision may have had another schema, so clients cannot watch from there and must relist. */
  readonly sinceRevision?: number;
  /** Calls `f` once the CRD's spec or names change or it is deleted, or immediately if that has happened. Watches then end. */
  onRetired(f: () => void): () => void;
}
export interface StoredAs {
  /** "/registry/pods/": two resources may share one (the two events). */
  readonly prefix: string;
  /** Where two resources show the same objects, this is the schema of the other group's kind. */
  readonly schema: () => KindSchema;
  /** Objects are dropped this long after their last write. */
  readonly ttlSeconds?: number;
  /**
   * For custom kinds: converts objects that are read from the store, whose schema and version may have changed since, and objects that are
   * written. Both may change their argument.
   */
  readonly convert?: {
    read(object: KubeObject): KubeObject;
    write(object: KubeObject): KubeObject;
    /** Where a webhook converts. `read` and `write` then only change apiVersion, which is enough for callers that need metadata only. */
    readonly asked?: AskedConversion;
  };
}
