export type * from "./auth-api.ts";
export type { EtcdCode, GrpcCode } from "./errors.ts";
export { ETCD_ERRORS, EtcdError, etcdCodeOf, GRPC, isUnavailable, RemoteError } from "./errors.ts";
export type { EtcdApi } from "./etcd-api.ts";
export { changed, Later, type Listener } from "./later.ts";
export { TXN_DEPTH_MAX } from "./limits.ts";
export { asUnsent, type FailedOutcome, hasEnded, outcomeOf } from "./outcome.ts";
export { prefixEnd, putRequest, rangeRequest } from "./requests.ts";
export type * from "./types.ts";

// The public types reach this module, and must not reach the following.

/** @internal */
export { UnproposedTimeout } from "./outcome.ts";
