import { EtcdError, GRPC, RemoteError } from "../../../store/etcd/api/index.js";

/** History at that revision is gone. */
export class RevisionCompacted extends Error {
  override readonly name = "RevisionCompacted";
}
/** The revision does not exist yet. */
export class RevisionInFuture extends Error {
  override readonly name = "RevisionInFuture";
}
/** The store's answer did not arrive within the call's time. */
export const isDeadline = (error: unknown): error is Error =>
  (error instanceof RemoteError && error.code === GRPC.deadlineExceeded) ||
  (error instanceof EtcdError && error.grpc === GRPC.deadlineExceeded);
