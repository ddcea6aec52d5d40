import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { EXAMPLES, NOT_RUN, RUN_ELSEWHERE } from "../integration/first-examples.ts";
import { blockOf } from "../kit/manual.ts";
import { slashed } from "../kit/systems.ts";
import { GROUPS } from "../rooms.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const below = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${slashed(name)}`);
const SOURCES = below("src");
const DOCUMENTS = ["README.md", "CONTRIBUTING.md", "ARCHITECTURE.md", "SECURITY.md", "CHANGELOG.md", ...below("docs"), ...SOURCES].filter(
  (name) => name.endsWith(".md"),
);
const PAGES = DOCUMENTS.filter((name) => name.startsWith("docs/"));
const textOf = (name: string): string => readFileSync(join(ROOT, name), "utf8");
const withoutBlocks = (text: string): string => text.replace(/^```[\s\S]*?^```/gm, "");

/** As GitHub makes them of headings. */
const anchorsIn = (text: string): readonly string[] =>
  [...withoutBlocks(text).matchAll(/^#+ (.*)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );

/** Files, and folders of rooms, that a sentence names: `src/store/raft/core.ts`, `core.ts`, `kube/client`. */
const PATH = /^(?:\.\.?\/)*[\w-]+(?:\/[\w.-]+)*\.(?:ts|tsx|mjs|json|md)$/;
const TOP = new Set(["src", "test", "scripts", "docs", "proto"]);
/** A room may be named without its group. */
const BASES = ["src", ...GROUPS.map((group) => `src/${group}`)];
const isRoomLike = (text: string): boolean => {
  const [first = ""] = text.split("/");
  return /^[\w-]+(?:\/[\w-]+)+\/?$/.test(text) && (TOP.has(first) || BASES.some((from) => existsSync(join(ROOT, from, first))));
};
/** Files that Trimast writes, or that people have. */
const OF_OTHERS =
  /^(cluster|machine|identity|images|enabled|package|schema|objects|devices|pod|image-pulls|scheduler|config|recording|vol_data)\.json$/;
/** A part that everybody fills in: `node/NAME/claims`. */
const HAS_GAP = /(^|\/)[A-Z]{2,}(\/|$)/;

function missingIn(document: string): readonly string[] {
  const folder = dirname(document);
  const names = [...withoutBlocks(textOf(document)).matchAll(/`([^`\s]+)`/g)].map(([, name = ""]) => name.replace(/:\d+$/, ""));
  // A page of docs may mean any room's file.
  const around = folder.startsWith("src/") ? below(folder) : SOURCES;
  const isThere = (name: string): boolean =>
    textOf(document).includes(`title="${name}"`) ||
    [folder, ".", ...BASES, "test", dirname(folder)].some((from) => existsSync(join(ROOT, from, name))) ||
    around.some((file) => file.endsWith(`/${name}`));
  return names.filter((name) => (PATH.test(name) || isRoomLike(name)) && !OF_OTHERS.test(name) && !HAS_GAP.test(name) && !isThere(name));
}

describe("documents", () => {
  test("name files and rooms that exist", () => {
    const missing = DOCUMENTS.flatMap((document) => missingIn(document).map((name) => `${document}: ${name}`));
    expect(missing).toEqual([]);
  });
  test("link to pages and headings that exist", () => {
    const broken = DOCUMENTS.flatMap((document) =>
      [...withoutBlocks(textOf(document)).matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, link = ""]) => {
        if (/^[a-z]+:/.test(link)) return [];
        const [path = "", anchor] = link.split("#");
        const target = path === "" ? document : slashed(relative(ROOT, resolve(ROOT, dirname(document), path)));
        const isFine = existsSync(join(ROOT, target)) && (anchor === undefined || anchorsIn(textOf(target)).includes(anchor));
        return isFine ? [] : [`${document}: ${link}`];
      }),
    );
    expect(broken).toEqual([]);
  });
  test("that the source names exist", () => {
    const named = SOURCES.filter((name) => /\.tsx?$/.test(name)).flatMap((name) => textOf(name).match(/(?<!\/)docs\/[\w/-]+\.md/g) ?? []);
    expect(named).not.toEqual([]);
    expect(named.filter((page) => !PAGES.includes(page))).toEqual([]);
  });
  test("the README leads to every page", () => expect(PAGES.filter((page) => !textOf("README.md").includes(`(${page})`))).toEqual([]));
  test("the manual links only to files of the package", () => {
    const leadsOut = /\]\((\.\.\/)+(src|test|scripts|CONTRIBUTING|ARCHITECTURE)\b/;
    expect(PAGES.filter((page) => leadsOut.test(textOf(page)))).toEqual([]);
  });
  test("the README stays on two screens", () => expect(textOf("README.md").split("\n").length).toBeLessThanOrEqual(100));
});

describe("the first examples of the manual", () => {
  test("are run by a test, or their page is listed with a reason", () => {
    const pages = PAGES.map((name) => name.slice("docs/".length));
    // test/integration/install.test.ts plays the guide, and checks that it plays every other page with such a block.
    const played = pages.filter((page) => page.startsWith("guide/") || textOf(`docs/${page}`).includes("```console"));
    const first = EXAMPLES.filter(({ begins, isFirst }) => begins === undefined || isFirst).map(({ page }) => page);
    expect([...played, ...first, ...Object.keys(RUN_ELSEWHERE), ...Object.keys(NOT_RUN)].sort()).toEqual(pages.sort());
  });
  test("are named with tests that exist", () =>
    expect(Object.values(RUN_ELSEWHERE).filter((file) => !existsSync(join(ROOT, "test/integration", file)))).toEqual([]));
  test("begin on the first screen", () => {
    const late = EXAMPLES.filter(({ page }) => !textOf(`docs/${page}`).split("\n", 20).join("\n").includes("```"));
    expect(late.map(({ page }) => page)).toEqual([]);
  });
  test("include the same command for CI on the pages about CI and chaos", () =>
    expect(blockOf("testing/chaos.md", "sh")).toBe(blockOf("testing/ci.md", "sh", "npx trimast run --chaos")));
});
