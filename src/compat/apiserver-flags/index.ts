export { readEmulatedVersion } from "./emulated-version.ts";
export { FlagError } from "./error.ts";
export type { ToggleResult } from "./gates.ts";
export { helpText } from "./help.ts";
export { type FlagName, type Flags, findUnsupported, findUnsupportedGates, parseFlags, readBoolean, splitCsv } from "./parse.ts";
export { FLAGS, type FlagDefinition } from "./table.ts";
