import { hexId, type LeaseId, NO_BYTES } from "../../lib/base/index.js";
import type { Clock } from "../../lib/host/index.js";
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
  type Soon,
  type TxnRequest,
  type WithHeader,
} from "../../store/etcd/api/index.js";
import { type ActiveFault, type Injector, OBJECTS_PER_EVENT_MAX } from "../injector/index.js";
import { ANONYMOUS_USER, type FaultKind, type RequestAttributes } from "../table/index.js";
import {
  describeCoverage,
  describeStoreCall,
  findFirstWrittenRange,
  formatRange,
  listChanges,
  listReadRanges,
  toObjectVersion,
} from "./subjects.js";
import type { ExpiredTokens } from "./tokens.js";

// Injects faults into the store's unary etcd calls, and records these calls in the injector's request log.
// `injector.take(point, call)` returns the fault that applies to a call at that point, if any, and counts it as used. A
// call's `subject` is its user, verb and keys, by which faults are matched.

export interface StoreFaultDependencies {
  readonly api: EtcdApi;
  readonly injector: Injector;
  readonly clock: Clock;
  /** The member's authentication, which resolves tokens to users. `on` says whether it is enabled. */
  readonly gate: { readonly on: boolean; identify(context: CallContext): Soon<{ readonly user: string } | undefined> };
  /** The user of calls without credentials. It defaults to system:anonymous. */
  readonly portUser?: string;
}

/** Returns the user of a call's token or certificate, or "" if that cannot be determined yet. The call itself then waits, or is rejected. */
export function identifyUser({ gate, portUser = ANONYMOUS_USER }: StoreFaultDependencies, context: CallContext): string {
  if (!gate.on) return context.commonName || portUser;
  try {
    const identity = gate.identify(context);
    if (!(identity instanceof Promise)) return identity?.user ?? portUser;
    identity.catch(() => undefined);
    return "";
  } catch {
    return "";
  }
}

/** How long etcd lets a request wait for a leader, with its default election timeout. */
const LEADER_WAIT_MS = 7_000;
const ERROR_CODES: Partial<Record<FaultKind, EtcdCode>> = {
  "kill-before": "timeout",
  "write-error": "timeoutLeaderFail",
  "write-throttle": "tooManyRequests",
};

export const isServerError = (error: unknown): boolean =>
  isUnavailable(error) || (error instanceof EtcdError && error.code === "tooManyRequests");

type Write = PutRequest | DeleteRangeRequest | TxnRequest;

/** Handles the calls of a user that is observed, or targeted by a fault. */
export class FaultInjectingCalls {
  readonly #deps: StoreFaultDependencies;
  readonly #tokens: ExpiredTokens;
  constructor(deps: StoreFaultDependencies, tokens: ExpiredTokens) {
    this.#tokens = tokens;
    this.#deps = deps;
  }

  async range(user: string, context: CallContext, request: RangeRequest): ReturnType<EtcdApi["range"]> {
    const subject = describeStoreCall(user, "range", formatRange(request));
    const { injector } = this.#deps;
    this.#checkToken(subject, context);
    if (!request.serializable) await this.#injectNoLeader(subject, context);
    // Clients request the later pages of a list with a limit and the first page's revision.
    const isPaged = request.limit > 0 && request.revision > 0;
    const activeFault = injector.take("read", subject) ?? (isPaged ? injector.take("page", subject) : undefined);
    if (activeFault !== undefined) throw new EtcdError(activeFault.fault.kind === "page-expire" ? "compacted" : "timeout");
    const result = await this.#deps.api.range(context, request);
    const returnedVersions = result.kvs.slice(0, OBJECTS_PER_EVENT_MAX).map(toObjectVersion);
    const { revision } = result.header;
    injector.record(subject, {
      kind: "read",
      shown: returnedVersions,
      revision,
      ...(isPaged && { isPaged }),
      ...describeCoverage(request, result, revision),
    });
    return result;
  }

  async write<T extends OpResult>(
    user: string,
    context: CallContext,
    request: Write,
    execute: () => Promise<WithHeader<T>>,
  ): Promise<WithHeader<T>> {
    const { injector, clock } = this.#deps;
    const startMs = clock.monotonicMs();
    const elapsed = () => ({ tookMs: clock.monotonicMs() - startMs });
    const writtenRange = findFirstWrittenRange(request);
    const subject = describeStoreCall(
      user,
      request.kind === "deleteRange" ? "delete" : request.kind,
      writtenRange && formatRange(writtenRange),
    );
    const result = await this.#injectBeforeWrite(subject, context, writtenRange && request)
      .then(execute)
      .catch((error: unknown) => {
        injector.record(subject, { kind: "write", outcome: isServerError(error) ? "failed" : "refused", changed: [], ...elapsed() });
        throw error;
      });
    const { revision } = result.header;
    for (const [range, read] of listReadRanges(request, result)) {
      const coverage = read && describeCoverage(range, read, revision);
      injector.record(describeStoreCall(user, "txn", formatRange(range)), { kind: "read", shown: [], revision, ...coverage });
    }
    if (writtenRange === undefined) return result;
    const changed = listChanges(request, result, revision);
    injector.record(subject, {
      kind: "write",
      outcome: changed.length > 0 ? "stored" : "unchanged",
      changed,
      ...(changed.length === 0 && elapsed()),
      ...(findVersionComparison(request) && { comparesVersion: true }),
    });
    const activeFault = changed.length > 0 ? injector.takeStored(subject) : undefined;
    if (activeFault?.fault.kind === "write-timeout") throw new EtcdError("timeout");
    // The other faults at this point kill the client or the leader, so the response is withheld until the fault ends.
    if (activeFault !== undefined) await this.#waitForFaultEnd(activeFault, context);
    return result;
  }

  async grant(user: string, context: CallContext, request: Parameters<EtcdApi["leaseGrant"]>[1]): ReturnType<EtcdApi["leaseGrant"]> {
    const subject = describeStoreCall(user, "grant");
    await this.admit(subject, context);
    const result = await this.#deps.api.leaseGrant(context, request);
    this.#deps.injector.record(subject, { kind: "lease granted", lease: hexId(result.id), ttlSeconds: result.ttl });
    return result;
  }

  async renew(user: string, context: CallContext, id: LeaseId): ReturnType<EtcdApi["leaseKeepAlive"]> {
    const { api, injector } = this.#deps;
    const subject = describeStoreCall(user, "renew");
    injector.record(subject, { kind: "lease renewal", lease: hexId(id) });
    await this.#injectNoLeader(subject, context);
    const activeFault = injector.take("renewal", subject);
    // Ignore errors: the renewal itself reports a lease that is already gone or belongs to another user.
    if (activeFault?.fault.kind === "lease-end") await api.leaseRevoke(context, id).catch(() => undefined);
    else if (activeFault !== undefined) await activeFault.ended(context.signal);
    return api.leaseKeepAlive(context, id);
  }

  /** Applies the faults that precede any call: an expired token and a missing leader. */
  async admit(subject: RequestAttributes, context: CallContext): Promise<void> {
    this.#checkToken(subject, context);
    await this.#injectNoLeader(subject, context);
  }
  #checkToken({ user }: RequestAttributes, context: CallContext): void {
    if (this.#tokens.shouldReject(user, context)) throw new EtcdError("invalidAuthToken");
  }
  /** Acts like a member without a leader: rejects a call that requires a leader, and makes any other call wait. */
  async #injectNoLeader(subject: RequestAttributes, context: CallContext): Promise<void> {
    const activeFault = this.#deps.injector.take("call", subject);
    if (activeFault === undefined) return;
    if (context.requireLeader) throw new EtcdError("noLeader");
    await this.#waitForFaultEnd(activeFault, context, LEADER_WAIT_MS);
  }

  /** `write` is undefined for a read-only transaction. */
  async #injectBeforeWrite(subject: RequestAttributes, context: CallContext, write: Write | undefined): Promise<void> {
    await this.admit(subject, context);
    if (write === undefined) return;
    const comparison = findVersionComparison(write);
    const activeFault = this.#deps.injector.take("write", subject, (kind) => kind !== "write-conflict" || comparison !== undefined);
    // `kill-before` holds the write back while the client is being killed, and then rejects it.
    if (activeFault?.fault.kind === "kill-before") await this.#waitForFaultEnd(activeFault, context);
    const errorCode = activeFault && ERROR_CODES[activeFault.fault.kind];
    if (errorCode !== undefined) throw new EtcdError(errorCode);
    if (activeFault === undefined || comparison === undefined) return;
    // Cause a conflict by rewriting the compared key with its current value and lease, using the client's own
    // permissions. Ignore errors: if the key is gone, the comparison fails anyway.
    // `encoded` holds the bytes of the client's request, and must not be reused for this one.
    const { encoded: _, ...credentials } = context;
    const conflictingPut = putRequest({ key: comparison.key, value: NO_BYTES, ignoreValue: true, ignoreLease: true });
    await this.#deps.api.put(credentials, conflictingPut).catch(() => undefined);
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

const findVersionComparison = (write: Write): TxnRequest["compare"][number] | undefined =>
  write.kind === "txn"
    ? write.compare.find(({ target }) => (target.kind === "mod" || target.kind === "version") && target.number > 0)
    : undefined;
