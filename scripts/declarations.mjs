// Emits the declarations that the package's entry points reach, and no others.
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { promisify } from "node:util";

const IMPORTED = /(?:from |import[ (])"(\.[^"]+)"/g;
/** `npm run check` checks the types, which takes four times as long as emitting them. */
const EMIT_FLAGS = ["--noCheck", "--noEmit", "false", "--emitDeclarationOnly", "--declaration"];

export const importedFile = (from, path) => posix.join(posix.dirname(from), path.replace(/\.js$/, ""));

function readReachable(folder, entries) {
  const files = {};
  const names = new Set(entries);
  for (const name of names) {
    // The package has no `.ts` files, and compilers before TypeScript 5 would look for them.
    files[name] = readFileSync(join(folder, `${name}.d.ts`), "utf8").replace(IMPORTED, (found) => found.replace(/\.ts"$/, '.js"'));
    for (const [, path] of files[name].matchAll(IMPORTED)) names.add(importedFile(name, path));
  }
  return files;
}

function readEntries(root) {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const typed = Object.entries(exports).filter(([, target]) => target.types !== undefined);
  return Object.fromEntries(typed.map(([entry, { types }]) => [entry, types.slice("./dist/types/".length, -".d.ts".length)]));
}

export async function emitDeclarations(root, out) {
  const compiler = [join(root, "node_modules/typescript/bin/tsc"), "-p", join(root, "tsconfig.build.json")];
  await promisify(execFile)(process.execPath, [...compiler, ...EMIT_FLAGS, "--outDir", out, "--rootDir", join(root, "src")]).catch(
    (cause) => {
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
