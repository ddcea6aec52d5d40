import { type ActiveFault, digestValue, type Injector, OBJECTS_PER_EVENT_MAX } from "../../../faults/injector/index.ts";
import { type FaultKind, LEASES, type ObjectVersion, type RequestAttributes } from "../../../faults/table/index.ts";
import { encodeJson, internalError, type KubeObject, timeout, tooManyRequests } from "../../../kube/meta/index.ts";
import { omitUndefined, utf8 } from "../../../lib/base/index.ts";
import { type ApiResponse, requestWith } from "../chain/index.ts";
import { getStorageCodec, prefixOf } from "../registry/index.ts";
import type { StoredWrite } from "../storage/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { includesConcurrentWrite, injectConcurrentWrite, touchObject, touchOwner } from "./concurrent-write.ts";
import { isTransientError } from "./errors.ts";
import { findOverwrittenVersion } from "./overwritten-version.ts";
import { objectNameFromKey, resourceTypeOf, type Serve } from "./subjects.ts";

// Serves a write request of a client under test, and injects faults into it. The `Injector` holds the faults that the test has set, and
// a journal of the client's requests. An `Exchange` is the request with its context. The steps are:
// 1. Inject a fault before the write. `injector.take` returns a fault that matches the request, and counts one use of that fault.
// 2. Run the normal handler (`serve`), and observe what it stores.
// 3. Record the result in the journal.
// 4. If something was stored, inject a fault into the response.
//
// Three faults simulate a concurrent write by a rival client. To "touch" an object is to change only its resourceVersion.
// - "write-conflict" touches the object first, so that the client's update fails with a conflict.
// - "write-rival" annotates the object first, to reveal a client that overwrites the changes of others.
// - "echo-late" makes a controller reconcile while its cache lacks its own write. It delays the watch event for that write (the echo),
//   and triggers a reconcile in two ways: by touching the object before the write, and by touching the object's owner afterwards.

const RETRY_AFTER_SECONDS = 1;

/** The facts about a write that only become known while its handler runs. */
interface Observations {
  readonly storedWrites: StoredWrite[];
  /** True for a deletion, or an update without a resourceVersion. Those can overwrite a version that the client has never seen. */
  isUnconditional: boolean;
  isDryRun: boolean;
  /** A hash of the object in the request. */
  digest?: number;
  /** Whether the client's update is based on a version that includes the concurrent write of "write-rival". Undefined if unknown. */
  knowsRival?: boolean | undefined;
}

export async function serveWrite(
  injector: Injector,
  exchange: Exchange,
  attributes: RequestAttributes,
  serve: Serve,
): Promise<ApiResponse> {
  const observed: Observations = {
    storedWrites: [],
    isUnconditional: attributes.verb === "delete",
    isDryRun: exchange.info.query.has("dryRun"),
  };
  const startMs = exchange.api.clock.monotonicMs();
  const describeAttempt = () => ({
    tookMs: exchange.api.clock.monotonicMs() - startMs,
    ...(observed.isDryRun && { isDryRun: true as const }),
  });

  let faultBeforeWrite: ActiveFault | undefined;
  let response: ApiResponse;
  try {
    faultBeforeWrite = await injectBeforeWrite(injector, exchange, attributes);
    response = await serve(withObservingHooks(injector, exchange, attributes, observed));
  } catch (error) {
    // The journal distinguishes a failure of the server (429 or 5xx) from its refusal of the request itself.
    const outcome = isTransientError(error) ? "failed" : "refused";
    injector.record(attributes, { kind: "write", outcome, changed: [], ...describeAttempt() });
    throw error;
  }

  const { storedWrites, isUnconditional, knowsRival } = observed;
  const [firstWrite] = storedWrites;
  if (firstWrite === undefined) {
    injector.record(attributes, {
      kind: "write",
      outcome: "unchanged",
      ...describeAttempt(),
      changed: [],
      ...omitUndefined({ knowsRival }),
    });
    return response;
  }

  const changed = storedWrites.slice(-OBJECTS_PER_EVENT_MAX).map((write) => toObjectVersion(exchange, write));
  const lastValue = storedWrites.at(-1)?.value;
  const lease = attributes.resource === LEASES && lastValue !== undefined ? readLease(exchange, lastValue) : undefined;
  const { holder, leaseSeconds } = lease ?? {};
  const replaced = isUnconditional ? await findOverwrittenVersion(exchange, firstWrite) : undefined;
  injector.record(attributes, { kind: "write", outcome: "stored", changed, ...omitUndefined({ holder, knowsRival, replaced }) });
  injector.onNote?.(
    { ...attributes, name: objectNameFromKey(exchange, firstWrite.key) },
    { kind: "stored", revision: firstWrite.revision, ...omitUndefined({ digest: observed.digest, leaseSeconds }) },
  );

  // Trigger a reconcile of the owner while the watch event for this write is still delayed.
  if (faultBeforeWrite?.fault.kind === "echo-late" && lastValue !== undefined) await touchOwner(exchange, lastValue);
  await injectAfterWrite(injector, exchange, attributes);
  return response;
}

/** Returns a copy of the exchange whose hooks fill in `observed`. */
function withObservingHooks(
  injector: Injector,
  exchange: Exchange,
  { verb, subresource, isOwn }: RequestAttributes,
  observed: Observations,
): Exchange {
  const resourceKeyPrefix = prefixOf({ row: resourceTypeOf(exchange), namespace: "" });
  // The handler calls this hook when it has decoded the request body.
  const noteObject = (requestBody: KubeObject): void => {
    if (injector.onNote !== undefined && !isOwn) observed.digest = digestValue(utf8(encodeJson(requestBody)));
    if (verb === "update") observed.knowsRival = includesConcurrentWrite(requestBody);
    observed.isUnconditional = verb === "update" && subresource === "" && !requestBody.metadata?.resourceVersion;
    exchange.request.noteObject?.(requestBody);
  };
  return {
    ...exchange,
    request: requestWith(exchange.request, { noteObject }),
    onStoredWrite: (write) => {
      if (write.key.startsWith(resourceKeyPrefix)) observed.storedWrites.push(write);
    },
    // A deletion can request a dry run in its body.
    onDeleteOptions: (options) => {
      observed.isDryRun = options.isDryRun;
    },
  };
}

/** Throws if a fault rejects the write. The message names the fault, so that it is not mistaken for a real error. */
async function injectBeforeWrite(injector: Injector, exchange: Exchange, attributes: RequestAttributes): Promise<ActiveFault | undefined> {
  const { verb, resource, name } = attributes;
  const isLeaseRenewal = resource === LEASES && (verb === "update" || verb === "patch");
  const renewalFault = isLeaseRenewal ? injector.take("renewal", attributes) : undefined;
  if (renewalFault !== undefined) {
    // Block the Lease renewal until the fault ends or the client cancels the request.
    await renewalFault.ended(exchange.request.signal);
    throw timeout("injected by the fault renewals-withheld");
  }

  const targetsExistingObject = name !== "" && verb !== "create";
  const needsExistingObject = (kind: FaultKind): boolean => kind === "write-conflict" || kind === "write-rival";
  const isApplicable = (kind: FaultKind): boolean => targetsExistingObject || !needsExistingObject(kind);
  const activeFault = injector.take("write", attributes, isApplicable);
  switch (activeFault?.fault.kind) {
    case "kill-before":
      // Hold the request until the test has killed the client.
      await activeFault.ended(exchange.request.signal);
      throw internalError("injected by the fault kill-before");
    case "write-error":
      throw internalError("injected by the fault write-error");
    case "write-throttle":
      throw tooManyRequests("Too many requests, injected by the fault write-throttle", RETRY_AFTER_SECONDS);
    case "write-rival":
      await injectConcurrentWrite(exchange);
      return activeFault;
    case "write-conflict":
      await touchObject(exchange);
      return activeFault;
    case "echo-late":
      // Touch the object before the delay begins, so that this event still arrives promptly. Only a patch allows that: an update would
      // fail with a conflict.
      if (verb === "patch") await touchObject(exchange);
      delayWatchEvents(injector, activeFault, attributes);
      return activeFault;
    default:
      return activeFault;
  }
}

/** Delays the client's watches of the written resource, by temporarily setting the fault "watch-late". */
function delayWatchEvents(injector: Injector, cause: ActiveFault, { user, resource }: RequestAttributes): void {
  const { delayMs } = cause.fault;
  if (delayMs === undefined) return;
  // A fault replaces any fault with the same ID, so repeated writes to one resource do not accumulate faults.
  const id = `${cause.id} ${resource}`;
  injector.set({ kind: "watch-late", side: "api", user, target: resource, delayMs, forMs: delayMs }, id);
}

/**
 * Injects a fault that applies to stored writes:
 * - "write-timeout" responds with a timeout.
 * - "write-cut" resets the request's stream.
 * - "kill" and "kill-leader" hold the response until the test has killed the client or the Raft leader, and has ended the fault.
 */
async function injectAfterWrite(injector: Injector, { request }: Exchange, attributes: RequestAttributes): Promise<void> {
  const activeFault = injector.takeStored(attributes);
  if (activeFault?.fault.kind === "write-timeout") throw timeout("injected by the fault write-timeout");
  if (activeFault?.fault.kind === "write-cut") request.reset?.();
  else await activeFault?.ended(request.signal);
}

const toObjectVersion = (exchange: Exchange, { key, revision, value }: StoredWrite): ObjectVersion => ({
  name: objectNameFromKey(exchange, key),
  revision,
  ...(value === undefined && { isGone: true }),
});

function readLease(exchange: Exchange, value: Uint8Array): { readonly holder: string; readonly leaseSeconds: number } {
  const { spec } = getStorageCodec(resourceTypeOf(exchange)).decode(value) as {
    readonly spec?: { readonly holderIdentity?: string; readonly leaseDurationSeconds?: number };
  };
  const { holderIdentity: holder = "", leaseDurationSeconds = 0 } = spec ?? {};
  return { holder, leaseSeconds: holder === "" ? 0 : leaseDurationSeconds };
}
