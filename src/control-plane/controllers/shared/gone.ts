import { isConflict, isNotFound } from "../../../kube/client/index.ts";

/** For `catch`: what is gone needs no more work; every other failure stays one. */
export function ignoreNotFoundError(error: unknown): undefined {
  if (isNotFound(error)) return undefined;
  throw error;
}
/** The same for an object that may have been written or replaced since the cache saw it: that change is reconciled by itself. */
export function ignoreNotFoundOrConflict(error: unknown): undefined {
  return isConflict(error) ? undefined : ignoreNotFoundError(error);
}
