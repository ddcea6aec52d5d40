export { IdentityLease } from "./keeper.ts";
export { type ApiServerIdentity, isExpired, leaseNameOf } from "./lease.ts";
