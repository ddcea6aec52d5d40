export * from "./events.ts";
export * from "./fault.ts";
export * from "./kinds.ts";
export * from "./named.ts";
export * from "./verbs.ts";

// The public types reach this module, and must not reach the following.

/** @internal */
export * from "./instances.ts";
