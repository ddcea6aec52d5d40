export * from "./auth.ts";
export * from "./hot.ts";
export * from "./large.ts";
export * from "./requests.ts";
export * from "./responses.ts";
export * from "./txn-depth.ts";
