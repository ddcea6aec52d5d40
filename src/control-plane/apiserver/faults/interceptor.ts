import { type ActiveFault, type Injector, OBJECTS_PER_EVENT_MAX } from "../../../faults/injector/index.js";
import { type FaultKind, isDiscoveryPath, LEASES, type ObjectVersion, type RequestAttributes } from "../../../faults/table/index.js";
import { failure, internalError, type KubeObject, StatusError, timeout, tooManyRequests } from "../../../kube/meta/index.js";
import { omitUndefined } from "../../../lib/base/index.js";
import { type ApiRequest, type ApiResponse, isLongRunning, requestInfo, requestWith } from "../chain/index.js";
import { getStorageCodec, prefixOf } from "../registry/index.js";
import { RevisionCompacted, type StoredWrite } from "../storage/index.js";
import type { Exchange, Interceptor } from "../verbs/index.js";
import { includesConcurrentWrite, injectConcurrentWrite, touchObject, touchOwner } from "./concurrent-write.js";
import { findOverwrittenVersion } from "./overwritten-version.js";
import { injectDiscoveryFaults, injectReadFaults, isPaginatedList, SHORT_PAGE_ITEMS, withShortPage } from "./reads.js";
import { describeRequiredRule, isFromCluster, objectNameFromKey, toRequestAttributes, toScope, toWatchSubject } from "./subjects.js";
import { FaultInjectingSink, tooOldMessage } from "./watch.js";

// Applies injected faults to the requests of the Kubernetes API server, to test how controllers cope with failures. The injector holds
// the faults that a user has set. Each fault targets certain requests, and strikes at a named point in their handling, such as "write"
// or "list". The injector also keeps a log of the object versions that each client read and wrote, from which incorrect client behavior
// is detected. In that log, `shown` lists the versions that a read returned, `covers` is the range of objects that the read included,
// and `isGone` marks the version of an object that does not exist.

/** Handles a request normally. An `Exchange` is an authorized request, with its user, its resource type and the server's state. */
type Serve = (exchange: Exchange) => Promise<ApiResponse>;

/** Returns the definition of the requested resource type. The server keeps each definition as a `row` in its table of resources. */
const resourceTypeOf = (exchange: Exchange) => exchange.found.row;

const RETRY_AFTER_SECONDS = 1;
/** The messages include the fault's name, so that an injected error is not mistaken for a real one. */
const INJECTED_ERRORS: Partial<Record<FaultKind, () => StatusError>> = {
  "kill-before": () => internalError("injected by the fault kill-before"),
  "write-error": () => internalError("injected by the fault write-error"),
  "write-throttle": () => tooManyRequests("Too many requests, injected by the fault write-throttle", RETRY_AFTER_SECONDS),
};
const HTTP_TOO_MANY_REQUESTS = 429;
const HTTP_SERVER_ERROR = 500;
const isServerErrorOrThrottling = (code: number): boolean => code === HTTP_TOO_MANY_REQUESTS || code >= HTTP_SERVER_ERROR;
const httpStatusOf = (error: unknown): number => (error instanceof StatusError ? error.status.code : undefined) ?? HTTP_SERVER_ERROR;

/**
 * Wraps the handling of each request. At each injection point it calls `injector.take(point, subject)`, which returns the fault to
 * apply, if any, and counts it as triggered. The subject is the request's user, verb, resource and object name.
 */
export class FaultInterceptor implements Interceptor {
  readonly #injector: Injector;
  constructor(injector: Injector) {
    this.#injector = injector;
  }

  get isActive(): boolean {
    return this.#injector.isActive;
  }
  clientNameOf: Interceptor["clientNameOf"] = (user) => this.#injector.clientNameOf(user);
  // These hooks are called for an authorization denial, a new watch, and a request for a non-resource path.
  denied: Interceptor["denied"] = (user, info) => this.#injector.onDenied?.(this.clientNameOf(user), describeRequiredRule(info));
  watch: Interceptor["watch"] = (exchange, watch) => new FaultInjectingSink(this.#injector, exchange, watch);
  path: Interceptor["path"] = (path, user) => injectDiscoveryFaults(this.#injector, path, this.clientNameOf(user));

  /**
   * Reports a response to the injector, which counts successes and errors. It omits requests of the cluster's own components, and
   * requests whose client has disconnected. It also omits probes and metrics requests, because programs other than the client under
   * test send them too.
   */
  responded(request: ApiRequest, { code }: ApiResponse): void {
    const { onResponse } = this.#injector;
    const hasClientDisconnected = request.isGone;
    if (onResponse === undefined || isFromCluster(request) || hasClientDisconnected) return;
    const { isResource, path } = requestInfo(request.method, request.url);
    if (isResource || isDiscoveryPath(path))
      onResponse({ kind: "response", isWrite: request.method !== "GET", isError: isServerErrorOrThrottling(code) });
  }

  async request(exchange: Exchange, serve: Serve): Promise<ApiResponse> {
    const isPersisted = resourceTypeOf(exchange).stored !== undefined;
    // The injector observes only the clients that are under test.
    if (!isPersisted || !this.#injector.observes(this.clientNameOf(exchange.user))) return serve(exchange);
    const subject = toRequestAttributes(exchange);
    if (subject.verb === "watch") return this.#beginWatch(exchange, serve);
    if (isLongRunning(exchange.info)) return serve(exchange);
    if (subject.verb === "list" || subject.verb === "get") injectReadFaults(this.#injector, subject, exchange.info);
    if (subject.verb === "list") return this.#list(exchange, subject, serve);
    return subject.verb === "get" ? this.#get(exchange, subject, serve) : this.#write(exchange, subject, serve);
  }

  async #beginWatch(exchange: Exchange, serve: Serve): Promise<ApiResponse> {
    const subject = toWatchSubject(exchange);
    // Informers use a watch with sendInitialEvents in place of a list, so the faults for lists apply to it.
    if (exchange.info.query.get("sendInitialEvents") === "true")
      injectReadFaults(this.#injector, { ...subject, verb: "list" }, exchange.info);
    // The fault "watch-gone" simulates a compaction, so a watch from an older resourceVersion fails with 410 Expired.
    // `expiredFor` returns the fault, if any, under which this watch's resourceVersion has expired.
    const compactionFault = this.#injector.expiredFor(subject, exchange.api.cacher.revision);
    if (compactionFault?.fault.kind !== "watch-gone") return serve(exchange);
    // Count the fault as triggered. Unlike `take`, `expiredFor` does not do that.
    this.#injector.hit(compactionFault, subject);
    throw failure("Expired", tooOldMessage(subject, compactionFault.fault.revision ?? 0));
  }

  async #get(exchange: Exchange, subject: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    let clientLearnedState = true;
    try {
      return await serve(exchange);
    } catch (error) {
      // An error such as 404 still tells the client the state of the object, but a 429 or 5xx does not.
      clientLearnedState = !isServerErrorOrThrottling(httpStatusOf(error));
      throw error;
    } finally {
      // Log the read. The version comes from the watch cache, so it is at least as new as the version in the response.
      const { cacher } = exchange.api;
      const cached = cacher.get(`${prefixOf({ row: resourceTypeOf(exchange), namespace: exchange.info.namespace })}${exchange.info.name}`);
      const receivedVersion: ObjectVersion = cached
        ? { name: subject.name, revision: cached.revision }
        : { name: subject.name, revision: cacher.revision, isGone: true };
      const coveredRange = { scope: toScope(exchange), revision: cacher.revision };
      this.#injector.record(subject, { kind: "read", shown: [receivedVersion], ...(clientLearnedState && { covers: coveredRange }) });
    }
  }

  async #list(exchange: Exchange, subject: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    const acceptsStale = exchange.info.query.get("resourceVersion") === "0";
    // Faults at the point "page" strike the second or a later page. If such a fault is waiting for this request (`awaits`), lower the
    // limit to force more pages.
    const isPaged = isPaginatedList(exchange.info);
    const shouldShortenPage =
      isPaged && Number(exchange.info.query.get("limit")) > SHORT_PAGE_ITEMS && this.#injector.awaits("page", subject);
    const observedExchange: Exchange = {
      ...exchange,
      info: shouldShortenPage ? withShortPage(exchange.info) : exchange.info,
      // The server calls this hook with the result of the list.
      listed: (items, revision, hasMore) => {
        const receivedVersions = items
          .slice(0, OBJECTS_PER_EVENT_MAX)
          .map((item) => ({ name: objectNameFromKey(exchange, item.key), revision: item.revision }));
        this.#injector.record(subject, {
          kind: "read",
          shown: receivedVersions,
          revision,
          covers: { scope: toScope(exchange), revision, ...(hasMore && { isPartial: true }) },
          ...(acceptsStale && { acceptsStale }),
          ...(isPaged && { isPaged }),
          ...(shouldShortenPage && hasMore && { isShortened: true }),
        });
      },
    };
    // A fault on a list with resourceVersion=0 makes it return stale data, from the fault's revision.
    const revision = acceptsStale ? this.#injector.take("list", subject)?.fault.revision : undefined;
    if (revision === undefined) return serve(observedExchange);
    const query = new URLSearchParams(exchange.info.query);
    query.set("resourceVersion", String(Math.min(revision, exchange.api.cacher.revision)));
    query.set("resourceVersionMatch", "Exact");
    // A real stale list is served from the watch cache, which ignores the limit.
    query.delete("limit");
    return serve({ ...observedExchange, info: { ...exchange.info, query } }).catch((error: unknown) => {
      // If the stale revision has been compacted, serve the list without the fault.
      if (error instanceof RevisionCompacted || (error instanceof StatusError && error.status.reason === "Expired"))
        return serve(observedExchange);
      throw error;
    });
  }

  async #write(exchange: Exchange, subject: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    const writes: StoredWrite[] = [];
    const resourcePrefix = prefixOf({ row: resourceTypeOf(exchange), namespace: "" });
    let faultBeforeWrite: ActiveFault | undefined;
    // A deletion, or an update without a resourceVersion, can overwrite a version that the client has never seen.
    let isUnconditional = subject.verb === "delete";
    let includesInjectedWrite: boolean | undefined;
    // The server calls this hook (`noteObject`) with the object in the request body.
    const onRequestObject = (object: KubeObject): void => {
      // Check whether the client's update includes the change of an earlier "write-rival" fault. That fault simulates a rival, which is
      // another client that writes the same object.
      if (subject.verb === "update") includesInjectedWrite = includesConcurrentWrite(object);
      isUnconditional = subject.verb === "update" && subject.subresource === "" && !object.metadata?.resourceVersion;
      exchange.request.noteObject?.(object);
    };
    let isDryRun = exchange.info.query.has("dryRun");
    const startMs = exchange.api.clock.monotonicMs();
    const describeAttempt = () => ({ tookMs: exchange.api.clock.monotonicMs() - startMs, ...(isDryRun && { isDryRun }) });
    let response: ApiResponse;
    try {
      faultBeforeWrite = await this.#injectBeforeWrite(exchange, subject);
      response = await serve({
        ...exchange,
        request: requestWith(exchange.request, { noteObject: onRequestObject }),
        // The server calls this hook for each write that it stores.
        wrote: (write) => {
          if (write.key.startsWith(resourcePrefix)) writes.push(write);
        },
        // The server calls this hook with the DeleteOptions, because a deletion can request a dry run in its body.
        deletes: (options) => {
          isDryRun = options.isDryRun;
        },
      });
    } catch (error) {
      // "failed" is an error that may be transient, and "refused" means that the request itself was rejected.
      const outcome = isServerErrorOrThrottling(httpStatusOf(error)) ? "failed" : "refused";
      this.#injector.record(subject, { kind: "write", outcome, changed: [], ...describeAttempt() });
      throw error;
    }
    const changed = writes.slice(-OBJECTS_PER_EVENT_MAX).map(
      ({ key, revision, value }): ObjectVersion => ({
        name: objectNameFromKey(exchange, key),
        revision,
        ...(value === undefined && { isGone: true }),
      }),
    );
    const lastValue = writes.at(-1)?.value;
    const holder = subject.resource === LEASES && lastValue !== undefined ? readLeaseHolder(exchange, lastValue) : undefined;
    const details = omitUndefined({
      holder,
      // Whether the client had seen the rival's write.
      knowsRival: includesInjectedWrite,
      // The version that this write overwrote.
      replaced: isUnconditional && writes[0] !== undefined ? await findOverwrittenVersion(exchange, writes[0]) : undefined,
    });
    const result = writes.length > 0 ? ({ outcome: "stored" } as const) : ({ outcome: "unchanged", ...describeAttempt() } as const);
    this.#injector.record(subject, { kind: "write", ...result, changed, ...details });
    // The fault "echo-late" delays the watch event for the client's own write. Bump the resourceVersion of the object's owner, so that
    // the client reconciles while its cache is still stale.
    if (faultBeforeWrite?.fault.kind === "echo-late" && lastValue !== undefined) await touchOwner(exchange, lastValue);
    if (writes.length > 0) await this.#injectAfterWrite(exchange, subject);
    return response;
  }

  /** Throws if a fault rejects the write. */
  async #injectBeforeWrite(exchange: Exchange, subject: RequestAttributes): Promise<ActiveFault | undefined> {
    const { verb, resource, user, name } = subject;
    const isUpdateOrPatch = verb === "update" || verb === "patch";
    const renewalFault = resource === LEASES && isUpdateOrPatch ? this.#injector.take("renewal", subject) : undefined;
    if (renewalFault !== undefined) {
      // Block the Lease renewal until the fault ends or the client cancels the request.
      await renewalFault.ended(exchange.request.signal);
      throw timeout("injected by the fault renewals-withheld");
    }
    const targetsExistingObject = name !== "" && verb !== "create";
    const isApplicable = (kind: FaultKind): boolean => targetsExistingObject || (kind !== "write-conflict" && kind !== "write-rival");
    const activeFault = this.#injector.take("write", subject, isApplicable);
    const { kind, delayMs } = activeFault?.fault ?? {};
    // "kill-before" kills the client process before its write is stored. Hold the request until that has happened.
    if (kind === "kill-before") await activeFault?.ended(exchange.request.signal);
    const createError = kind && INJECTED_ERRORS[kind];
    if (createError !== undefined) throw createError();
    // "write-rival" simulates another client that changes the object just before this write.
    if (kind === "write-rival") await injectConcurrentWrite(exchange);
    // `touchObject` bumps the object's resourceVersion. For "write-conflict", this makes an update fail with a conflict. For "echo-late",
    // it produces a watch event, so that the client reconciles before it has seen its own write. That write has to succeed, so
    // "echo-late" bumps the version only before a patch, which normally has no resourceVersion to conflict with.
    if (kind === "write-conflict" || (kind === "echo-late" && verb === "patch")) await touchObject(exchange);
    if (kind === "echo-late" && delayMs !== undefined) {
      // Delay the watch event for this write, by adding a temporary fault that delays the client's watches of the resource.
      // A fault replaces any fault with the same ID, so repeated writes to one resource do not accumulate faults.
      const watchFaultId = `${activeFault?.id} ${resource}`;
      this.#injector.set({ kind: "watch-late", side: "api", user, target: resource, delayMs, forMs: delayMs }, watchFaultId);
    }
    return activeFault;
  }

  /** Injects faults that strike after the write is stored, so that the client gets a timeout, a reset or no response at all. */
  async #injectAfterWrite({ request }: Exchange, subject: RequestAttributes): Promise<void> {
    // `takeStored` is `take` for the point after a write was stored.
    const activeFault = this.#injector.takeStored(subject);
    if (activeFault?.fault.kind === "write-timeout") throw timeout("injected by the fault write-timeout");
    // "write-cut" resets the HTTP stream. The other faults withhold the response until they end or the client disconnects.
    if (activeFault?.fault.kind === "write-cut") request.reset?.();
    else await activeFault?.ended(request.signal);
  }
}

function readLeaseHolder(exchange: Exchange, value: Uint8Array): string {
  const { spec } = getStorageCodec(resourceTypeOf(exchange)).decode(value) as { readonly spec?: { readonly holderIdentity?: string } };
  return spec?.holderIdentity ?? "";
}
