import { expect, test } from "vitest";
import { seedsFrom } from "../../kit/seeds.ts";
import { expectClean } from "../clean.ts";
import { EXERCISED } from "./exercised.ts";
import { FAULT_NAMES } from "./faults.ts";
import { runWritesSeed } from "./run.ts";

test("the same seed gives the same trace", async () => {
  const [a, b] = [await runWritesSeed(2), await runWritesSeed(2)];
  expect(b.trace).toEqual(a.trace);
});

test("under each fault, a call stores at most once, as its answer says, and not after its end", async () => {
  const counts = await expectClean("writes", seedsFrom(1, FAULT_NAMES.length / 2));
  const rarer = [
    "indexed",
    "list: in pages",
    "notStored: 400",
    "notStored: 503 with Retry-After",
    ...["update", "merge patch"].flatMap((verb) => [`precondition: ${verb} 200`, `precondition: ${verb} 409`]),
    "unknown: 500",
    "unknown: connection lost",
  ];
  const wanted = [...EXERCISED, ...rarer, ...FAULT_NAMES.map((fault) => `fault: ${fault}`)];
  expect(wanted.filter((what) => !counts.has(what))).toEqual([]);
});
