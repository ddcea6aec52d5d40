import { parseGoDuration } from "../../cluster/settings/index.ts";
import { LATEST_RELEASE } from "../../kube/meta/index.ts";
import { parseIp } from "../../lib/base/ip/index.ts";
import { readEmulatedVersion } from "./emulated-version.ts";
import { FlagError } from "./error.ts";
import { evaluateGate, type ToggleResult } from "./gates.ts";
import { FLAGS, type FlagDefinition, type FlagType } from "./table.ts";

// Parses the command line of `trimast kube-apiserver` as Go's pflag does. `FLAGS` lists every flag of kube-apiserver, and says
// whether Trimast supports, ignores or rejects it.

/** The names of the supported flags. Ignored and rejected flags cannot be read through `Flags`. */
export type FlagName = { [K in keyof typeof FLAGS]: (typeof FLAGS)[K]["support"] extends "supported" ? K : never }[keyof typeof FLAGS];

/** A parsed command line. Flags that it does not set have kube-apiserver's defaults. */
export interface Flags {
  has(name: FlagName): boolean;
  /** Returns the flag's value. If the flag was repeated, the last value wins. */
  text(name: FlagName): string;
  list(name: FlagName): readonly string[];
  /** A duration is returned in milliseconds. */
  number(name: FlagName): number;
  isOn(name: FlagName): boolean;
  /** The flags on the command line that are ignored, each with a description of what Trimast does instead. They are logged. */
  readonly notes: readonly { readonly flag: string; readonly instead: string }[];
}

const FLAG_DEFINITIONS: ReadonlyMap<string, FlagDefinition> = new Map(Object.entries(FLAGS));
const SHORTHANDS: Readonly<Record<string, string>> = { h: "help", v: "v" };

/** Reads arguments as pflag does. Throws FlagError. */
export function parseFlags(args: readonly string[]): Flags {
  const values = collectValues(args);
  const givenFlags = [...values].map(([name, flagValues]) => ({
    name,
    flagValues,
    definition: FLAG_DEFINITIONS.get(name) as FlagDefinition,
  }));
  for (const { name, definition, flagValues } of givenFlags) checkFlag(name, definition, flagValues);

  const getValues = (name: FlagName): readonly string[] =>
    values.get(name) ?? (FLAGS[name].defaultValue === "" ? [] : [FLAGS[name].defaultValue]);
  const text = (name: FlagName): string => getValues(name).at(-1) ?? "";
  const flags: Flags = {
    has: (name) => values.has(name),
    text,
    list: (name) => (FLAGS[name].type === "strings" ? getValues(name).flatMap((value) => splitCsv(value) ?? []) : getValues(name)),
    number: (name) => (FLAGS[name].type === "duration" ? parseGoDuration(text(name)) : Number(text(name))),
    isOn: (name) => readBoolean(text(name)) === true,
    notes: givenFlags
      .filter(({ definition }) => definition.support === "ignored")
      .map(({ name, definition }) => ({ flag: `--${name}`, instead: definition.text })),
  };
  // The result is not needed, but the call throws for a gate that is rejected.
  findUnsupportedGates(flags);
  return flags;
}

/** Parses as Go's strconv.ParseBool does, and returns undefined for any other text. */
export function readBoolean(text: string): boolean | undefined {
  if (["1", "t", "T", "true", "TRUE", "True"].includes(text)) return true;
  return ["0", "f", "F", "false", "FALSE", "False"].includes(text) ? false : undefined;
}

/** Splits one line of CSV. A quoted field may contain commas, and "" for a quote. Returns undefined if a quote is not closed. */
export function splitCsv(line: string): readonly string[] | undefined {
  if (line === "") return [];
  const fields: string[] = [];
  let field = "";
  let isQuoted = false;
  for (let i = 0; i < line.length; i++) {
    const character = line[i];
    if (character === '"' && isQuoted && line[i + 1] === '"') {
      field += '"';
      i++;
    } else if (character === '"') isQuoted = !isQuoted;
    else if (character === "," && !isQuoted) {
      fields.push(field);
      field = "";
    } else field += character;
  }
  return isQuoted ? undefined : [...fields, field];
}

const toNumber = (text: string): number => (text.trim() === "" ? Number.NaN : Number(text));
/** Each type has a description for errors, and a test of its values. */
const TYPES: Readonly<Record<FlagType, readonly [expected: string, isValid: (text: string) => boolean]>> = {
  bool: ["true or false", (text) => readBoolean(text) !== undefined],
  int: ["a whole number", (text) => Number.isSafeInteger(toNumber(text))],
  float: ["a number", (text) => Number.isFinite(toNumber(text))],
  duration: ["a duration such as 30s or 1h30m", (text) => !Number.isNaN(parseGoDuration(text))],
  ip: ["an IP address", (text) => text === "" || parseIp(text) !== undefined],
  strings: ["a comma-separated list with balanced quotes", (text) => splitCsv(text) !== undefined],
  string: ["", () => true],
  stringArray: ["", () => true],
};

/** Returns the flag name in an argument, and the value that is attached to it. */
function splitArgument(argument: string): readonly [name: string, value: string | undefined] {
  if (argument.startsWith("--")) {
    const equalsIndex = argument.indexOf("=");
    // Kubernetes' programs accept underscores in place of hyphens.
    const name = argument.slice(2, equalsIndex < 0 ? undefined : equalsIndex).replaceAll("_", "-");
    if (!FLAG_DEFINITIONS.has(name)) throw new FlagError(`unknown flag: --${name}`, "usage");
    return [name, equalsIndex < 0 ? undefined : argument.slice(equalsIndex + 1)];
  }
  const name = SHORTHANDS[argument.charAt(1)];
  if (name === undefined) throw new FlagError(`unknown shorthand flag: '${argument.charAt(1)}' in ${argument}`, "usage");
  // A shorthand's value may be attached as in -v=4, or as in -v4.
  const valueStart = argument[2] === "=" ? 3 : 2;
  return [name, argument.slice(valueStart) || undefined];
}

/** Returns all values of each flag, in order. */
function collectValues(args: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const values = new Map<string, readonly string[]>();
  const positionals: string[] = [];
  const remainingArgs = [...args];
  for (let argument = remainingArgs.shift(); argument !== undefined; argument = remainingArgs.shift()) {
    if (argument === "--") positionals.push(...remainingArgs.splice(0));
    else if (!argument.startsWith("-") || argument === "-") positionals.push(argument);
    else {
      const [name, attached] = splitArgument(argument);
      const value = attached ?? (FLAG_DEFINITIONS.get(name)?.type === "bool" ? "true" : remainingArgs.shift());
      if (value === undefined) throw new FlagError(`flag needs an argument: --${name}`, "usage");
      values.set(name, [...(values.get(name) ?? []), value]);
    }
  }
  // The argument templates of controller-runtime's envtest can expand to empty arguments, which kube-apiserver allows.
  if (positionals.some((positional) => positional !== ""))
    throw new FlagError(`"kube-apiserver" does not take any arguments, got ${JSON.stringify(positionals)}`, "usage");
  return values;
}

function checkFlag(name: string, definition: FlagDefinition, values: readonly string[]): void {
  const [expected, isValid] = TYPES[definition.type];
  // --version is a boolean flag, but kube-apiserver also accepts --version=raw.
  const invalid = values.find((value) => !isValid(value) && !(name === "version" && value === "raw"));
  if (invalid !== undefined) throw new FlagError(`invalid argument ${JSON.stringify(invalid)} for "--${name}" flag: expected ${expected}`);
  if (definition.support !== "rejected") return;

  // Even a rejected flag may be set to a value that matches what Trimast does anyway, such as --storage-backend=etcd3.
  const isList = definition.type === "strings" || definition.type === "stringArray";
  const effectiveValues = isList ? values : values.slice(-1);
  for (const value of effectiveValues) {
    const normalized = definition.type === "bool" ? String(readBoolean(value)) : value;
    if (!definition.allowedValues.includes(normalized)) throw new FlagError(`--${name}=${value} is not supported: ${definition.text}`);
  }
}

/** Returns the unimplemented features that a flag's "NAME=VALUE" entries enable. Throws FlagError for an entry that is rejected. */
export function findUnsupported(
  flag: FlagName,
  entries: readonly string[],
  evaluate: (name: string, value: string) => ToggleResult,
): readonly string[] {
  const features = entries
    .filter((entry) => entry !== "")
    .flatMap((entry) => {
      const [name = "", value = ""] = entry.split("=").map((part) => part.trim());
      const result = evaluate(name, value);
      if (result.kind === "rejected") throw new FlagError(`--${flag}=${entry}: ${result.why}`);
      return result.kind === "unimplemented" ? [result.feature] : [];
    });
  return [...new Set(features)];
}

/** Returns the enabled feature gates that Trimast does not implement. */
export function findUnsupportedGates(flags: Flags): readonly string[] {
  const release = readEmulatedVersion(flags) ?? LATEST_RELEASE;
  const entries = flags.list("feature-gates").flatMap((list) => list.split(","));
  return findUnsupported("feature-gates", entries, (name, value) => evaluateGate(name, readBoolean(value), release));
}
