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
import { type Armed, type Injector, OBJECTS_PER_EVENT_MAX } from "../injector/index.js";
import { ANONYMOUS_USER, type FaultKind, type Subject } from "../table/index.js";
import {
  describeCoverage,
  findFirstWrittenRange,
  formatRange,
  listChanges,
  listReadRanges,
  storeSubject,
  toShownVersion,
} from "./subjects.js";
import type { ExpiredTokens } from "./tokens.js";

// Injects faults into the store's unary etcd calls, and records these calls in the injector's request log.
// `injector.take(point, call)` returns the fault that applies to a call at that point, if any, and counts it as used.

export interface StoreParts {
  readonly api: EtcdApi;
  readonly injector: Injector;
  readonly clock: Clock;
  /** The member's authentication gate, which resolves tokens to users. */
  readonly gate: { readonly on: boolean; identify(context: CallContext): Soon<{ readonly user: string } | undefined> };
  /** The user of calls without credentials. It defaults to system:anonymous. */
  readonly portUser?: string;
}

/** Returns the user of a call's token or certificate, or "" if that cannot be determined yet. The call itself then waits, or is rejected. */
export function identifyUser({ gate, portUser = ANONYMOUS_USER }: StoreParts, context: CallContext): string {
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
export class FaultyCalls {
  readonly #parts: StoreParts;
  readonly #tokens: ExpiredTokens;
  constructor(parts: StoreParts, tokens: ExpiredTokens) {
    this.#tokens = tokens;
    this.#parts = parts;
  }

  async range(user: string, context: CallContext, request: RangeRequest): ReturnType<EtcdApi["range"]> {
    const subject = storeSubject(user, "range", formatRange(request));
    const { injector } = this.#parts;
    this.#checkToken(subject, context);
    if (!request.serializable) await this.#injectNoLeader(subject, context);
    const isPaged = request.limit > 0 && request.revision > 0;
    const armed = injector.take("read", subject) ?? (isPaged ? injector.take("page", subject) : undefined);
    if (armed !== undefined) throw new EtcdError(armed.fault.kind === "page-expire" ? "compacted" : "timeout");
    const result = await this.#parts.api.range(context, request);
    const shown = result.kvs.slice(0, OBJECTS_PER_EVENT_MAX).map(toShownVersion);
    const { revision } = result.header;
    injector.record(subject, {
      kind: "read",
      shown,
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
    const { injector, clock } = this.#parts;
    const startMs = clock.monotonicMs();
    const elapsed = () => ({ tookMs: clock.monotonicMs() - startMs });
    const writtenRange = findFirstWrittenRange(request);
    const subject = storeSubject(user, request.kind === "deleteRange" ? "delete" : request.kind, writtenRange && formatRange(writtenRange));
    const result = await this.#injectBeforeWrite(subject, context, writtenRange && request)
      .then(execute)
      .catch((error: unknown) => {
        injector.record(subject, { kind: "write", outcome: isServerError(error) ? "failed" : "refused", changed: [], ...elapsed() });
        throw error;
      });
    const { revision } = result.header;
    for (const [range, read] of listReadRanges(request, result)) {
      const coverage = read && describeCoverage(range, read, revision);
      injector.record(storeSubject(user, "txn", formatRange(range)), { kind: "read", shown: [], revision, ...coverage });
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
    const armed = changed.length > 0 ? injector.takeStored(subject) : undefined;
    if (armed?.fault.kind === "write-timeout") throw new EtcdError("timeout");
    if (armed !== undefined) await this.#waitForFaultEnd(armed, context);
    return result;
  }

  async grant(user: string, context: CallContext, request: Parameters<EtcdApi["leaseGrant"]>[1]): ReturnType<EtcdApi["leaseGrant"]> {
    const subject = storeSubject(user, "grant");
    await this.admit(subject, context);
    const result = await this.#parts.api.leaseGrant(context, request);
    this.#parts.injector.record(subject, { kind: "lease granted", lease: hexId(result.id), ttlSeconds: result.ttl });
    return result;
  }

  async renew(user: string, context: CallContext, id: LeaseId): ReturnType<EtcdApi["leaseKeepAlive"]> {
    const { api, injector } = this.#parts;
    const subject = storeSubject(user, "renew");
    injector.record(subject, { kind: "lease renewal", lease: hexId(id) });
    await this.#injectNoLeader(subject, context);
    const armed = injector.take("renewal", subject);
    // Ignore errors: the renewal itself reports a lease that is already gone or belongs to another user.
    if (armed?.fault.kind === "lease-end") await api.leaseRevoke(context, id).catch(() => undefined);
    else if (armed !== undefined) await armed.ended(context.signal);
    return api.leaseKeepAlive(context, id);
  }

  /** Applies the faults that precede any call: an expired token and a missing leader. */
  async admit(subject: Subject, context: CallContext): Promise<void> {
    this.#checkToken(subject, context);
    await this.#injectNoLeader(subject, context);
  }
  #checkToken({ user }: Subject, context: CallContext): void {
    if (this.#tokens.shouldReject(user, context)) throw new EtcdError("invalidAuthToken");
  }
  /** Acts like a member without a leader: rejects a call that requires a leader, and makes any other call wait. */
  async #injectNoLeader(subject: Subject, context: CallContext): Promise<void> {
    const armed = this.#parts.injector.take("call", subject);
    if (armed === undefined) return;
    if (context.requireLeader) throw new EtcdError("noLeader");
    await this.#waitForFaultEnd(armed, context, LEADER_WAIT_MS);
  }

  /** `write` is undefined for a read-only transaction. */
  async #injectBeforeWrite(subject: Subject, context: CallContext, write: Write | undefined): Promise<void> {
    await this.admit(subject, context);
    if (write === undefined) return;
    const comparison = findVersionComparison(write);
    const armed = this.#parts.injector.take("write", subject, (kind) => kind !== "write-conflict" || comparison !== undefined);
    if (armed?.fault.kind === "kill-before") await this.#waitForFaultEnd(armed, context);
    const errorCode = armed && ERROR_CODES[armed.fault.kind];
    if (errorCode !== undefined) throw new EtcdError(errorCode);
    if (armed === undefined || comparison === undefined) return;
    // Cause a conflict by rewriting the compared key with its current value and lease, using the client's own
    // permissions. Ignore errors: if the key is gone, the comparison fails anyway.
    const { encoded: _, ...credentials } = context;
    const conflictingPut = putRequest({ key: comparison.key, value: NO_BYTES, ignoreValue: true, ignoreLease: true });
    await this.#parts.api.put(credentials, conflictingPut).catch(() => undefined);
  }

  /** Waits until the fault ends. Rejects if the call times out first. */
  #waitForFaultEnd(armed: Armed, context: CallContext, waitMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { clock } = this.#parts;
    const leftMs = Math.min(waitMs, (context.deadlineMonotonicMs ?? Number.POSITIVE_INFINITY) - clock.monotonicMs());
    return new Promise((resolve, reject) => {
      const onTimeout = (): void => {
        unsubscribe();
        reject(new EtcdError("timeout"));
      };
      const timer = Number.isFinite(leftMs) ? clock.after(Math.max(0, leftMs), onTimeout) : undefined;
      const unsubscribe = armed.whenEnded(() => {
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
