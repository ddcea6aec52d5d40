// Builds the requests of get, put and del from their arguments, for commands and for the lines of transactions.
import { type Bytes, fromLatin1, NO_BYTES } from "../../../lib/base/index.ts";
import {
  type DeleteRangeRequest,
  type KeyRange,
  type PutRequest,
  prefixEnd,
  putRequest,
  type RangeRequest,
  rangeRequest,
} from "../../../store/etcd/api/index.ts";
import { badArgs, badFeature } from "../failure.ts";
import { type ByteString, displayText } from "./byte-string.ts";
import { type Flag, type FlagTable, type ParsedLine, toggle } from "./flags.ts";
import { parseLeaseId, toCounter } from "./numbers.ts";

/**
 * Both dialects give a line the same meaning if both accept it. `kv` adds short comparisons, and refuses what etcdctl would ignore, such
 * as a surplus argument. It also refuses an empty argument that would widen a deletion.
 */
export type Dialect = "etcdctl" | "kv";

const integer = (help: string): Flag => ({ type: "integer", help });
export const RANGE_FLAGS: FlagTable = {
  prefix: toggle("all keys with this prefix"),
  "from-key": toggle("all keys from this one on, in byte order"),
};
export const CONSISTENCY_FLAG: FlagTable = { consistency: { type: "string", default: "l", help: "l (linearizable) or s (serializable)" } };
export const GET_FLAGS: FlagTable = {
  ...RANGE_FLAGS,
  ...CONSISTENCY_FLAG,
  order: { type: "string", help: "ASCEND or DESCEND" },
  "sort-by": { type: "string", help: "CREATE, KEY, MODIFY, VALUE or VERSION" },
  limit: integer("maximum number of keys"),
  rev: integer("read the keys as they were at this revision"),
  "keys-only": toggle("read no values"),
  "count-only": toggle("read only the number of keys; needs -w fields"),
  "print-value-only": toggle("print no keys; needs -w simple"),
  "min-create-rev": integer("leave out keys that were created before this revision"),
  "max-create-rev": integer("leave out keys that were created after this revision"),
  "min-mod-rev": integer("leave out keys that were last modified before this revision"),
  "max-mod-rev": integer("leave out keys that were last modified after this revision"),
  stream: toggle("read with the RangeStream call"),
};
export const PUT_FLAGS: FlagTable = {
  lease: { type: "string", default: "0", help: "attach the key to this lease (hexadecimal)" },
  "prev-kv": toggle("print the previous key and value"),
  "ignore-value": toggle("keep the key's value"),
  "ignore-lease": toggle("keep the key's lease"),
};
export const DEL_FLAGS: FlagTable = {
  ...RANGE_FLAGS,
  "prev-kv": toggle("print the deleted keys and values"),
  range: toggle("delete from key to range_end without a delay"),
};

export interface RangeChoice {
  readonly prefix: boolean;
  readonly fromKey: boolean;
}
export const rangeChoiceOf = (line: ParsedLine): RangeChoice => ({ prefix: line.boolean("prefix"), fromKey: line.boolean("from-key") });

/** As a key, a zero byte is the lowest one. As the end of a range, it means that there is no end. */
const ZERO: Bytes = Uint8Array.of(0);

export function parseRange([key, end]: readonly ByteString[], { prefix, fromKey }: RangeChoice): KeyRange {
  if (key === undefined) throw badArgs("the command needs one argument as key and an optional argument as range_end");
  if (prefix && fromKey) throw badArgs("`--prefix` and `--from-key` cannot be set at the same time, choose one");
  if (!prefix && !fromKey) return { key: fromLatin1(key), rangeEnd: fromLatin1(end ?? "") };
  if (end !== undefined) throw badArgs("too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
  if (key === "") return { key: ZERO, rangeEnd: ZERO };
  return { key: fromLatin1(key), rangeEnd: prefix ? prefixEnd(fromLatin1(key)) : ZERO };
}

export function isSerializable(line: ParsedLine): boolean {
  const consistency = line.string("consistency");
  if (consistency !== "l" && consistency !== "s") throw badFeature(`unknown consistency flag "${displayText(consistency)}"`);
  return consistency === "s";
}

const SORT_ORDERS = { "": "none", ASCEND: "ascend", DESCEND: "descend" } as const;
const SORT_TARGETS = { "": "key", KEY: "key", CREATE: "create", MODIFY: "mod", VALUE: "value", VERSION: "version" } as const;

function choose<T>(choices: Readonly<Record<string, T>>, word: ByteString, what: string): T {
  const choice = choices[word.toUpperCase()];
  if (choice === undefined) throw badFeature(`bad ${what} ${displayText(word)}`);
  return choice;
}

/** etcdctl treats a negative revision like a missing one. */
const revisionOf = (line: ParsedLine, name: string): number => Math.max(0, toCounter(line.integer(name)));

export function parseGet(line: ParsedLine, dialect: Dialect): RangeRequest {
  if (dialect === "kv") refuseIgnoredParts(line);
  const [keysOnly, countOnly] = [line.boolean("keys-only"), line.boolean("count-only")];
  if (keysOnly && countOnly) throw badArgs("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
  // etcdctl finds these faults in this order, and their exit codes differ.
  parseRange(line.args.slice(0, 1), rangeChoiceOf(line));
  const serializable = isSerializable(line);
  const range = parseRange(line.args, rangeChoiceOf(line));
  const sortOrder = choose(SORT_ORDERS, line.string("order"), "sort order");
  const sortTarget = choose(SORT_TARGETS, line.string("sort-by"), "sort target");
  for (const kind of ["create", "mod"]) {
    const [min, max] = [line.integer(`min-${kind}-rev`), line.integer(`max-${kind}-rev`)];
    if (max > 0n && min > max) throw badFeature(`--min-${kind}-rev ${min} is above --max-${kind}-rev ${max}`);
  }
  return rangeRequest({
    ...range,
    serializable,
    keysOnly,
    countOnly,
    sortTarget,
    // Keys are in this order anyway, and a store that is asked to sort reads the whole range despite a limit.
    sortOrder: sortTarget === "key" && sortOrder === "ascend" ? "none" : sortOrder,
    limit: toCounter(line.integer("limit")),
    revision: revisionOf(line, "rev"),
    minCreateRevision: revisionOf(line, "min-create-rev"),
    maxCreateRevision: revisionOf(line, "max-create-rev"),
    minModRevision: revisionOf(line, "min-mod-rev"),
    maxModRevision: revisionOf(line, "max-mod-rev"),
  });
}

function refuseIgnoredParts(line: ParsedLine): void {
  if (line.args.length > 2) throw badArgs("get takes a key and an optional range end");
  if (line.args[1] === "") throw badArgs("the range end is empty");
  for (const [name, { type }] of Object.entries(GET_FLAGS))
    if (type === "integer" && line.integer(name) < 0n) throw badArgs(`--${name} must not be negative`);
  for (const name of ["print-value-only", "stream"]) if (line.has(name)) throw badArgs(`--${name} has no effect in a transaction`);
}

export const needsValueFromInput = (line: ParsedLine): boolean => line.args.length === 1 && !line.boolean("ignore-value");

/** `input` is standard input, if the line has no value. Empty input is refused, because it usually comes from an unset variable. */
export function parsePut(line: ParsedLine, dialect: Dialect, input: Bytes = NO_BYTES): PutRequest {
  const [key, value] = line.args;
  const ignoreValue = line.boolean("ignore-value");
  if (key === undefined || (needsValueFromInput(line) && input.length === 0))
    throw badArgs("put command needs 1 argument and input from stdin or 2 arguments");
  if (ignoreValue && value !== undefined) throw badArgs("put command needs only 1 argument when 'ignore-value' is set");
  if (dialect === "kv" && line.args.length > 2) throw badArgs("put takes a key and one value; write a value with spaces in quotes");
  return putRequest({
    key: fromLatin1(key),
    value: value === undefined ? input : fromLatin1(value),
    lease: parseLeaseId(line.string("lease"), { isUnsigned: dialect === "kv" }),
    prevKv: line.boolean("prev-kv"),
    ignoreValue,
    ignoreLease: line.boolean("ignore-lease"),
  });
}

export function parseDelete(line: ParsedLine, dialect: Dialect): DeleteRangeRequest {
  if (line.args.length > 2) throw badArgs("del command needs one argument as key and an optional argument as range_end");
  if (dialect === "kv" && line.args.includes(""))
    throw badArgs('the key or the range end is empty; to delete all keys, run: trimast etcdctl del "" --prefix');
  return { kind: "deleteRange", ...parseRange(line.args, rangeChoiceOf(line)), prevKv: line.boolean("prev-kv") };
}
