import { hexId, type LeaseId, NO_BYTES } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import {
  type CallContext,
  type DeleteRangeRequest,
  type EtcdApi,
  type EtcdCode,
  EtcdError,
  isUnavailable,
  type OpResult,
  type PutRequest,
  putRequest,
  type RangeRequest,
  type RangeResult,
  type Soon,
  type TxnRequest,
  type WithHeader,
} from "../../store/etcd/api/index.ts";
import { type ActiveFault, type Injector, OBJECTS_PER_EVENT_MAX } from "../injector/index.ts";
import {
  ANONYMOUS_USER,
  COMMAND_INSTANCE,
  type FaultKind,
  type ObjectVersion,
  type RequestAttributes,
  toInstanceUser,
} from "../table/index.ts";
import {
  describeReadRange,
  describeStoreCall,
  describeStoredWrite,
  findFirstWrittenRange,
  formatRange,
  isDeletion,
  listChanges,
  listReadRanges,
  toObjectVersion,
} from "./subjects.ts";
import type { ExpiredTokens } from "./tokens.ts";

// Injects faults into the store's unary etcd calls, to test how clients cope with them. It also records each call in
// the injector's request log, from which tests check the client's behavior.
//
// Each kind of fault applies at one injection point in the handling of a call. `injector.take(point, attributes)` returns
// a fault that is set for that point and matches the call's user, verb and keys, if any, and counts one use of it.
//
//   Point           Reached                         Kinds of fault
//   "call"          at the start of a call          no-leader
//   "read"          before a range request          read-error
//   "page"          before a later page of a list   page-error, page-expire
//   "write"         before a write                  write-error, write-throttle, write-conflict, kill-before
//   "stored write"  after a write changed a key     write-timeout, kill, kill-leader
//   "renewal"       before a lease keep-alive       lease-end, renewals-withheld

export interface StoreFaultDependencies {
  readonly api: EtcdApi;
  readonly injector: Injector;
  readonly clock: Clock;
  /** `on` is true if etcd's authentication is enabled. `identify` returns the caller, or a promise for it. */
  readonly authenticator: { readonly on: boolean; identify(context: CallContext): Soon<{ readonly user: string } | undefined> };
  /**
   * The user to which calls without credentials are attributed. Tests open a separate port for each client and set this,
   * to tell the clients apart. It defaults to system:anonymous.
   */
  readonly defaultUser?: string;
  /** If set, all calls come from this process of a chaos run, which has a port of its own. */
  readonly instance?: string;
  /** @internal Returns true while the master sends its clients away. A watch that ends then was not closed by choice. */
  readonly isLeaving?: () => boolean;
}

/** Stands for a caller whose authentication has failed or is still pending. No fault targets it, so the store handles the call as usual. */
const UNIDENTIFIED_USER = "";

/** Returns the user of a call's token or certificate, if that can be determined without waiting. */
export function identifyUser(deps: StoreFaultDependencies, context: CallContext): string {
  const user = authenticate(deps, context);
  const { instance = COMMAND_INSTANCE } = deps;
  return instance === COMMAND_INSTANCE ? user : toInstanceUser(instance, user === ANONYMOUS_USER ? undefined : user);
}

function authenticate({ authenticator, defaultUser = ANONYMOUS_USER }: StoreFaultDependencies, context: CallContext): string {
  if (!authenticator.on) return context.commonName || context.certificateName || defaultUser;
  try {
    const identity = authenticator.identify(context);
    if (!(identity instanceof Promise)) return identity?.user ?? defaultUser;
    identity.catch(() => undefined);
    return UNIDENTIFIED_USER;
  } catch {
    return UNIDENTIFIED_USER;
  }
}

export const takeNoLeaderFault = (injector: Injector, attributes: RequestAttributes): ActiveFault | undefined =>
  injector.isActive ? injector.take("call", attributes) : undefined;

/** How long etcd lets a request wait for a leader, with its default election timeout. */
const LEADER_WAIT_MS = 7_000;
/** The errors with which faults at the point "write" reject a write. */
const WRITE_ERROR_CODES: Partial<Record<FaultKind, EtcdCode>> = {
  "kill-before": "timeout",
  "write-error": "timeoutLeaderFail",
  "write-throttle": "tooManyRequests",
};

export const isServerError = (error: unknown): boolean =>
  isUnavailable(error) || (error instanceof EtcdError && error.code === "tooManyRequests");

/** Clients request the later pages of a list with a limit and the first page's revision. */
const isLaterPage = ({ limit, revision }: RangeRequest): boolean => limit > 0 && revision > 0;

type Write = PutRequest | DeleteRangeRequest | TxnRequest;

/** Forwards calls to the store, and injects faults into them. It is used only for users whose calls are recorded or targeted by a fault. */
export class FaultInjectingCalls {
  readonly #deps: StoreFaultDependencies;
  readonly #tokens: ExpiredTokens;
  constructor(deps: StoreFaultDependencies, tokens: ExpiredTokens) {
    this.#tokens = tokens;
    this.#deps = deps;
  }

  async range(user: string, context: CallContext, request: RangeRequest): ReturnType<EtcdApi["range"]> {
    const attributes = describeStoreCall({ user, context, instance: this.#deps.instance }, "range", formatRange(request));
    await this.#injectBeforeRead(attributes, context, request);
    const result = await this.#deps.api.range({ ...context, needsKeyValues: true }, request);
    this.#recordRead(attributes, request, result, result.kvs.slice(0, OBJECTS_PER_EVENT_MAX).map(toObjectVersion));
    return result;
  }

  /** A streamed range counts as one read, which is complete when the last chunk brings the header. */
  async *rangeStream(user: string, context: CallContext, request: RangeRequest): ReturnType<EtcdApi["rangeStream"]> {
    const attributes = describeStoreCall({ user, context, instance: this.#deps.instance }, "range", formatRange(request));
    await this.#injectBeforeRead(attributes, context, request);
    const shown: ObjectVersion[] = [];
    for await (const chunk of this.#deps.api.rangeStream({ ...context, needsKeyValues: true }, request)) {
      shown.push(...chunk.kvs.slice(0, OBJECTS_PER_EVENT_MAX - shown.length).map(toObjectVersion));
      if ("header" in chunk) this.#recordRead(attributes, request, chunk, shown);
      yield chunk;
    }
  }

  async #injectBeforeRead(attributes: RequestAttributes, context: CallContext, request: RangeRequest): Promise<void> {
    const { injector } = this.#deps;
    this.#checkToken(attributes, context);
    if (!request.serializable) await this.#injectNoLeader(attributes, context);
    const activeFault = injector.take("read", attributes) ?? (isLaterPage(request) ? injector.take("page", attributes) : undefined);
    if (activeFault !== undefined) throw new EtcdError(activeFault.fault.kind === "page-expire" ? "compacted" : "timeout");
  }

  #recordRead(
    attributes: RequestAttributes,
    request: RangeRequest,
    result: WithHeader<RangeResult>,
    shown: readonly ObjectVersion[],
  ): void {
    const { injector } = this.#deps;
    const { revision } = result.header;
    injector.record(attributes, {
      kind: "read",
      shown,
      revision,
      ...(isLaterPage(request) && { isPaged: true }),
      ...describeReadRange(request, result, revision),
    });
    if (request.serializable && request.revision <= 0) injector.onNote?.(attributes, { kind: "serializable read", revision });
  }

  /** Handles a put, a delete or a transaction, even a read-only one. `execute` passes the request to the store. */
  async write<T extends OpResult>(
    user: string,
    context: CallContext,
    request: Write,
    execute: () => Promise<WithHeader<T>>,
  ): Promise<WithHeader<T>> {
    const { injector, clock } = this.#deps;
    const startMs = clock.monotonicMs();
    // The request log has a duration only for writes that stored nothing.
    const elapsed = () => ({ tookMs: clock.monotonicMs() - startMs });
    const writtenRange = findFirstWrittenRange(request);
    const isReadOnly = writtenRange === undefined;
    const verb = request.kind === "deleteRange" ? "delete" : request.kind;
    const attributes = describeStoreCall({ user, context, instance: this.#deps.instance }, verb, writtenRange && formatRange(writtenRange));

    const result = await this.#injectBeforeWrite(attributes, context, request, isReadOnly)
      .then(execute)
      .catch((error: unknown) => {
        injector.record(attributes, { kind: "write", outcome: isServerError(error) ? "failed" : "refused", changed: [], ...elapsed() });
        throw error;
      });
    this.#recordTransactionReads(user, context, request, result);
    if (isReadOnly) return result;

    const changed = listChanges(request, result, result.header.revision);
    injector.record(attributes, {
      kind: "write",
      outcome: changed.length > 0 ? "stored" : "unchanged",
      changed,
      ...(changed.length === 0 && elapsed()),
      ...(findVersionComparison(request) && { comparesVersion: true }),
    });
    if (isDeletion(request)) injector.onNote?.(attributes, { kind: "deletion", isStored: changed.length > 0 });
    if (changed.length === 0) return result;
    injector.onNote?.(attributes, describeStoredWrite(request, result, result.header.revision));

    // This is the injection point "stored write".
    const activeFault = injector.takeStored(attributes);
    if (activeFault?.fault.kind === "write-timeout") throw new EtcdError("timeout");
    // The other faults at this point kill the client or the leader, so the response is withheld until the fault ends.
    if (activeFault !== undefined) await this.#waitForFaultEnd(activeFault, context);
    return result;
  }

  /** Records each range request in a transaction as a read, without the returned keys. Only the executed branch has results. */
  #recordTransactionReads(user: string, context: CallContext, request: Write, result: WithHeader<OpResult>): void {
    const { revision } = result.header;
    for (const [range, rangeResult] of listReadRanges(request, result)) {
      const coverage = rangeResult && describeReadRange(range, rangeResult, revision);
      this.#deps.injector.record(describeStoreCall({ user, context, instance: this.#deps.instance }, "txn", formatRange(range)), {
        kind: "read",
        shown: [],
        revision,
        ...coverage,
      });
    }
  }

  async grant(user: string, context: CallContext, request: Parameters<EtcdApi["leaseGrant"]>[1]): ReturnType<EtcdApi["leaseGrant"]> {
    const attributes = describeStoreCall({ user, context, instance: this.#deps.instance }, "grant");
    await this.#injectTokenAndLeaderFaults(attributes, context);
    const result = await this.#deps.api.leaseGrant(context, request);
    this.#deps.injector.record(attributes, { kind: "lease granted", lease: hexId(result.id), ttlSeconds: result.ttl });
    return result;
  }

  async renew(user: string, context: CallContext, id: LeaseId): ReturnType<EtcdApi["leaseKeepAlive"]> {
    const { api, injector } = this.#deps;
    const attributes = describeStoreCall({ user, context, instance: this.#deps.instance }, "renew");
    injector.record(attributes, { kind: "lease renewal", lease: hexId(id) });
    await this.#injectNoLeader(attributes, context);
    const activeFault = injector.take("renewal", attributes);
    // "lease-end" revokes the lease, and "renewals-withheld" delays the renewal until the fault ends. Errors from the
    // revocation are ignored, because the renewal itself reports a lease that is already gone or belongs to another user.
    if (activeFault?.fault.kind === "lease-end") await api.leaseRevoke(context, id).catch(() => undefined);
    else if (activeFault !== undefined) await activeFault.ended(context.signal);
    // The wait also ends when the client hangs up. Executing the renewal then would keep the lease alive throughout the fault.
    if (activeFault !== undefined && context.signal?.aborted) throw new EtcdError("timeout");
    return api.leaseKeepAlive(context, id);
  }

  async revoke(user: string, context: CallContext, id: LeaseId): ReturnType<EtcdApi["leaseRevoke"]> {
    const attributes = describeStoreCall({ user, context, instance: this.#deps.instance }, "revoke");
    this.#deps.injector.onNote?.(attributes, { kind: "lease revocation", lease: hexId(id) });
    await this.#injectTokenAndLeaderFaults(attributes, context);
    return this.#deps.api.leaseRevoke(context, id);
  }

  /** Applies the faults that precede any call: an expired token and a missing leader. */
  async #injectTokenAndLeaderFaults(attributes: RequestAttributes, context: CallContext): Promise<void> {
    this.#checkToken(attributes, context);
    await this.#injectNoLeader(attributes, context);
  }
  #checkToken({ user }: RequestAttributes, context: CallContext): void {
    if (this.#tokens.shouldReject(user, context)) throw new EtcdError("invalidAuthToken");
  }
  /** Acts like a member without a leader: rejects a call that requires a leader, and makes any other call wait. */
  async #injectNoLeader(attributes: RequestAttributes, context: CallContext): Promise<void> {
    const activeFault = this.#deps.injector.take("call", attributes);
    if (activeFault === undefined) return;
    if (context.requireLeader) throw new EtcdError("noLeader");
    await this.#waitForFaultEnd(activeFault, context, LEADER_WAIT_MS);
  }

  async #injectBeforeWrite(attributes: RequestAttributes, context: CallContext, write: Write, isReadOnly: boolean): Promise<void> {
    await this.#injectTokenAndLeaderFaults(attributes, context);
    if (isReadOnly) return;

    const comparison = findVersionComparison(write);
    // A conflict can only be injected into a transaction that compares a key's version.
    const isApplicable = (kind: FaultKind): boolean => kind !== "write-conflict" || comparison !== undefined;
    const activeFault = this.#deps.injector.take("write", attributes, isApplicable);
    if (activeFault === undefined) return;

    // `kill-before` holds the write back while the client is being killed, and then rejects it.
    if (activeFault.fault.kind === "kill-before") await this.#waitForFaultEnd(activeFault, context);
    const errorCode = WRITE_ERROR_CODES[activeFault.fault.kind];
    if (errorCode !== undefined) throw new EtcdError(errorCode);
    // The only remaining kind is "write-conflict".
    if (comparison !== undefined) await this.#causeConflict(comparison.key, context);
  }

  /** Rewrites the key with its current value and lease, using the client's own permissions. */
  #causeConflict(key: PutRequest["key"], context: CallContext): Promise<unknown> {
    // The encoded bytes of the client's request must not be reused for this one.
    const { encoded: _, ...credentials } = context;
    const put = putRequest({ key, value: NO_BYTES, ignoreValue: true, ignoreLease: true });
    // If the key is gone, the client's comparison fails anyway.
    return this.#deps.api.put(credentials, put).catch(() => undefined);
  }

  /** Waits until the fault ends. Rejects if the call times out first. */
  #waitForFaultEnd(activeFault: ActiveFault, context: CallContext, waitMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { clock } = this.#deps;
    const leftMs = Math.min(waitMs, (context.deadlineMonotonicMs ?? Number.POSITIVE_INFINITY) - clock.monotonicMs());
    return new Promise((resolve, reject) => {
      const onTimeout = (): void => {
        unsubscribe();
        reject(new EtcdError("timeout"));
      };
      const timer = Number.isFinite(leftMs) ? clock.after(Math.max(0, leftMs), onTimeout) : undefined;
      const unsubscribe = activeFault.whenEnded(() => {
        timer?.cancel();
        resolve();
      });
    });
  }
}

/** Returns the comparison with which a transaction checks an existing key's version or modification revision, if it has one. */
const findVersionComparison = (write: Write): TxnRequest["compare"][number] | undefined =>
  write.kind === "txn"
    ? write.compare.find(({ target }) => (target.kind === "mod" || target.kind === "version") && target.number > 0)
    : undefined;
