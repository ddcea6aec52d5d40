// Do programs that were compiled against a release compile today? Each value's type must fit where the release's type was, and the
// programs in `programs` compile against both.
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { emitDeclarations, importedFile } from "../../scripts/declarations.mjs";

/** Several look at the types that files share several times, which pays only on a machine that has nothing else to do. */
const ONE_CHECKER = "--singleThreaded";
const TSC = join(dirname(createRequire(import.meta.url).resolve("typescript/package.json")), "bin/tsc");

/** File without its ending -> text, of all declarations that the entry points reach. */
export type Declarations = Readonly<Record<string, string>>;
export interface ReleaseTypes {
  /** "./kv" -> "master/kv" */
  readonly entries: Readonly<Record<string, string>>;
  readonly files: Declarations;
}
export const unpackTypes = (archive: Buffer): ReleaseTypes => JSON.parse(gunzipSync(archive).toString("utf8")) as ReleaseTypes;

/** Writes the declarations of a checkout into `out`, as the package ships them. */
export const readTypes = (root: string, out: string): Promise<ReleaseTypes> => emitDeclarations(root, out);

/** A new kind of fault is no break. That none goes away is held by the recorded surface and by the programs that name them. */
const FAULT_KINDS = /^((?:export )?type (?:Released)?FaultKind = )[^;]*;/gm;

/** Private members and unique symbols make equal declarations different: neither is anything that a program can rely on. */
const comparable = (text: string): string =>
  text
    .replace(/^\s*(?:#private;|private .*;)\n/gm, "")
    .replace(FAULT_KINDS, "$1string;")
    .replace("declare const brand: unique symbol;", 'import type { brand } from "brand";');

/**
 * RestClient has private members, so a program can pass only a real one, and a new member breaks nobody. Without them it would look like an
 * interface that programs implement. Members that the release has are still compared.
 */
function withoutNewMembers(text: string, release: Declarations): string {
  const declared = /^export declare class RestClient \{\n {4}#private;\n[\s\S]*?^\}/m;
  const earlier = Object.values(release).flatMap((file) => declared.exec(file) ?? [])[0];
  if (earlier === undefined) return text;
  const member = /^ {4}((?:get )?[\w.[\]]+)[(<].*;\n/gm;
  return text.replace(declared, (body) => body.replace(member, (line, name: string) => (earlier.includes(`\n    ${name}`) ? line : "")));
}

const DECLARED_TYPE = /^export (?:declare )?(?:interface|type|class|abstract class) (\w+)/gm;
const LISTED = /^export (type )?\{([^}]*)\}/gm;
const LISTED_NAME = /(type )?(\w+)(?=\s*(?:,|$))/g;
function exportedTypes(text: string): readonly string[] {
  const listed = [...text.matchAll(LISTED)].flatMap(([, all, names]) =>
    [...(names as string).matchAll(LISTED_NAME)].flatMap(([, one, name]) => ((all ?? one) ? [name as string] : [])),
  );
  return [...[...text.matchAll(DECLARED_TYPE)].map(([, name]) => name as string), ...listed];
}

const DECLARED_VALUE = /^export declare (?:const|let|function|namespace) (\w+)/gm;
const EXPORTED_ALL = /^export (?:type )?\* (?:as (\w+) )?from "([^"]+)"/gm;
/** Entry point -> every name that it exports, of values and of types. */
export function exportedNames({ entries, files }: ReleaseTypes): Readonly<Record<string, readonly string[]>> {
  const namesIn = (file: string): readonly string[] => {
    const text = files[file] as string;
    const declared = [...text.matchAll(DECLARED_TYPE), ...text.matchAll(DECLARED_VALUE)].map(([, name]) => name as string);
    const listed = [...text.matchAll(LISTED)].flatMap(([, , names]) => [...(names as string).matchAll(LISTED_NAME)]);
    const passedOn = [...text.matchAll(EXPORTED_ALL)].flatMap(([, name, path]) => name ?? namesIn(importedFile(file, path as string)));
    return [...declared, ...listed.map(([, , name]) => name as string), ...passedOn];
  };
  return Object.fromEntries(Object.entries(entries).map(([entry, file]) => [entry, [...new Set(namesIn(file))].sort()]));
}

export interface TypedRelease {
  readonly version: string;
  readonly types: ReleaseTypes;
  /** Entry point -> the values that it exports. */
  readonly values: Readonly<Record<string, readonly string[]>>;
}
const PROGRAMS = resolve("test/promises/programs");
/** Stands above a line of a program that cannot compile together with the programs of a later release. */
const LATER_WINS = /\/\/ \d+\.\d+\.\d+ wins:/g;
const PACKAGE_IMPORT = /from "trimast(\/\w+)?"/g;

/** File name -> text, of the programs that were written for a release. */
export function programsOf(version: string): Readonly<Record<string, string>> {
  const names = existsSync(join(PROGRAMS, version)) ? readdirSync(join(PROGRAMS, version)) : [];
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(PROGRAMS, version, name), "utf8")]));
}

/** The errors of one run of the compiler over all releases. Those of a release begin with its version. */
export async function compileReleases(releases: readonly TypedRelease[], now: ReleaseTypes, into: string): Promise<readonly string[]> {
  writeDeclarations(join(into, "today"), now);
  for (const release of releases) {
    writeComparison(join(into, release.version), release, now);
    writePrograms(join(into, release.version), release, now);
  }
  writeFileSync(join(into, "brand.d.ts"), 'declare module "brand" { export const brand: unique symbol; }\n');
  const compilerOptions = {
    noUnusedLocals: false,
    noEmit: true,
    rootDir: "/",
    types: ["node"],
    typeRoots: [resolve("node_modules/@types")],
  };
  writeFileSync(join(into, "package.json"), '{"type":"module"}');
  symlinkSync(resolve("node_modules"), join(into, "node_modules"));
  const project = { extends: resolve("tsconfig.json"), compilerOptions, include: ["*.ts", "*/*.ts"], exclude: ["node_modules", "today"] };
  writeFileSync(join(into, "tsconfig.json"), JSON.stringify(project));
  const output = await promisify(execFile)(process.execPath, [TSC, "-p", ".", ONE_CHECKER, "--pretty", "false"], { cwd: into }).then(
    () => "",
    ({ stdout, stderr, message }: Error & { readonly stdout: string; readonly stderr: string }) => `${stdout}${stderr}` || message,
  );
  // Further lines of an error are indented.
  return output.split(/\n(?! )/).filter((error) => error !== "");
}

export function writeDeclarations(folder: string, { files }: ReleaseTypes, change = (text: string): string => text): void {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, `${file}.d.ts`), change(text));
  }
}

function writeComparison(folder: string, { types: then, values }: TypedRelease, now: ReleaseTypes): void {
  for (const [side, types] of Object.entries({ then, now }))
    writeDeclarations(join(folder, side), types, (text) => comparable(withoutNewMembers(text, then.files)));
  for (const [entry, file] of Object.entries(then.entries))
    writeFileSync(
      join(folder, `${file.replaceAll("/", "-")}.ts`),
      comparison(file, now.entries[entry] ?? "missing", values[entry] ?? [], then),
    );
}

function comparison(then: string, now: string, values: readonly string[], release: ReleaseTypes): string {
  const types = exportedTypes(release.files[then] as string);
  return [
    `import * as now from "./now/${now}.js";`,
    `import type * as then from "./then/${then}.js";`,
    `import type { ${types.join(", ")} } from "./now/${now}.js";`,
    ...values.map((name) => `export const ${name}_: typeof then.${name} = now.${name};`),
  ].join("\n");
}

/** Each program twice: with its release's declarations, and with today's. There a line that has lost must fail, so that the list stays true. */
function writePrograms(folder: string, { version, types }: TypedRelease, now: ReleaseTypes): void {
  writeDeclarations(join(folder, "own"), types);
  const importing = (text: string, place: string, { entries }: ReleaseTypes): string =>
    text.replace(PACKAGE_IMPORT, (_, entry = "") => `from "${place}/${entries[`.${entry}`]}.js"`);
  for (const [name, text] of Object.entries(programsOf(version))) {
    writeFileSync(join(folder, `own-${name}`), importing(text, "./own", types));
    writeFileSync(join(folder, `today-${name}`), importing(text.replace(LATER_WINS, "// @ts-expect-error"), "../today", now));
  }
}
