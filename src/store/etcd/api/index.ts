export type * from "./auth-api.js";
export type { EtcdCode, GrpcCode } from "./errors.js";
export { ETCD_ERRORS, EtcdError, etcdCodeOf, GRPC, isUnavailable, RemoteError } from "./errors.js";
export type { EtcdApi } from "./etcd-api.js";
export { changed, Later, type Listener } from "./later.js";
export { TXN_DEPTH_MAX } from "./limits.js";
export { asUnsent, type FailedOutcome, hasEnded, outcomeOf } from "./outcome.js";
export { prefixEnd, putRequest, rangeRequest } from "./requests.js";
export type * from "./types.js";

// The public types reach this module, and must not reach the following.

/** @internal */
export { UnproposedTimeout } from "./outcome.js";
