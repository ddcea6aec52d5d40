export { FlagError } from "./error.js";
export { RESTRICTING_GATES, type Switch } from "./gates.js";
export { helpText } from "./help.js";
export { type FlagName, type Flags, missingGates, missingOf, parseFlags, readBoolean, splitCsv } from "./parse.js";
export { FLAGS, type FlagRow } from "./table.js";
