export * from "./events.js";
export * from "./fault.js";
export * from "./kinds.js";

// The public types reach this module, and must not reach the following.

/** @internal */
export * from "./instances.js";
/** @internal */
export * from "./named.js";
/** @internal */
export * from "./verbs.js";
