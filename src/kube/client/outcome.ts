import type { ApiObject } from "../api/index.ts";
import { StatusError } from "../meta/index.ts";
import { isAlreadyExists, isConflict, isNotFound, reasonOf } from "./errors.ts";
import { CHANGE_CONFLICTS_MAX, UNKNOWN_OUTCOME_RETRIES_MAX } from "./limits.ts";
import type { ResourceClient } from "./resource-client.ts";
import { NotSentError, TransportError } from "./transport.ts";

// Helpers for API writes whose outcome is unknown: after a timeout or a lost connection, the write may or may not have
// been stored.

/** The outcome of a write that returned an error. */
export type FailedOutcome = "notStored" | "unknown";

const SERVER_ERROR = 500;
const UNAVAILABLE = 503;

export const wasNeverSent = (error: TransportError): boolean => error instanceof NotSentError || error.code === "ECONNREFUSED";

/** Classifies the error of one request. It returns "notStored" only if the request was never sent or was refused. */
export function outcomeOf(error: unknown): FailedOutcome {
  if (error instanceof TransportError) return wasNeverSent(error) ? "notStored" : "unknown";
  if (!(error instanceof StatusError)) return "unknown";
  const { code = SERVER_ERROR, details } = error.status;
  // A 503 with Retry-After asks the client to send the request again, so it is treated as a rejection.
  const asksForRetry = code === UNAVAILABLE && details?.retryAfterSeconds !== undefined;
  return code < SERVER_ERROR || asksForRetry ? "notStored" : "unknown";
}

const isRequestError = (error: unknown): boolean => error instanceof StatusError || error instanceof TransportError;

/**
 * Retries `write` while its outcome is unknown, so it must be idempotent. `mayBeStored` is true on retries, when a
 * Conflict, AlreadyExists or NotFound may be caused by an earlier attempt.
 *
 * No backoff is needed: a store without a quorum takes seconds to respond, and an unhealthy API server sends Retry-After.
 */
export async function retryOnUnknownOutcome<T>(write: (mayBeStored: boolean) => Promise<T>): Promise<T> {
  let unknownOutcomeError: unknown;
  for (let retries = 0; ; retries++) {
    try {
      return await write(retries > 0);
    } catch (error) {
      if (!isRequestError(error)) throw error;
      // A rejected retry does not reveal whether the earlier attempt was stored, so the caller gets that attempt's error.
      if (outcomeOf(error) === "notStored") throw unknownOutcomeError ?? error;
      // An internal error, such as a failing webhook or a full store, would recur on the next attempt.
      if (reasonOf(error) === "InternalError" || retries >= UNKNOWN_OUTCOME_RETRIES_MAX) throw error;
      unknownOutcomeError = error;
    }
  }
}

export interface ConditionalChange<T> {
  read(): Promise<T>;
  isDone(current: T): boolean;
  /** This write must fail unless the object is still `current`, so it must carry the resourceVersion or be a create. */
  write(current: T): Promise<unknown>;
}

/**
 * Reads an object and changes it at most once. Resolves with false if there was nothing to change. A failed write is handled as follows:
 * - After an ordinary conflict, the function starts over with a new read.
 * - After an unknown outcome, it repeats the same conditional write. If that retry conflicts, it checks whether the object has the
 *   change. If so, the call succeeds. If not, the caller gets the error of the attempt whose outcome is unknown.
 *
 * Starting over would be wrong in the second case. Suppose that a write cordons a node, its response is lost, and another client uncordons
 * the node. Starting over would cordon the node a second time.
 */
export async function changeOnce<T>({ read, isDone, write }: ConditionalChange<T>): Promise<boolean> {
  const isOutdated = (error: unknown): boolean => isConflict(error) || isAlreadyExists(error);
  for (let conflicts = 0; ; conflicts++) {
    const current = await read();
    if (isDone(current)) return false;
    const attemptWrite = (mayBeStored: boolean): Promise<unknown> =>
      write(current).catch(async (error: unknown) => {
        const wasStoredEarlier = mayBeStored && isOutdated(error) && isDone(await read());
        if (!wasStoredEarlier) throw error;
      });
    try {
      await retryOnUnknownOutcome(attemptWrite);
      return true;
    } catch (error) {
      if (!isOutdated(error) || conflicts >= CHANGE_CONFLICTS_MAX) throw error;
    }
  }
}

/**
 * Creates an object under a name that no other caller can have generated. If an earlier attempt has stored it,
 * `getExisting` supplies the result.
 */
export function createOnce<T>(create: () => Promise<T>, getExisting: () => T | Promise<T>): Promise<T> {
  return retryOnUnknownOutcome((mayBeStored) =>
    create().catch((error: unknown) => (mayBeStored && isAlreadyExists(error) ? getExisting() : Promise.reject(error))),
  );
}

/** Deletes the object that has this name now, and never a later one with the same name. Resolves with false if there is none. */
export async function deleteByName(objects: Pick<ResourceClient<ApiObject>, "get" | "delete">, name: string): Promise<boolean> {
  const ignoreIfAlreadyDeleted = (error: unknown): undefined => {
    // A Conflict means that the UID precondition failed: the object was deleted, and a new one has its name.
    if (!isNotFound(error) && !isConflict(error)) throw error;
  };
  const existing = await objects.get(name).catch(ignoreIfAlreadyDeleted);
  if (existing === undefined) return false;
  await retryOnUnknownOutcome(() => objects.delete(name, { preconditions: { uid: existing.metadata.uid } }).catch(ignoreIfAlreadyDeleted));
  return true;
}
