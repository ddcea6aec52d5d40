import { hexId } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { ROTATION_LIMITS as LIMITS, type RotationState, type RotationStore } from "../../master/rotation/index.ts";
import type { CallContext, Member } from "../../store/etcd/api/index.ts";
import { OperationError } from "../base/index.ts";

/** A connection to the store for one step of `trimast rotate`, with the rotation's state and the member list at the start of that step. */
export interface StoreSession {
  readonly rotationStore: RotationStore;
  readonly state: RotationState;
  readonly members: readonly Member[];
}

/** A permanent failure of `trimast rotate`. All other errors in its polling loop are retried. */
export class RotationRejectedError extends OperationError {
  constructor(message: string, fix: string) {
    super("rotationRefused", message, { fix });
  }
}

export const memberLabel = ({ name, id }: Member): string => name || hexId(id);

export const requestContext = (clock: Clock): CallContext => ({
  deadlineMonotonicMs: clock.monotonicMs() + LIMITS.STORE_REQUEST_TIMEOUT_MS,
});
