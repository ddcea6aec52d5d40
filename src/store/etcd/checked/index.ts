export { checkedApi } from "./checked-api.ts";
export { Lifetime } from "./lifetime.ts";
export type * from "./types.ts";
export * as readers from "./validators.ts";
