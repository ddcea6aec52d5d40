// Parses command lines by the rules of Go's cobra and pflag, which etcdctl uses.
import { parseDuration } from "../../../lib/base/index.ts";
import { CommandFailure, EXIT } from "../failure.ts";
import { type ByteString, displayText } from "./byte-string.ts";
import { parseInt64 } from "./numbers.ts";

const parseBoolean = (text: ByteString): boolean | undefined =>
  /^(1|t|T|true|True|TRUE)$/.test(text) ? true : /^(0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;

/** A list is one record of CSV. */
function parseList(text: ByteString): readonly ByteString[] | undefined {
  const items = text === "" ? [] : text.split(",").map((item) => item.replace(/^"([^"]*)"$/, "$1"));
  return items.some((item) => item.includes('"')) ? undefined : items;
}

const PARSERS = {
  boolean: parseBoolean,
  string: (text: ByteString) => text,
  integer: (text: ByteString) => parseInt64(text, "literal"),
  duration: (text: ByteString) => parseDuration(displayText(text)),
  list: parseList,
} as const;

export interface Flag {
  readonly type: keyof typeof PARSERS;
  readonly help: string;
  readonly short?: string;
  readonly default?: string;
  /** The value of a secret flag appears in no message. */
  readonly isSecret?: true;
}
export type FlagTable = Readonly<Record<string, Flag>>;

export const toggle = (help: string): Flag => ({ type: "boolean", help });

/** An unknown flag or command, or a value that does not fit its flag. */
export class UsageError extends CommandFailure {
  constructor(message: string) {
    super(EXIT.error, message);
  }
}

/** The flags and the positional arguments of one command line. */
export class ParsedLine {
  readonly args: ByteString[] = [];
  /** This many positional arguments stood before `--`. It is undefined if the line has no `--`. */
  separatorAt: number | undefined;
  readonly #table: FlagTable;
  readonly #values = new Map<string, ByteString[]>();

  constructor(table: FlagTable) {
    this.#table = table;
  }

  set(name: string, value: ByteString, source = `--${name}`): void {
    const { type } = this.#flag(name);
    if (PARSERS[type](value) === undefined)
      throw new UsageError(`invalid argument "${displayText(value)}" for ${source}: expected a value of type ${type}`);
    this.#values.set(name, [...(this.#values.get(name) ?? []), value]);
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }
  string(name: string): ByteString {
    return this.#values.get(name)?.at(-1) ?? this.#flag(name).default ?? "";
  }
  boolean(name: string): boolean {
    return parseBoolean(this.string(name)) ?? false;
  }
  integer(name: string): bigint {
    return PARSERS.integer(this.string(name)) ?? 0n;
  }
  milliseconds(name: string): number {
    return Number(PARSERS.duration(this.string(name)) ?? 0n) / 1e6;
  }
  /** A repeated list flag adds to the list, whereas other flags replace their value. */
  list(name: string): readonly ByteString[] {
    return (this.#values.get(name) ?? [this.string(name)]).flatMap((value) => parseList(value) ?? []);
  }

  #flag(name: string): Flag {
    const flag = findLong(this.#table, name);
    if (flag === undefined) throw new UsageError(`unknown flag: --${displayText(name)}`);
    return flag;
  }
}

const findLong = (table: FlagTable, name: string): Flag | undefined => (Object.hasOwn(table, name) ? table[name] : undefined);
const findShort = (table: FlagTable, letter: string) => Object.entries(table).find(([, flag]) => flag.short === letter);

/** Flags may stand between the arguments. A boolean flag takes its value only after `=`. */
export function parseLine(words: readonly ByteString[], table: FlagTable): ParsedLine {
  const line = new ParsedLine(table);
  const rest = [...words];
  const takeValue = (spelling: string): ByteString => {
    const value = rest.shift();
    if (value === undefined) throw new UsageError(`flag needs an argument: ${spelling}`);
    return value;
  };
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (line.separatorAt !== undefined || word === "-" || !word.startsWith("-")) line.args.push(word);
    else if (word === "--") line.separatorAt = line.args.length;
    else if (word.startsWith("--")) {
      const [, name = "", value] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
      const needsValue = (findLong(table, name)?.type ?? "boolean") !== "boolean";
      line.set(name, value ?? (needsValue ? takeValue(word) : "true"));
    } else parseShortFlags(word, { table, line, takeValue });
  }
  return line;
}

interface Parsing {
  readonly table: FlagTable;
  readonly line: ParsedLine;
  readonly takeValue: (spelling: string) => ByteString;
}

function parseShortFlags(word: ByteString, { table, line, takeValue }: Parsing): void {
  for (let at = 1; at < word.length; at++) {
    const letter = word.charAt(at);
    const [name, flag] = findShort(table, letter) ?? [];
    if (name === undefined)
      throw new UsageError(`unknown shorthand flag: '${displayText(letter)}'; write -- before an argument that begins with -`);
    const rest = word.slice(at + 1);
    if (rest.length > 1 && rest.startsWith("=")) return line.set(name, rest.slice(1));
    if (flag?.type !== "boolean") return line.set(name, rest || takeValue(`-${letter}`));
    line.set(name, "true");
  }
}

/** Returns the position of the first word that may name a subcommand. A flag that is not yet known is assumed to take a value. */
export function findCommandWord(words: readonly ByteString[], table: FlagTable): number | undefined {
  for (let at = 0; at < words.length && words[at] !== "--"; at++) {
    const word = words[at] ?? "";
    if (word !== "" && !word.startsWith("-")) return at;
    if (word.includes("=") || !(word.startsWith("--") || word.length === 2)) continue;
    const flag = word.startsWith("--") ? findLong(table, word.slice(2)) : findShort(table, word.slice(1))?.[1];
    if (flag?.type !== "boolean") at++;
  }
  return undefined;
}

/** A command may be abbreviated to any prefix that no other command has. */
export function resolveCommandName(word: ByteString, names: readonly string[]): string | undefined {
  const matches = names.includes(word) ? [word] : names.filter((name) => name.startsWith(word));
  return matches.length === 1 ? matches[0] : undefined;
}
