import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";

export interface Example {
  /** A file name without extension, made of the page's name and the block's line number. */
  readonly file: string;
  readonly code: string;
  /** The NAME of a block that begins with ```ts title="NAME". */
  readonly title: string | undefined;
  /** Whether the example imports vitest, and so must be run by it. */
  readonly isTest: boolean;
}

/** Every code block of a page of docs/libraries, and of the pages that its table of imports links to. Each is a whole TypeScript module. */
export function examplesOf(root: string, entry: string): readonly Example[] {
  const read = (page: string): string => readFileSync(join(root, "docs/libraries", page), "utf8");
  const linked = [...read(entry).matchAll(/^\| \[`trimast[^`]*`\]\(([\w-]+\.md)\)/gm)].map(([, page = ""]) => page);
  return [entry, ...linked].flatMap((page) => {
    const text = read(page);
    return [...text.matchAll(/^ *```(\w*)(.*)\n([\s\S]*?)^ *```$/gm)].map(({ 1: language, 2: info = "", 3: code = "", index }) => {
      const line = text.slice(0, index).split("\n").length;
      if (language !== "ts") throw new Error(`docs/libraries/${page}:${line}: only blocks of the language ts can be run`);
      const isTest = code.includes('from "vitest"');
      return { file: `${basename(page, ".md")}-${line}${isTest ? ".test" : ""}`, code, title: /title="(.+)"/.exec(info)?.[1], isTest };
    });
  });
}

/** Returns today's examples, and those of each release's manual that have changed since, because programs that follow them must keep working. */
export function currentAndReleasedExamples(root: string): readonly Example[] {
  const releases = join(root, "test/promises/releases");
  const released = readdirSync(releases).flatMap((version) => {
    const path = join(releases, version, "manual.json");
    const examples: readonly Example[] = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : [];
    return examples.map((example) => ({ ...example, file: `${version}-${example.file}` }));
  });
  const all = [...examplesOf(root, "overview.md"), ...released];
  return all.filter(({ code }, index) => all.findIndex((other) => other.code === code) === index);
}
