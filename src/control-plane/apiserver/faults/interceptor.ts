import { type ActiveFault, type Injector, OBJECTS_PER_EVENT_MAX } from "../../../faults/injector/index.js";
import { type FaultKind, isDiscoveryPath, LEASES, type ObjectVersion, type RequestAttributes } from "../../../faults/table/index.js";
import { failure, internalError, type KubeObject, StatusError, timeout, tooManyRequests } from "../../../kube/meta/index.js";
import { omitUndefined } from "../../../lib/base/index.js";
import { type ApiRequest, type ApiResponse, isLongRunning, requestInfo, requestWith } from "../chain/index.js";
import { prefixOf, storedObjects } from "../registry/index.js";
import { RevisionCompacted, type StoredWrite } from "../storage/index.js";
import type { Exchange, Interceptor } from "../verbs/index.js";
import { includesConcurrentWrite, injectConcurrentWrite, touchObject, touchOwner } from "./concurrent-write.js";
import { findOverwrittenVersion } from "./overwritten-version.js";
import { injectDiscoveryFaults, injectReadFaults, isPaginatedList, SHORT_PAGE_ITEMS, withShortPage } from "./reads.js";
import { describeRequiredRule, isFromCluster, objectNameFromKey, toScope, toSubject, toWatchSubject } from "./subjects.js";
import { FaultInjectingSink, tooOldMessage } from "./watch.js";

type Serve = (exchange: Exchange) => Promise<ApiResponse>;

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
 * The API server's side of fault injection, which tests how controllers cope with failures. For each request it fetches a
 * matching fault from the injector and applies it. It also records which object versions the client read or wrote, so that
 * incorrect client behavior can be detected. An `Exchange` is an authorized request. `injector.take(point, subject)` returns
 * the fault that applies at that point of the request, if any, and counts it as triggered.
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

  /** Probes and metrics requests are not counted, because programs other than the client send them too. */
  responded(request: ApiRequest, { code }: ApiResponse): void {
    const { onResponse } = this.#injector;
    if (onResponse === undefined || isFromCluster(request) || request.isGone) return;
    const { isResource, path } = requestInfo(request.method, request.url);
    if (isResource || isDiscoveryPath(path))
      onResponse({ kind: "response", isWrite: request.method !== "GET", isError: isServerErrorOrThrottling(code) });
  }

  async request(exchange: Exchange, serve: Serve): Promise<ApiResponse> {
    // Skip resources that are not persisted, and clients that are not under test. `exchange.found.row` describes the resource.
    if (exchange.found.row.stored === undefined || !this.#injector.observes(this.clientNameOf(exchange.user))) return serve(exchange);
    // The subject is what faults are matched against: the user, verb, resource and name.
    const subject = toSubject(exchange);
    if (subject.verb === "watch") return this.#beginWatch(exchange, serve);
    if (isLongRunning(exchange.info)) return serve(exchange);
    if (subject.verb === "list" || subject.verb === "get") injectReadFaults(this.#injector, subject, exchange.info);
    if (subject.verb === "list") return this.#list(exchange, subject, serve);
    return subject.verb === "get" ? this.#get(exchange, subject, serve) : this.#write(exchange, subject, serve);
  }

  async #beginWatch(exchange: Exchange, serve: Serve): Promise<ApiResponse> {
    const subject = toWatchSubject(exchange);
    // Informers use such a watch in place of a list.
    if (exchange.info.query.get("sendInitialEvents") === "true")
      injectReadFaults(this.#injector, { ...subject, verb: "list" }, exchange.info);
    // The fault "watch-gone" simulates a compaction, so a watch from an older resourceVersion fails with 410 Expired.
    // `expiredFor` only looks the fault up, and `hit` counts it as triggered.
    const activeFault = this.#injector.expiredFor(subject, exchange.api.cacher.revision);
    if (activeFault?.fault.kind !== "watch-gone") return serve(exchange);
    this.#injector.hit(activeFault, subject);
    throw failure("Expired", tooOldMessage(subject, activeFault.fault.revision ?? 0));
  }

  async #get(exchange: Exchange, subject: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    let wasDelivered = true;
    try {
      return await serve(exchange);
    } catch (error) {
      wasDelivered = !isServerErrorOrThrottling(httpStatusOf(error));
      throw error;
    } finally {
      // Record the version that the client saw (`shown`) and the key range that it read (`covers`). The version comes from
      // the cache, so it is at least as new as the one that the client received.
      const { cacher } = exchange.api;
      const cached = cacher.get(`${prefixOf({ row: exchange.found.row, namespace: exchange.info.namespace })}${exchange.info.name}`);
      const receivedVersion: ObjectVersion = cached
        ? { name: subject.name, revision: cached.revision }
        : { name: subject.name, revision: cacher.revision, isGone: true };
      const coveredRange = { scope: toScope(exchange), revision: cacher.revision };
      this.#injector.record(subject, { kind: "read", shown: [receivedVersion], ...(wasDelivered && { covers: coveredRange }) });
    }
  }

  async #list(exchange: Exchange, subject: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    const acceptsStale = exchange.info.query.get("resourceVersion") === "0";
    // If a fault is waiting for a second page, lower the limit so that the list has one.
    const isPaged = isPaginatedList(exchange.info);
    const shouldShortenPage =
      isPaged && Number(exchange.info.query.get("limit")) > SHORT_PAGE_ITEMS && this.#injector.awaits("page", subject);
    const observedExchange: Exchange = {
      ...exchange,
      info: shouldShortenPage ? withShortPage(exchange.info) : exchange.info,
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
    // A list from the cache has no pages.
    query.delete("limit");
    return serve({ ...observedExchange, info: { ...exchange.info, query } }).catch((error: unknown) => {
      if (error instanceof RevisionCompacted || (error instanceof StatusError && error.status.reason === "Expired"))
        return serve(observedExchange);
      throw error;
    });
  }

  async #write(exchange: Exchange, subject: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    const writes: StoredWrite[] = [];
    const resourcePrefix = prefixOf({ row: exchange.found.row, namespace: "" });
    let faultBeforeWrite: ActiveFault | undefined;
    let isUnconditional = subject.verb === "delete";
    let includesInjectedWrite: boolean | undefined;
    const onRequestObject = (object: KubeObject): void => {
      // Record whether the update is based on a concurrent write that an earlier fault injected.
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
        // These hooks are called with each stored write, and with the options of a deletion.
        wrote: (write) => {
          if (write.key.startsWith(resourcePrefix)) writes.push(write);
        },
        deletes: (options) => {
          isDryRun = options.isDryRun;
        },
      });
    } catch (error) {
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
      knowsRival: includesInjectedWrite,
      replaced: isUnconditional && writes[0] !== undefined ? await findOverwrittenVersion(exchange, writes[0]) : undefined,
    });
    const result = writes.length > 0 ? ({ outcome: "stored" } as const) : ({ outcome: "unchanged", ...describeAttempt() } as const);
    this.#injector.record(subject, { kind: "write", ...result, changed, ...details });
    // "echo-late" delays the watch event for this write. Touching the owner makes the client reconcile before that event arrives.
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
      // Block the Lease renewal until the fault is healed or the client gives up.
      await renewalFault.ended(exchange.request.signal);
      throw timeout("injected by the fault renewals-withheld");
    }
    const targetsExistingObject = name !== "" && verb !== "create";
    const isApplicable = (kind: FaultKind): boolean => targetsExistingObject || (kind !== "write-conflict" && kind !== "write-rival");
    const activeFault = this.#injector.take("write", subject, isApplicable);
    const { kind, delayMs } = activeFault?.fault ?? {};
    // Hold the request until the client process has been killed.
    if (kind === "kill-before") await activeFault?.ended(exchange.request.signal);
    const createError = kind && INJECTED_ERRORS[kind];
    if (createError !== undefined) throw createError();
    // Simulate another client that changes the object just before this write.
    if (kind === "write-rival") await injectConcurrentWrite(exchange);
    // `echo-late` delays the watch event for the client's own write. It also bumps the resourceVersion before a patch,
    // but not before an update, which would then fail with a conflict and leave no event to delay.
    if (kind === "write-conflict" || (kind === "echo-late" && verb === "patch")) await touchObject(exchange);
    if (kind === "echo-late" && delayMs !== undefined) {
      this.#injector.set(
        { kind: "watch-late", side: "api", user, target: resource, delayMs, forMs: delayMs },
        `${activeFault?.id} ${resource}`,
      );
    }
    return activeFault;
  }

  /** Injects faults that strike after the write is stored, so that the client gets a timeout, a reset or no response at all. */
  async #injectAfterWrite({ request }: Exchange, subject: RequestAttributes): Promise<void> {
    const activeFault = this.#injector.takeStored(subject);
    if (activeFault?.fault.kind === "write-timeout") throw timeout("injected by the fault write-timeout");
    if (activeFault?.fault.kind === "write-cut") request.reset?.();
    else await activeFault?.ended(request.signal);
  }
}

function readLeaseHolder(exchange: Exchange, value: Uint8Array): string {
  const { spec } = storedObjects(exchange.found.row).decode(value) as { readonly spec?: { readonly holderIdentity?: string } };
  return spec?.holderIdentity ?? "";
}
