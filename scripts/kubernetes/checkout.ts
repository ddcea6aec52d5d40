import { parseArgs } from "node:util";
import { readSource, requireParts } from "./source.ts";

const { values, positionals } = parseArgs({ allowPositionals: true, options: { check: { type: "boolean", default: false } } });

/** With `--check`, the command writes nothing, and fails if a file would change. */
export const isCheck = values.check;
export const checkout = requireParts(positionals[0], []);
export const source = readSource(checkout);
