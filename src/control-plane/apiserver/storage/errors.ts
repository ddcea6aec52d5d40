import { EtcdError, GRPC, RemoteError } from "../../../store/etcd/api/index.ts";

/** History at that revision is gone. */
export class RevisionCompacted extends Error {
  override readonly name = "RevisionCompacted";
}
/** The revision does not exist yet. */
export class RevisionInFuture extends Error {
  override readonly name = "RevisionInFuture";
}
/** Returns whether the store did not respond before the call's deadline. */
export const isDeadlineExceeded = (error: unknown): error is Error =>
  (error instanceof RemoteError && error.code === GRPC.deadlineExceeded) ||
  (error instanceof EtcdError && error.grpc === GRPC.deadlineExceeded);
