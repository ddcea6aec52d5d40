import { pushAll } from "../../lib/base/index.ts";
import type { ApiObject, Resource } from "../api/index.ts";
import { apiVersionOf, failure, type Json, StatusError } from "../meta/index.ts";
import { checkDeleteOptions, checkName, checkOptions, checkSelection } from "./arguments.ts";
import type { Context } from "./context.ts";
import { LIST_PAGE_OBJECTS } from "./limits.ts";
import type { ObjectToSend } from "./objects.ts";
import type { Query, RestClient, RestRequest } from "./rest.ts";
import { eventsTogether, oneByOne, type WatchEvent, withoutInitialEnd } from "./watch.ts";

export interface Selection {
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}
export interface ListOptions extends Selection {
  readonly limit?: number;
  readonly continue?: string;
  readonly resourceVersion?: string;
  readonly resourceVersionMatch?: "Exact" | "NotOlderThan";
  readonly signal?: AbortSignal;
}
export interface WatchOptions extends Selection {
  /** Without it, the watch begins with the present objects. */
  readonly resourceVersion?: string;
  readonly timeoutSeconds?: number;
  readonly bookmarks?: boolean;
  /** The state first, then its changes; a bookmark stands between. */
  readonly sendInitialEvents?: boolean;
  readonly signal?: AbortSignal;
  /** The caller does not change the objects, so they may be frozen and shared. */
  readonly shared?: boolean;
  /** Returns whether the objects will not be needed soon. */
  readonly isLate?: () => boolean;
}
export interface ListOf<T> {
  readonly resourceVersion: string;
  readonly continue: string;
  /** The number of objects after this page, if more follow and the server counts them. */
  readonly remainingItemCount?: number;
  readonly items: readonly T[];
}
export interface WriteOptions {
  readonly fieldManager?: string;
  readonly dryRun?: boolean;
  /** Whether the server rejects a write with unknown or duplicate fields, or drops those fields. Its default is "Warn". */
  readonly fieldValidation?: "Strict" | "Warn" | "Ignore";
  readonly signal?: AbortSignal;
}
export interface DeleteOptions {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: "Orphan" | "Background" | "Foreground";
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
  readonly signal?: AbortSignal;
}
const PATCH_TYPES = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml",
} as const;
export interface PatchOptions extends WriteOptions {
  readonly subresource?: string;
  /** For apply: takes fields from their managers. */
  readonly force?: boolean;
}

/** Writes whose responses are not used. */
interface UnreadWrites<T> {
  create<O extends ObjectToSend>(object: O, options?: WriteOptions): Promise<unknown>;
  update(object: T, options?: WriteOptions): Promise<unknown>;
  updateStatus(object: T, options?: WriteOptions): Promise<unknown>;
  patch(name: string, type: keyof typeof PATCH_TYPES, patch: unknown, options?: PatchOptions): Promise<unknown>;
  subresource(method: RestRequest["method"], name: string, subresource: string, body?: unknown, query?: Query): Promise<unknown>;
}

const METADATA_ONLY = "application/json;g=meta.k8s.io;v=v1";

/** The verbs of one resource, in one namespace or in all ("" for cluster-scoped ones too). */
export class ResourceClient<T extends ApiObject> {
  readonly of: Resource;
  readonly namespace: string;
  readonly #rest: RestClient;
  readonly #as: string | undefined;
  readonly #unread: boolean;
  constructor(rest: RestClient, of: Resource, namespace: string, as?: "metadata" | "unread") {
    this.#rest = rest;
    this.#as = as === "metadata" ? METADATA_ONLY : undefined;
    this.#unread = as === "unread";
    this.of = of;
    this.namespace = namespace;
  }
  /** @internal */
  get context(): Context {
    return this.#rest.context;
  }
  /** @internal */
  get closed(): AbortSignal {
    return this.#rest.closed;
  }
  in(namespace: string): ResourceClient<T> {
    return new ResourceClient<T>(this.#rest, this.of, namespace, this.#as === undefined ? undefined : "metadata");
  }
  /** For callers that ignore the response: if client and server are in one process, none is encoded then. */
  get unread(): UnreadWrites<T> {
    return new ResourceClient<T>(this.#rest, this.of, this.namespace, "unread");
  }
  /** The path of the collection, or of an object in it and its subresource. */
  path(name?: string, subresource?: string): string {
    const { group, version, resource, namespaced } = this.of;
    const parts = [
      group === "" ? "api" : `apis/${group}`,
      version,
      ...(namespaced && this.namespace !== "" ? ["namespaces", encodeURIComponent(this.namespace)] : []),
      resource,
    ];
    if (name !== undefined) parts.push(encodeURIComponent(name));
    if (subresource !== undefined) parts.push(subresource);
    return `/${parts.join("/")}`;
  }

  get(name: string, options: { readonly resourceVersion?: string; readonly signal?: AbortSignal } = {}): Promise<T> {
    const error = checkName(this.of.kind, name) ?? checkOptions("get", "get: options", options);
    if (error !== undefined) return Promise.reject(error);
    return this.#send({
      method: "GET",
      path: this.path(name),
      query: { resourceVersion: options.resourceVersion },
      signal: options.signal,
      ...this.#accept("PartialObjectMetadata"),
    });
  }
  /** One page; `continue` asks for the next. */
  async list(options: ListOptions = {}): Promise<ListOf<T>> {
    const error = checkOptions("list", "list: options", options);
    if (error !== undefined) throw error;
    const { signal, ...query } = options;
    const list = await this.#rest.json<{
      metadata: { resourceVersion?: string; continue?: string; remainingItemCount?: number };
      items?: T[];
    }>({
      method: "GET",
      path: this.path(),
      query,
      signal,
      ...this.#accept("PartialObjectMetadataList"),
    });
    const header = { apiVersion: apiVersionOf(this.of), kind: this.of.kind };
    // Lists of typed kinds leave these out of their items.
    const items = (list.items ?? []).map((item) => (item.kind === undefined ? { ...header, ...item } : item));
    const { resourceVersion = "", continue: token = "", remainingItemCount } = list.metadata;
    return { resourceVersion, continue: token, ...(remainingItemCount !== undefined && { remainingItemCount }), items };
  }
  /** All pages. A continue token that expired between two of them throws: begin again. */
  async listAll(options: Omit<ListOptions, "continue"> = {}): Promise<ListOf<T>> {
    const items: T[] = [];
    let at: { continue?: string } = {};
    for (;;) {
      const first = at.continue === undefined;
      const { resourceVersion, resourceVersionMatch, ...rest } = options;
      const versions = {
        ...(resourceVersion === undefined ? {} : { resourceVersion }),
        ...(resourceVersionMatch === undefined ? {} : { resourceVersionMatch }),
      };
      const page = await this.list({ limit: LIST_PAGE_OBJECTS, ...rest, ...(first ? versions : {}), ...at });
      pushAll(items, page.items);
      if (page.continue === "") return { ...page, items };
      at = { continue: page.continue };
    }
  }
  /** Throws StatusError where the stream says so (410: list again), TransportError when it breaks; ends when the server ends it. */
  watch(options: WatchOptions = {}): Promise<AsyncIterable<WatchEvent<T>>> & AsyncIterable<WatchEvent<T>> {
    const opening = this.watchTogether(options).then(oneByOne);
    return Object.assign(opening, {
      async *[Symbol.asyncIterator]() {
        yield* await opening;
      },
    });
  }
  /** The same, where events that came together are taken together. */
  async watchTogether(options: WatchOptions): Promise<AsyncIterable<readonly WatchEvent<T>[]>> {
    const error = checkOptions("watch", "watch: options", options);
    if (error !== undefined) throw error;
    const { signal, bookmarks, sendInitialEvents, shared, isLate, ...query } = options;
    const initial: Query = sendInitialEvents ? { sendInitialEvents: true, resourceVersionMatch: "NotOlderThan" } : {};
    const chunks = await this.#rest.events({
      method: "GET",
      path: this.path(),
      query: { watch: true, allowWatchBookmarks: bookmarks ?? true, ...query, ...initial },
      signal,
      shared,
      isLate,
      ...this.#accept("PartialObjectMetadata"),
    });
    const events = eventsTogether<T>(chunks);
    // A caller that requested no bookmarks may take the next event after the initial ones for a change.
    const isEndUnexpected = bookmarks === undefined && !sendInitialEvents && !Number(query.resourceVersion);
    return isEndUnexpected ? withoutInitialEnd(events) : events;
  }

  /** The object may have any fields besides metadata; the server validates them. */
  create<O extends ObjectToSend>(object: O, options: WriteOptions = {}): Promise<T> {
    return this.#write("POST", this.#home(object).path(), this.#headed(object), options);
  }
  update(object: T, options: WriteOptions = {}): Promise<T> {
    return this.#replace(object, options);
  }
  updateStatus(object: T, options: WriteOptions = {}): Promise<T> {
    return this.#replace(object, options, "status");
  }
  patch(name: string, type: keyof typeof PATCH_TYPES, patch: unknown, options: PatchOptions = {}): Promise<T> {
    const error = checkName(this.of.kind, name) ?? checkOptions("patch", "patch: options", options);
    if (error !== undefined) return Promise.reject(error);
    const { subresource, signal, dryRun, ...query } = options;
    return this.#send({
      method: "PATCH",
      path: this.#home(patch).path(name, subresource),
      query: { dryRun: dryRun ? "All" : undefined, ...query },
      body: patch,
      contentType: PATCH_TYPES[type],
      signal,
      unread: this.#unread,
    });
  }
  /** The Status, or the object when its deletion takes time. */
  async delete(name: string, options: DeleteOptions = {}): Promise<void> {
    const error = checkName(this.of.kind, name) ?? checkDeleteOptions("delete", options);
    if (error !== undefined) throw error;
    await this.#send({ method: "DELETE", path: this.path(name), body: deleteBody(options), signal: options.signal, unread: true });
  }
  async deleteCollection(selection: Selection & { readonly limit?: number } = {}, options: DeleteOptions = {}): Promise<void> {
    const error = checkSelection(selection) ?? checkDeleteOptions("deleteCollection", options);
    if (error !== undefined) throw error;
    await this.#send({
      method: "DELETE",
      path: this.path(),
      query: { ...selection },
      body: deleteBody(options),
      signal: options.signal,
      unread: true,
    });
  }
  /** A subresource of an object: scale, status (GET and PUT), binding and eviction (POST). */
  subresource<R = Json>(method: RestRequest["method"], name: string, subresource: string, body?: unknown, query?: Query): Promise<R> {
    // Without a subresource, the request would be for the object itself.
    const error = checkName(this.of.kind, name) ?? (subresource ? undefined : new TypeError("subresource: the subresource is missing"));
    if (error !== undefined) return Promise.reject(error);
    return this.#send({
      method,
      path: this.path(name, subresource),
      unread: this.#unread,
      ...(query === undefined ? {} : { query }),
      ...(body === undefined ? {} : { body }),
    });
  }

  #replace(object: T, options: WriteOptions, subresource?: string): Promise<T> {
    // The types `Input` and `Sendable` leave the name optional.
    const name = (object as Partial<ObjectToSend>).metadata?.name;
    if (!name) return Promise.reject(failure("BadRequest", `a ${this.of.kind} needs metadata.name to be updated`));
    return this.#write("PUT", this.#home(object).path(name, subresource), this.#headed(object), options);
  }
  /** A client for all namespaces writes each object to the namespace in the object's metadata. */
  #home(object: unknown): ResourceClient<T> {
    if (!this.of.namespaced || this.namespace !== "") return this;
    return this.in((object as Partial<ObjectToSend> | undefined)?.metadata?.namespace ?? "");
  }
  /** If the namespace is missing, the server only reports an unknown path, so the error gets an explanation here. */
  #send<R>(request: RestRequest): Promise<R> {
    const response = this.#rest.json<R>(request);
    if (!this.of.namespaced || this.namespace !== "" || !request.path.startsWith(this.path())) return response;
    return response.catch((cause: unknown) => {
      if (!(cause instanceof StatusError) || (cause.status.code !== 404 && cause.status.code !== 405)) throw cause;
      const message = `a ${this.of.kind} needs a namespace: pass it to client.resource(resource, namespace), or set metadata.namespace`;
      throw new StatusError({ ...cause.status, message }, { cause });
    });
  }
  #accept(kind: string): { readonly accept?: string } {
    return this.#as === undefined ? {} : { accept: `${this.#as};as=${kind}` };
  }
  #write(method: "POST" | "PUT", path: string, body: unknown, options: WriteOptions): Promise<T> {
    const error = checkOptions("write", `${method === "POST" ? "create" : "update"}: options`, options);
    if (error !== undefined) return Promise.reject(error);
    const { signal, dryRun, fieldManager, fieldValidation } = options;
    const query = { fieldManager, fieldValidation, dryRun: dryRun ? "All" : undefined };
    return this.#send({ method, path, query, body, signal, unread: this.#unread });
  }
  #headed(object: ObjectToSend): unknown {
    return { apiVersion: apiVersionOf(this.of), kind: this.of.kind, ...object };
  }
}
const deleteBody = ({ signal: _, ...options }: DeleteOptions): unknown => ({ kind: "DeleteOptions", apiVersion: "v1", ...options });
