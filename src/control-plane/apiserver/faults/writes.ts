import { type ActiveFault, type Injector, OBJECTS_PER_EVENT_MAX } from "../../../faults/injector/index.js";
import { type FaultKind, LEASES, type ObjectVersion, type RequestAttributes } from "../../../faults/table/index.js";
import { internalError, type KubeObject, timeout, tooManyRequests } from "../../../kube/meta/index.js";
import { omitUndefined } from "../../../lib/base/index.js";
import { type ApiResponse, requestWith } from "../chain/index.js";
import { getStorageCodec, prefixOf } from "../registry/index.js";
import type { StoredWrite } from "../storage/index.js";
import type { Exchange } from "../verbs/index.js";
import { includesConcurrentWrite, injectConcurrentWrite, touchObject, touchOwner } from "./concurrent-write.js";
import { isTransientError } from "./errors.js";
import { findOverwrittenVersion } from "./overwritten-version.js";
import { objectNameFromKey, resourceTypeOf, type Serve } from "./subjects.js";

// Serves a write of a client under test: injects the faults that precede the write, runs the normal handler, records the result in the
// injector's journal, and injects the faults that follow the write. An `Exchange` is the request with its context.
//
// `injector.take(point, attributes)` returns a fault that is set for that point in the handling of this request, and counts one use of it.
// To "touch" an object is to give it a new resourceVersion, which causes a watch event.

const RETRY_AFTER_SECONDS = 1;

/** The facts about a write that only become known while its handler runs. */
interface Observations {
  readonly storedWrites: StoredWrite[];
  /** A deletion, or an update without a resourceVersion, can overwrite a version that the client has never seen. */
  isUnconditional: boolean;
  isDryRun: boolean;
  /**
   * The fault "write-rival" changes an object as a competing client would. This is true if the client's update includes that change,
   * and undefined if that is unknown.
   */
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
    response = await serve(withObservingHooks(exchange, attributes, observed));
  } catch (error) {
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
  const holder = attributes.resource === LEASES && lastValue !== undefined ? readLeaseHolder(exchange, lastValue) : undefined;
  const replaced = isUnconditional ? await findOverwrittenVersion(exchange, firstWrite) : undefined;
  injector.record(attributes, { kind: "write", outcome: "stored", changed, ...omitUndefined({ holder, knowsRival, replaced }) });

  // The fault "echo-late" tests a controller whose cache lacks its own write, by delaying the watch event for that write. Touching the
  // written object's owner makes the controller reconcile during the delay.
  if (faultBeforeWrite?.fault.kind === "echo-late" && lastValue !== undefined) await touchOwner(exchange, lastValue);
  await injectAfterWrite(injector, exchange, attributes);
  return response;
}

/** Returns a copy of the exchange whose hooks fill in `observed`. */
function withObservingHooks(exchange: Exchange, { verb, subresource }: RequestAttributes, observed: Observations): Exchange {
  const resourcePrefix = prefixOf({ row: resourceTypeOf(exchange), namespace: "" });
  const noteObject = (requestBody: KubeObject): void => {
    if (verb === "update") observed.knowsRival = includesConcurrentWrite(requestBody);
    observed.isUnconditional = verb === "update" && subresource === "" && !requestBody.metadata?.resourceVersion;
    exchange.request.noteObject?.(requestBody);
  };
  return {
    ...exchange,
    request: requestWith(exchange.request, { noteObject }),
    onStoredWrite: (write) => {
      if (write.key.startsWith(resourcePrefix)) observed.storedWrites.push(write);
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
  const isApplicable = (kind: FaultKind): boolean => targetsExistingObject || (kind !== "write-conflict" && kind !== "write-rival");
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
      // The object gets a new resourceVersion, so that an update fails with a conflict.
      await touchObject(exchange);
      return activeFault;
    case "echo-late":
      // Touch the object before the delay begins, so that the client gets an event and reconciles without having seen its own write.
      // This is done only for a patch, because the new resourceVersion would make an update fail with a conflict.
      if (verb === "patch") await touchObject(exchange);
      delayWatchEvents(injector, activeFault, attributes);
      return activeFault;
    default:
      return activeFault;
  }
}

/** Adds a temporary fault that delays the client's watches of the written resource. */
function delayWatchEvents(injector: Injector, cause: ActiveFault, { user, resource }: RequestAttributes): void {
  const { delayMs } = cause.fault;
  if (delayMs === undefined) return;
  // A fault replaces any fault with the same ID, so repeated writes to one resource do not accumulate faults.
  const id = `${cause.id} ${resource}`;
  injector.set({ kind: "watch-late", side: "api", user, target: resource, delayMs, forMs: delayMs }, id);
}

/** Although the write is stored, the client gets a timeout, a stream reset, or no response until the fault ends. */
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

function readLeaseHolder(exchange: Exchange, value: Uint8Array): string {
  const { spec } = getStorageCodec(resourceTypeOf(exchange)).decode(value) as { readonly spec?: { readonly holderIdentity?: string } };
  return spec?.holderIdentity ?? "";
}
