import type { Injector } from "../../../faults/injector/index.ts";
import { CHECK_INSTANCE, isDiscoveryPath, type RequestAttributes } from "../../../faults/table/index.ts";
import { failure } from "../../../kube/meta/index.ts";
import { type ApiRequest, type ApiResponse, isLongRunning, requestInfo } from "../chain/index.ts";
import type { Exchange, Interceptor } from "../verbs/index.ts";
import { isTransientError, isTransientStatus } from "./errors.ts";
import { injectDiscoveryFaults, injectReadFaults, serveGet, serveList } from "./reads.ts";
import {
  describeRequiredRule,
  isFromCluster,
  isPersisted,
  resourceTypeOf,
  type Serve,
  toRequestAttributes,
  toWatchSubject,
} from "./subjects.ts";
import { FaultInjectingSink, tooOldMessage } from "./watch.ts";
import { serveWrite } from "./writes.ts";

/**
 * Connects the Kubernetes API server to the fault injector, to test how controllers cope with failures. The injector holds the faults
 * that a user has set, and records what each client read and wrote. The server passes each authorized request (an `Exchange`) through
 * this class, which applies the matching faults.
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

  onDenied: Interceptor["onDenied"] = (user, info) => this.#injector.onDenied?.(this.clientNameOf(user), describeRequiredRule(info));
  interceptWatch: Interceptor["interceptWatch"] = (exchange, watch) => new FaultInjectingSink(this.#injector, exchange, watch);
  interceptNonResourceRequest: Interceptor["interceptNonResourceRequest"] = (path, user, request) =>
    injectDiscoveryFaults(this.#injector, path, { user: this.clientNameOf(user), ...(isFromCluster(request) && { isOwn: true }) });

  /**
   * Reports a response to the injector, which counts successes and errors. It omits requests of the cluster's own components, and
   * requests whose client has disconnected. It also omits probes and metrics requests, because programs other than the client under
   * test send them too.
   */
  onResponse(request: ApiRequest, { code }: ApiResponse): void {
    const { onResponse } = this.#injector;
    const hasClientDisconnected = request.isGone;
    if (onResponse === undefined || isFromCluster(request) || hasClientDisconnected) return;
    if (request.certificate?.commonName === CHECK_INSTANCE) return;
    const { isResource, path } = requestInfo(request.method, request.url);
    if (isResource || isDiscoveryPath(path))
      onResponse({ kind: "response", isWrite: request.method !== "GET", isError: isTransientStatus(code) });
  }

  async interceptRequest(exchange: Exchange, serve: Serve): Promise<ApiResponse> {
    const injector = this.#injector;
    if (!isPersisted(resourceTypeOf(exchange))) return serve(exchange);
    const isClientUnderTest = injector.observes(this.clientNameOf(exchange.user));
    if (!isClientUnderTest) return serve(exchange);

    const attributes = toRequestAttributes(exchange);
    const { verb } = attributes;
    if (verb === "watch") return this.#beginWatch(exchange, serve);
    if (isLongRunning(exchange.info)) return serve(exchange);

    let isError = false;
    try {
      return await this.#serveCall(exchange, attributes, serve);
    } catch (error) {
      isError = isTransientError(error);
      throw error;
    } finally {
      injector.onNote?.(attributes, { kind: "call", isError });
    }
  }

  #serveCall(exchange: Exchange, attributes: RequestAttributes, serve: Serve): Promise<ApiResponse> {
    const injector = this.#injector;
    const { verb } = attributes;
    if (verb !== "list" && verb !== "get") return serveWrite(injector, exchange, attributes, serve);

    injectReadFaults(injector, attributes, exchange.info);
    return verb === "list" ? serveList(injector, exchange, attributes, serve) : serveGet(injector, exchange, attributes, serve);
  }

  async #beginWatch(exchange: Exchange, serve: Serve): Promise<ApiResponse> {
    const subject = toWatchSubject(exchange);
    // Informers use a watch with sendInitialEvents in place of a list, so the faults for lists apply to it.
    if (exchange.info.query.get("sendInitialEvents") === "true")
      injectReadFaults(this.#injector, { ...subject, verb: "list" }, exchange.info);

    // The fault "watch-gone" simulates a compaction, so a watch from an older resourceVersion fails with 410 Expired.
    const compactionFault = this.#injector.expiredFor(subject, exchange.api.cacher.revision);
    if (compactionFault?.fault.kind !== "watch-gone") return serve(exchange);
    this.#injector.hit(compactionFault, subject);
    throw failure("Expired", tooOldMessage(subject, compactionFault.fault.revision ?? 0));
  }
}
