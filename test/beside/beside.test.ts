import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { compareLooks } from "./compare.ts";
import type { Look } from "./facts.ts";
import { startTrimast } from "./plane.ts";
import { type Plays, playAll } from "./play.ts";
import { FACTS, parseScenarios } from "./scenario.ts";

const FOLDER = join(import.meta.dirname, "scenarios");
const read = (file: string): string => readFileSync(join(FOLDER, file), "utf8");
const files = readdirSync(FOLDER)
  .filter((file) => file.endsWith(FACTS))
  .map((file) => file.slice(0, -FACTS.length));
const scenarios = files.flatMap((file) => parseScenarios(read(`${file}.yaml`), file));

/** All scenarios at a time, in one cluster and in virtual time. */
let plays: Plays;
beforeAll(async () => {
  plays = await playAll(startTrimast, scenarios, scenarios.length);
});

describe.each(files)("%s, beside Kubernetes", (file) => {
  const recorded = parse(read(file + FACTS)) as Readonly<Record<string, readonly Look[]>>;
  const own = scenarios.filter((scenario) => scenario.file === file);
  test.each(own.map((scenario) => [scenario.name, scenario] as const))("%s", (name, scenario) => {
    expect(compareLooks(recorded[name] ?? [], plays.get(scenario) ?? [], scenario.allowed)).toEqual([]);
  });
});
