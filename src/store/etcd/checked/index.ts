export { checkedApi } from "./checked-api.js";
export { Lifetime } from "./lifetime.js";
export type * from "./types.js";
export * as readers from "./validators.js";
