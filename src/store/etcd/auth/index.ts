export { AuthState } from "./auth-state.ts";
export { KeySpans } from "./key-spans.ts";
export { type Access, deleteFault, type LeaseKeys, leaseFault, putFault, rangeFault, txnFault } from "./request-faults.ts";
export { indexOfToken, SimpleTokens, simpleToken } from "./simple-tokens.ts";
export { checkSizeLimits, grantedBytes } from "./sizes.ts";
export { AUTH_FROM, AUTH_KEY, AUTH_TO, type AuthMeta, decodeAuthMeta, encodeAuthMeta, type User } from "./tables.ts";
export { type AuthCommand, type AuthFault, type AuthSpace, type Identity, NOBODY, ROOT } from "./types.ts";
