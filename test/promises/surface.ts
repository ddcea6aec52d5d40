// What programs can rely on, read off a built package from outside: the same code records a release and looks at today's build.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { runCommand } from "../kit/commands.ts";

const COMMAND_MS_MAX = 60_000;

export interface Surface {
  /** Entry point -> exported values with their `typeof`. Types are held by their declarations. */
  readonly exports: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** `trimast kv get` -> how it is called: arguments and flags. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  /** Flags of `trimast etcd` that are accepted. */
  readonly etcdFlags: readonly string[];
  /** TE0101 -> the exit code that it ends with. */
  readonly exitCodes: Readonly<Record<string, number>>;
  /** spec.masters[].name -> string */
  readonly configuration: readonly string[];
}

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}
/** Runs the built program as a shell does. Never rejects for an exit code. */
export async function runTrimast(root: string, args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<Ran> {
  const program = join(root, "dist/trimast.js");
  const { code, ...output } = await runCommand({
    program,
    args,
    env: { ...process.env, NO_COLOR: "1", ...env },
    timeoutMs: COMMAND_MS_MAX,
  });
  if (code === null) throw new Error(`trimast ${args.join(" ")} was killed\n${output.stdout}${output.stderr}`);
  return { code, ...output };
}

export async function readSurface(root: string): Promise<Surface> {
  const pages = await readPages(root);
  return {
    exports: await readExports(root),
    commands: readCommands(pages),
    etcdFlags: readEtcdFlags(pages),
    exitCodes: readExitCodes(pages),
    configuration: readConfigurationKeys(root),
  };
}

/** Command line -> what the program prints for it. */
type Pages = Readonly<Record<string, string>>;
async function readPages(root: string): Promise<Pages> {
  const options = { env: { ...process.env, NO_COLOR: "1" }, timeout: COMMAND_MS_MAX, maxBuffer: 64 * 1024 * 1024 };
  const { stdout } = await promisify(execFile)(process.execPath, [resolve("scripts/pages.ts"), join(root, "dist/trimast.js")], options);
  return JSON.parse(stdout) as Pages;
}
const pageOf = (pages: Pages, ...args: readonly string[]): string => pages[args.join(" ")] ?? "";

export async function readExports(root: string): Promise<Surface["exports"]> {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    exports: Record<string, string | { default: string }>;
  };
  const found: Record<string, Record<string, string>> = {};
  for (const [entry, target] of Object.entries(exports)) {
    if (typeof target === "string") continue;
    const values = (await import(pathToFileURL(join(root, target.default)).href)) as Record<string, unknown>;
    found[entry] = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, typeof value]));
  }
  return found;
}

const FLAG = /^ {2}((?:-\w, )?--[\w-]+(?: (?:<[^>]+>|\[[^\]]+\]))?)/gm;
/** The list of commands, or one group of them. */
const COMMANDS = /^(?:[\w -]+ c|C)ommands:\n(?: .*\n)*/gm;
const SUBCOMMAND = /^ {2}([a-z][\w-]*)(?: |$)/gm;
const FAULT = /^ {2}([a-z][\w-]*)(?: [A-Z]+)? {2,}(?:API|store)/gm;

function readCommands(pages: Pages): Surface["commands"] {
  const commands: Record<string, string[]> = {};
  const visit = (path: readonly string[]): void => {
    const stdout = pageOf(pages, ...path, "--help");
    const [, usage = ""] = /^Usage: (.*)$/m.exec(stdout) ?? [];
    const [options = ""] = acceptedPart(stdout).split(COMMANDS);
    const inner = (stdout.match(COMMANDS) ?? []).join("");
    const positional = usage.match(/(?:<[^>]+>|\[(?!options|command)[^\]]+\])/g) ?? [];
    commands[["trimast", ...path].join(" ")] = [...positional, ...[...options.matchAll(FLAG)].map(([, flag]) => flag as string)];
    const names = [...inner.matchAll(SUBCOMMAND)].map(([, name]) => name as string);
    for (const name of names.filter((n) => n !== "help" && n !== "etcd")) visit([...path, name]);
  };
  visit([]);
  for (const name of ["gateway", "grpc-proxy"]) visit(["etcd", name, "start"]);
  commands["trimast fault"]?.push(...[...pageOf(pages, "fault").matchAll(FAULT)].map(([, name]) => name as string));
  return commands;
}

/** Commands with another program's flags also list those that they refuse. */
const acceptedPart = (help: string): string => help.split(/^Refused:$/m)[0] ?? "";

function readEtcdFlags(pages: Pages): readonly string[] {
  const accepted = acceptedPart(pageOf(pages, "etcd", "--help"));
  return [...accepted.matchAll(/^ {2}(--[\w-]+)/gm)].map(([, flag]) => flag as string).sort();
}

function readExitCodes(pages: Pages): Surface["exitCodes"] {
  const codes: Record<string, number> = {};
  for (const [, error] of pageOf(pages, "explain").matchAll(/^ {2}(TE\d{4}) /gm)) {
    codes[error as string] = Number(/exit code: (\d+)/.exec(pageOf(pages, "explain", error as string))?.[1]);
  }
  return codes;
}

interface Schema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
}
function readConfigurationKeys(root: string): readonly string[] {
  const schema = JSON.parse(readFileSync(join(root, "cluster-configs/cluster.schema.json"), "utf8")) as Schema;
  const keys: string[] = [];
  const visit = (at: Schema, path: string): void => {
    const here = at.$ref === undefined ? at : (schema.$defs?.[at.$ref.replace("#/$defs/", "")] as Schema);
    if (path !== "") keys.push(path);
    for (const choice of here.enum ?? []) keys.push(`${path} = ${String(choice)}`);
    for (const [name, inner] of Object.entries(here.properties ?? {})) visit(inner, path === "" ? name : `${path}.${name}`);
    if (here.items !== undefined) visit(here.items, `${path}[]`);
  };
  visit(schema, "");
  return keys;
}

/** `members[].name: string`, and so on: what a program that reads this JSON may expect. */
export function shapeOf(value: unknown, path = ""): readonly string[] {
  if (Array.isArray(value)) return [...new Set(value.flatMap((v) => shapeOf(v, `${path}[]`)))];
  if (value === null || typeof value !== "object") return [`${path}: ${value === null ? "null" : typeof value}`];
  return Object.entries(value).flatMap(([name, inner]) => shapeOf(inner, path === "" ? name : `${path}.${name}`));
}
