export { FlagError } from "./error.js";
export { SECURITY_GATES, type ToggleResult } from "./gates.js";
export { helpText } from "./help.js";
export { type FlagName, type Flags, findUnsupported, findUnsupportedGates, parseFlags, readBoolean, splitCsv } from "./parse.js";
export { FLAGS, type FlagDefinition } from "./table.js";
