// Reads examples from the pages of docs/, and prepares the project in which a reader would run them.
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";

const ROOT = resolve(import.meta.dirname, "../..");

/** This shell function replaces npx, which would add a start of Node.js and npm to each command. */
export const NPX = `npx() { program=$1; shift; "node_modules/.bin/$program" "$@"; }`;

/** Puts this checkout into a project as `npm install` would leave the package. */
export function linkPackage(project: string): void {
  mkdirSync(join(project, "node_modules/.bin"), { recursive: true });
  symlinkSync(ROOT, join(project, "node_modules/trimast"));
  symlinkSync("../trimast/dist/trimast.js", join(project, "node_modules/.bin/trimast"));
}

/** Returns the page's first block of a language that begins with `begins`. A block without a language counts as `sh`. */
export function blockOf(page: string, language: string, begins = ""): string {
  const blocks = readFileSync(join(ROOT, "docs", page), "utf8").matchAll(/^```(\w*).*\r?\n([\s\S]*?)^```/gm);
  for (const [, name, code = ""] of blocks) if ((name || "sh") === language && code.startsWith(begins)) return code;
  throw new Error(`docs/${page} has no block of the language ${language} that begins with "${begins}"`);
}
