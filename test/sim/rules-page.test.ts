// Tier quick: it is cheap for its folder.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { START_RULES } from "../../src/store/etcd/decision/index.ts";
import { RULES } from "../../src/store/etcd/member/index.ts";
import { ACCIDENTS } from "./accidents.ts";
import { BUGS } from "./bugs.ts";
import { ENDINGS } from "./endings.ts";

const rows = readFileSync("src/store/etcd/decision/RULES.md", "utf8")
  .split("\n")
  .flatMap((line) => (line.startsWith("| `") ? [line.split("|").map((cell) => cell.trim())] : []));

test("the page has one row for each rule", () => {
  expect(rows.map(([, rule]) => rule?.replaceAll("`", "")).sort()).toEqual(Object.keys({ ...START_RULES, ...RULES }).sort());
});

test("the bugs and accidents that it names exist", () => {
  const named = rows.flatMap(([, , , history = ""]) => history.match(/(?<=`)[a-z]+[A-Z]\w+(?=`)/g) ?? []);
  expect(named.length).toBeGreaterThan(rows.length / 2);
  expect(named.filter((name) => !(name in { ...BUGS, ...ACCIDENTS, ...ENDINGS }))).toEqual([]);
});
