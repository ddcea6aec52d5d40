export { FlagError } from "./error.ts";
export { SECURITY_GATES, type ToggleResult } from "./gates.ts";
export { helpText } from "./help.ts";
export { type FlagName, type Flags, findUnsupported, findUnsupportedGates, parseFlags, readBoolean, splitCsv } from "./parse.ts";
export { FLAGS, type FlagDefinition } from "./table.ts";
