import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseClusterConfig } from "../../src/cluster/settings/parse.ts";

const TEXT = readFileSync(new URL("../../cluster-configs/three-masters.yaml", import.meta.url), "utf8");
const parse = (text: string) => parseClusterConfig(text, "c.yaml");

test("a no-break space is named, whichever space it replaces", () => {
  for (let at = TEXT.indexOf(" ", TEXT.indexOf("\n")); at >= 0; at = TEXT.indexOf(" ", at + 1))
    expect.soft(() => parse(`${TEXT.slice(0, at)}\u00a0${TEXT.slice(at + 1)}`), `at ${at}`).toThrow("a no-break space, U+00A0");
});

test.each([
  [" ", "\u00a0", "a no-break space"],
  ["  ", "\u2003\u2003", "a typographic space, U+2003"],
  ["front", "\u200bfront", "an invisible character, U+200B"],
  ["Cluster", "\u201cCluster\u201d", "a curly quote"],
  ["- name", "\u2013 name", "a typographic dash"],
  ["kind: ", "kind\uff1a", "a full-width colon"],
])("%j pasted as %j", (plain, pasted, name) => {
  expect(() => parse(TEXT.replaceAll(plain, pasted))).toThrow(name);
});

test("comments and a byte order mark are not blamed", () => {
  expect(parse(`# a\u00a0b\n${TEXT}`)).toEqual(parse(TEXT));
  expect(() => parse("\ufeffa: b: c # \u00a0")).toThrow(/^[^+]*$/);
});
