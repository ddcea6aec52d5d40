export * from "./events.js";
export * from "./fault.js";
export * from "./kinds.js";
export * from "./named.js";
export * from "./verbs.js";

// The public types reach this module, and must not reach the following.

/** @internal */
export * from "./instances.js";
