import { type Armed, type Injector, SHOWN_MAX } from "../../../faults/injector/index.js";
import { type FaultKind, isDiscoveryPath, LEASES, type Shown, type Subject } from "../../../faults/table/index.js";
import { failure, internalError, type KubeObject, StatusError, timeout, tooManyRequests } from "../../../kube/meta/index.js";
import { filled } from "../../../lib/base/index.js";
import { type ApiRequest, type ApiResponse, isLongRunning, requestInfo, requestWith } from "../chain/index.js";
import { prefixOf, storedObjects } from "../registry/index.js";
import { RevisionCompacted, type StoredWrite } from "../storage/index.js";
import type { Exchange, Interceptor } from "../verbs/index.js";
import { acceptsPages, injectDiscoveryFaults, injectReadFaults, SHORT_PAGE_ITEMS, withShortPage } from "./reads.js";
import { replacedBy } from "./replaced.js";
import { annotate, showsRival, touch, touchOwner } from "./rival.js";
import { isFromCluster, nameIn, ruleTextOf, scopeOf, subjectOf, watchSubjectOf } from "./subjects.js";
import { GatedSink, tooOld } from "./watch.js";

type Serve = (x: Exchange) => Promise<ApiResponse>;

const RETRY_AFTER_SECONDS = 1;
/** The messages name the injected fault, so that it is not mistaken for a real one. */
const REFUSALS: Partial<Record<FaultKind, () => StatusError>> = {
  "kill-before": () => internalError("injected by the fault kill-before"),
  "write-error": () => internalError("injected by the fault write-error"),
  "write-throttle": () => tooManyRequests("Too many requests, injected by the fault write-throttle", RETRY_AFTER_SECONDS),
};
const HTTP_TOO_MANY = 429;
const HTTP_SERVER_ERROR = 500;
const isServerError = (code: number): boolean => code === HTTP_TOO_MANY || code >= HTTP_SERVER_ERROR;
const codeOf = (error: unknown): number => (error instanceof StatusError ? error.status.code : undefined) ?? HTTP_SERVER_ERROR;

/**
 * The API server's side of fault injection, which tests how controllers cope with failures. For each request it takes a
 * matching fault from the injector and applies it, and it records what the client read or wrote. A `Subject` describes
 * a request (user, verb, resource, name), `shown` lists the object versions that a client received, and a "rival" write
 * is an injected concurrent write to the same object.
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
  denied: Interceptor["denied"] = (user, info) => this.#injector.onDenied?.(this.clientNameOf(user), ruleTextOf(info));
  watch: Interceptor["watch"] = (x, watch) => new GatedSink(this.#injector, x, watch);
  path: Interceptor["path"] = (path, user) => injectDiscoveryFaults(this.#injector, path, this.clientNameOf(user));

  /** Probes and metrics requests are not counted, because programs other than the client send them too. */
  responded(request: ApiRequest, { code }: ApiResponse): void {
    const { onResponse } = this.#injector;
    if (onResponse === undefined || isFromCluster(request) || request.isGone) return;
    const { isResource, path } = requestInfo(request.method, request.url);
    if (isResource || isDiscoveryPath(path))
      onResponse({ kind: "response", isWrite: request.method !== "GET", isError: isServerError(code) });
  }

  async request(x: Exchange, serve: Serve): Promise<ApiResponse> {
    if (x.found.row.stored === undefined || !this.#injector.observes(this.clientNameOf(x.user))) return serve(x);
    const subject = subjectOf(x);
    if (subject.verb === "watch") return this.#beginWatch(x, serve);
    if (isLongRunning(x.info)) return serve(x);
    if (subject.verb === "list" || subject.verb === "get") injectReadFaults(this.#injector, subject, x.info);
    if (subject.verb === "list") return this.#list(x, subject, serve);
    return subject.verb === "get" ? this.#get(x, subject, serve) : this.#write(x, subject, serve);
  }

  async #beginWatch(x: Exchange, serve: Serve): Promise<ApiResponse> {
    const subject = watchSubjectOf(x);
    // Informers use such a watch in place of a list.
    if (x.info.query.get("sendInitialEvents") === "true") injectReadFaults(this.#injector, { ...subject, verb: "list" }, x.info);
    const armed = this.#injector.expiredFor(subject, x.api.cacher.revision);
    if (armed?.fault.kind !== "watch-gone") return serve(x);
    this.#injector.hit(armed, subject);
    throw failure("Expired", tooOld(subject, armed.fault.revision ?? 0));
  }

  async #get(x: Exchange, subject: Subject, serve: Serve): Promise<ApiResponse> {
    let isShown = true;
    try {
      return await serve(x);
    } catch (error) {
      isShown = !isServerError(codeOf(error));
      throw error;
    } finally {
      // The cache's version is at least as new as the one that the client received.
      const { cacher } = x.api;
      const found = cacher.get(`${prefixOf({ row: x.found.row, namespace: x.info.namespace })}${x.info.name}`);
      const shown: Shown = found
        ? { name: subject.name, revision: found.revision }
        : { name: subject.name, revision: cacher.revision, isGone: true };
      const covers = { scope: scopeOf(x), revision: cacher.revision };
      this.#injector.record(subject, { kind: "read", shown: [shown], ...(isShown && { covers }) });
    }
  }

  async #list(x: Exchange, subject: Subject, serve: Serve): Promise<ApiResponse> {
    const acceptsStale = x.info.query.get("resourceVersion") === "0";
    const isPaged = acceptsPages(x.info);
    const shortens = isPaged && Number(x.info.query.get("limit")) > SHORT_PAGE_ITEMS && this.#injector.awaits("page", subject);
    const observed: Exchange = {
      ...x,
      info: shortens ? withShortPage(x.info) : x.info,
      listed: (items, revision, hasMore) => {
        const shown = items.slice(0, SHOWN_MAX).map((item) => ({ name: nameIn(x, item.key), revision: item.revision }));
        this.#injector.record(subject, {
          kind: "read",
          shown,
          revision,
          covers: { scope: scopeOf(x), revision, ...(hasMore && { isPartial: true }) },
          ...(acceptsStale && { acceptsStale }),
          ...(isPaged && { isPaged }),
          ...(shortens && hasMore && { isShortened: true }),
        });
      },
    };
    const revision = acceptsStale ? this.#injector.take("list", subject)?.fault.revision : undefined;
    if (revision === undefined) return serve(observed);
    const query = new URLSearchParams(x.info.query);
    query.set("resourceVersion", String(Math.min(revision, x.api.cacher.revision)));
    query.set("resourceVersionMatch", "Exact");
    // A list from the cache has no pages.
    query.delete("limit");
    return serve({ ...observed, info: { ...x.info, query } }).catch((error: unknown) => {
      if (error instanceof RevisionCompacted || (error instanceof StatusError && error.status.reason === "Expired")) return serve(observed);
      throw error;
    });
  }

  async #write(x: Exchange, subject: Subject, serve: Serve): Promise<ApiResponse> {
    const writes: StoredWrite[] = [];
    const resourcePrefix = prefixOf({ row: x.found.row, namespace: "" });
    let faultBeforeWrite: Armed | undefined;
    let isUnconditional = subject.verb === "delete";
    let knowsRival: boolean | undefined;
    const noteObject = (object: KubeObject): void => {
      if (subject.verb === "update") knowsRival = showsRival(object);
      isUnconditional = subject.verb === "update" && subject.subresource === "" && !object.metadata?.resourceVersion;
      x.request.noteObject?.(object);
    };
    let isDryRun = x.info.query.has("dryRun");
    const beganMs = x.api.clock.monotonicMs();
    const attempt = () => ({ tookMs: x.api.clock.monotonicMs() - beganMs, ...(isDryRun && { isDryRun }) });
    let response: ApiResponse;
    try {
      faultBeforeWrite = await this.#beforeWrite(x, subject);
      response = await serve({
        ...x,
        request: requestWith(x.request, { noteObject }),
        wrote: (write) => {
          if (write.key.startsWith(resourcePrefix)) writes.push(write);
        },
        deletes: (options) => {
          isDryRun = options.isDryRun;
        },
      });
    } catch (error) {
      const outcome = isServerError(codeOf(error)) ? "failed" : "refused";
      this.#injector.record(subject, { kind: "write", outcome, changed: [], ...attempt() });
      throw error;
    }
    const changed = writes
      .slice(-SHOWN_MAX)
      .map(({ key, revision, value }): Shown => ({ name: nameIn(x, key), revision, ...(value === undefined && { isGone: true }) }));
    const last = writes.at(-1)?.value;
    const holder = subject.resource === LEASES && last !== undefined ? holderIn(x, last) : undefined;
    const known = filled({
      holder,
      knowsRival,
      replaced: isUnconditional && writes[0] !== undefined ? await replacedBy(x, writes[0]) : undefined,
    });
    const result = writes.length > 0 ? ({ outcome: "stored" } as const) : ({ outcome: "unchanged", ...attempt() } as const);
    this.#injector.record(subject, { kind: "write", ...result, changed, ...known });
    if (faultBeforeWrite?.fault.kind === "echo-late" && last !== undefined) await touchOwner(x, last);
    if (writes.length > 0) await this.#afterStored(x, subject);
    return response;
  }

  /** Throws if a fault rejects the write. */
  async #beforeWrite(x: Exchange, subject: Subject): Promise<Armed | undefined> {
    const { verb, resource, user, name } = subject;
    const isChange = verb === "update" || verb === "patch";
    const withheld = resource === LEASES && isChange ? this.#injector.take("renewal", subject) : undefined;
    if (withheld !== undefined) {
      await withheld.ended(x.request.signal);
      throw timeout("injected by the fault renewals-withheld");
    }
    const targetsExistingObject = name !== "" && verb !== "create";
    const isApplicable = (kind: FaultKind): boolean => targetsExistingObject || (kind !== "write-conflict" && kind !== "write-rival");
    const armed = this.#injector.take("write", subject, isApplicable);
    const { kind, delayMs } = armed?.fault ?? {};
    if (kind === "kill-before") await armed?.ended(x.request.signal);
    const refusal = kind && REFUSALS[kind];
    if (refusal !== undefined) throw refusal();
    if (kind === "write-rival") await annotate(x);
    // `echo-late` adds a rival write only to patches. An update would be rejected, leaving no event to delay.
    if (kind === "write-conflict" || (kind === "echo-late" && verb === "patch")) await touch(x);
    if (kind === "echo-late" && delayMs !== undefined) {
      this.#injector.set({ kind: "watch-late", side: "api", user, target: resource, delayMs, forMs: delayMs }, `${armed?.id} ${resource}`);
    }
    return armed;
  }

  async #afterStored({ request }: Exchange, subject: Subject): Promise<void> {
    const armed = this.#injector.takeStored(subject);
    if (armed?.fault.kind === "write-timeout") throw timeout("injected by the fault write-timeout");
    if (armed?.fault.kind === "write-cut") request.reset?.();
    else await armed?.ended(request.signal);
  }
}

function holderIn(x: Exchange, value: Uint8Array): string {
  const { spec } = storedObjects(x.found.row).decode(value) as { readonly spec?: { readonly holderIdentity?: string } };
  return spec?.holderIdentity ?? "";
}
