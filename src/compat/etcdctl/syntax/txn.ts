// Parses the lines of a transaction: its comparisons, and its requests for success and for failure.
import { fromLatin1, NO_BYTES } from "../../../lib/base/index.ts";
import type { Compare, RequestOp, TxnRequest } from "../../../store/etcd/api/index.ts";
import { CommandFailure, EXIT, invalidInput } from "../failure.ts";
import { type ByteString, displayText, PATTERNS, trimSpace, unquote } from "./byte-string.ts";
import { findCommandWord, type ParsedLine, parseLine, resolveCommandName, UsageError } from "./flags.ts";
import { parseInt64, parseLeaseId, toCounter } from "./numbers.ts";
import { DEL_FLAGS, type Dialect, GET_FLAGS, PUT_FLAGS, parseDelete, parseGet, parsePut } from "./requests.ts";

const DOUBLE_QUOTED = String.raw`"[^"\\]*(?:\\[^\n][^"\\]*)*"`;
const WORD = new RegExp(String.raw`${DOUBLE_QUOTED}|'[^']*'|[^'"\t\n\f\r ][^\t\n\f\r ]*`, "g");
const isQuoted = (word: ByteString): boolean => /^["']/.test(word);
const valueOfWord = (word: ByteString): ByteString => (isQuoted(word) ? unquote(word) : word);

/** Splits a line into words. etcdctl skips a quote that is not closed. */
export function splitWords(line: ByteString, dialect: Dialect): readonly ByteString[] {
  const words = line.match(WORD) ?? [];
  if (dialect === "kv") refuseAmbiguousWords(line, words);
  return words.map(valueOfWord);
}

function refuseAmbiguousWords(line: ByteString, words: readonly ByteString[]): void {
  const outline = line.replace(WORD, "w");
  if (!/^w(?:[\t ]+w)*$/.test(outline))
    throw invalidInput(`a quote is not closed, or words are not separated by spaces: ${displayText(line)}`);
  const beforeSeparator = words.includes("--") ? words.slice(0, words.indexOf("--")) : words;
  if (beforeSeparator.some((word) => isQuoted(word) && unquote(word).startsWith("-")))
    throw invalidInput(`write -- before a key or value that begins with -: ${displayText(line)}`);
}

const OPERATIONS = {
  put: { flags: PUT_FLAGS, parse: parsePut },
  get: { flags: GET_FLAGS, parse: parseGet },
  del: { flags: DEL_FLAGS, parse: parseDelete },
} as const;

export interface Operation {
  readonly request: RequestOp;
  readonly line: ParsedLine;
}

export function parseOperation(text: ByteString, dialect: Dialect): Operation {
  const words = splitWords(trimSpace(text), dialect);
  const at = findCommandWord(words, {}) ?? 0;
  const word = words[at] ?? "";
  const name = dialect === "kv" ? word : resolveCommandName(word, Object.keys(OPERATIONS));
  const [, operation] = Object.entries(OPERATIONS).find(([candidate]) => candidate === name) ?? [];
  if (words.length < 2 || operation === undefined) throw invalidInput(`invalid txn request: ${displayText(text)}`);
  try {
    const line = parseLine(words.toSpliced(at, 1), operation.flags);
    return { request: operation.parse(line, dialect), line };
  } catch (error) {
    throw error instanceof UsageError ? invalidInput(`invalid txn request: ${displayText(text)} (${error.message})`) : error;
  }
}

const TARGETS = new Map<string, Exclude<Compare["target"]["kind"], "mismatch">>([
  ["ver", "version"],
  ["version", "version"],
  ["c", "create"],
  ["create", "create"],
  ["m", "mod"],
  ["mod", "mod"],
  ["val", "value"],
  ["value", "value"],
  ["lease", "lease"],
]);
const RESULTS = new Map<string, Compare["result"]>([
  ["=", "equal"],
  ["!=", "notEqual"],
  ["<", "less"],
  [">", "greater"],
]);

const { space, nonSpace } = PATTERNS;
const GO_STRING = `${DOUBLE_QUOTED}|\`[^\`]*\``;
const ANY_STRING = `${GO_STRING}|'[^']*'`;
/** Each pattern captures the target, the key, the operator and the operand. etcdctl ignores what follows the operand. */
const COMPARISONS: Readonly<Record<Dialect, RegExp>> = {
  etcdctl: new RegExp(`^([^(]*)\\(${space}*(${GO_STRING})\\)${space}+(${nonSpace}+)${space}+(${GO_STRING})`),
  kv: new RegExp(`^(\\w+) *\\( *(${ANY_STRING}|[^\\t-\\r "'\`()]+) *\\)[\\t ]*([!=<>]+)(?![!=<>])[\\t ]*(${ANY_STRING}|[^\\t-\\r "'\`]+)$`),
};
const valueOfOperand = (word: ByteString): ByteString => (word.startsWith("`") ? unquote(word) : valueOfWord(word));

export function parseCompare(text: ByteString, dialect: Dialect): Compare {
  const [, name = "", keyWord = "", operator = "", operandWord = ""] = COMPARISONS[dialect].exec(trimSpace(text)) ?? [];
  const kind = TARGETS.get(name);
  if (kind === undefined) throw invalidInput(`malformed comparison: ${displayText(text)}`);
  const key = fromLatin1(valueOfOperand(keyWord));
  const target = parseTarget(kind, valueOfOperand(operandWord), dialect);
  const result = RESULTS.get(operator);
  if (result === undefined)
    throw new CommandFailure(EXIT.badConnection, `unknown operator ${displayText(operator)}; the operators are =, !=, < and >`);
  return { key, rangeEnd: NO_BYTES, result, target };
}

function parseTarget(kind: Exclude<Compare["target"]["kind"], "mismatch">, operand: ByteString, dialect: Dialect): Compare["target"] {
  if (kind === "value") return { kind, value: fromLatin1(operand) };
  if (kind === "lease") return { kind, lease: parseLeaseId(operand, { isUnsigned: dialect === "kv" }) };
  const number = parseInt64(operand, "decimal");
  if (number === undefined) throw invalidInput(`invalid txn compare request: "${displayText(operand)}" is not a whole number`);
  return { kind, number: toCounter(number) };
}

export interface TxnSource {
  readonly dialect: Dialect;
  /** Returns the next line without its line feed. */
  readLine(): Promise<ByteString>;
  /** Called before each of the three parts is read. */
  prompt?(heading: string): void;
  /** Called for each request as soon as it has been read. */
  inspect?(operation: Operation): Promise<void>;
}

/** Each blank line ends one of the three parts, so two blank lines in a row enclose an empty part. */
export async function readTxn(source: TxnSource): Promise<TxnRequest> {
  const readPart = async <T>(heading: string, parse: (text: ByteString) => T | Promise<T>): Promise<T[]> => {
    source.prompt?.(heading);
    const items: T[] = [];
    for (;;) {
      const text = trimSpace(await source.readLine());
      if (text === "") return items;
      items.push(await parse(text));
    }
  };
  const toRequest = async (text: ByteString): Promise<RequestOp> => {
    const operation = parseOperation(text, source.dialect);
    await source.inspect?.(operation);
    return operation.request;
  };
  return {
    kind: "txn",
    compare: await readPart("compares:", (text) => parseCompare(text, source.dialect)),
    success: await readPart("success requests (get, put, del):", toRequest),
    failure: await readPart("failure requests (get, put, del):", toRequest),
  };
}
