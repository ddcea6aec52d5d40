// Tier quick: it is cheap for its folder.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";

const SRC = resolve(import.meta.dirname, "../../src");
/** Functions whose result has a `kill`, which for a program that never started signals this process's whole group. */
const STARTS = /import[^;]*\b(?:spawn|fork|exec|ChildProcess)\b[^;]*from "node:child_process"/;

test("host/programs alone starts programs that run beside this one, and signals them", () => {
  const files = readdirSync(SRC, { recursive: true, encoding: "utf8" })
    .map(slashed)
    .filter((name) => name.endsWith(".ts"));
  const starting = files.filter((name) => STARTS.test(readFileSync(join(SRC, name), "utf8")));
  expect(starting.map((name) => name.replaceAll("\\", "/"))).toEqual(["lib/host/programs/child.ts"]);
});
