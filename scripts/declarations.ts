// Emits the declarations that the package's entry points reach, and no others.
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { promisify } from "node:util";

const IMPORTED = /(?:from |import[ (])"(\.[^"]+)"/g;
/** `npm run check` checks the types, which takes four times as long as emitting them. */
const EMIT_FLAGS = ["--noCheck", "--noEmit", "false", "--emitDeclarationOnly", "--declaration"];

/** Resolves a relative import. Files are named by their path below `src`, without an extension. */
export const importedFile = (from: string, path: string): string => posix.join(posix.dirname(from), path.replace(/\.js$/, ""));

function readReachable(folder: string, entries: readonly string[]): Record<string, string> {
  const files: Record<string, string> = {};
  const names = new Set(entries);
  for (const name of names) {
    // The package has no `.ts` files, and compilers before TypeScript 5 would look for them.
    files[name] = readFileSync(join(folder, `${name}.d.ts`), "utf8").replace(IMPORTED, (found) => found.replace(/\.ts"$/, '.js"'));
    for (const [, path = ""] of files[name].matchAll(IMPORTED)) names.add(importedFile(name, path));
  }
  return files;
}

function readEntries(root: string): Record<string, string> {
  const { exports }: { exports: Record<string, { types?: string }> } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const fileOf = (types: string): string => types.slice("./dist/types/".length, -".d.ts".length);
  return Object.fromEntries(Object.entries(exports).flatMap(([entry, { types }]) => (types === undefined ? [] : [[entry, fileOf(types)]])));
}

/** Replaces the folder `out`. Returns the file of each entry point, and the text of each file. */
export async function emitDeclarations(root: string, out: string): Promise<Record<"entries" | "files", Record<string, string>>> {
  const compiler = [join(root, "node_modules/typescript/bin/tsc"), "-p", join(root, "tsconfig.build.json")];
  await promisify(execFile)(process.execPath, [...compiler, ...EMIT_FLAGS, "--outDir", out, "--rootDir", join(root, "src")]).catch(
    (cause: { readonly stdout: string }) => {
      throw new Error(`cannot emit declarations:\n${cause.stdout}`, { cause });
    },
  );
  const entries = readEntries(root);
  const files = readReachable(out, Object.values(entries));
  rmSync(out, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(out, name)), { recursive: true });
    writeFileSync(join(out, `${name}.d.ts`), text);
  }
  return { entries, files };
}
