import { expect, test } from "vitest";
import { violation } from "../kit/violation.ts";
import type { FileResult, RunRecord } from "./record.ts";
import { failuresOf, judge, type Run, SECOND_TRIES_MAX, verdictText } from "./verdict.ts";

const passed = (file: string, more: Partial<FileResult> = {}): FileResult => ({
  ...{ file, passed: 2, failed: 0, skipped: 0, skipReasons: [], errors: [], seconds: 1 },
  ...more,
});
const failed = (file: string, ...errors: string[]): FileResult => passed(file, { passed: 1, failed: 1, errors });
const skipping = (skipped: number, ...skipReasons: string[]): FileResult => passed("a", { skipped, skipReasons });
const ended = (...results: FileResult[]): RunRecord => ({ results, runErrors: [] });
const run = (record: RunRecord, files = record.results.map(({ file }) => file)): Run => ({ name: "the run", files, ...record });
const TIMEOUT = "Test timed out in 300000ms";
const ALLOWED = [{ reason: "needs cgroup v1", why: "", files: { a: 1 } }];

interface Case {
  readonly name: string;
  readonly runs: readonly Run[];
  /** The result of the retry. If it is absent, the case expects no retry. */
  readonly again?: RunRecord;
  readonly isGreen: boolean;
  readonly prints?: string;
}
const many = Array.from({ length: SECOND_TRIES_MAX + 1 }, (_, i) => failed(`f${i}`, TIMEOUT));
const CASES: readonly Case[] = [
  { name: "all files pass", runs: [run(ended(passed("a"))), run(ended(passed("b")))], isGreen: true, prints: "\n4 passed, 0 failed\n" },
  { name: "a file has no result", runs: [run(ended(passed("a")), ["a", "b"])], isGreen: false, prints: "b has no result" },
  {
    name: "a run was killed",
    runs: [run({ results: [passed("a")], runErrors: undefined })],
    isGreen: false,
    prints: "did not reach its end",
  },
  { name: "an error outside of tests", runs: [run({ results: [passed("a")], runErrors: ["EPIPE"] })], isGreen: false, prints: "EPIPE" },
  {
    name: "a time limit is missed once",
    runs: [run(ended(failed("a", TIMEOUT)))],
    again: ended(passed("a")),
    isGreen: true,
    prints: "flaky:\n  a",
  },
  { name: "a time limit is missed twice", runs: [run(ended(failed("a", TIMEOUT)))], again: ended(failed("a", TIMEOUT)), isGreen: false },
  {
    name: "the second try has no result",
    runs: [run(ended(failed("a", TIMEOUT)))],
    again: ended(),
    isGreen: false,
    prints: "a has no result",
  },
  {
    name: "the second try has an error outside of tests",
    runs: [run(ended(failed("a", TIMEOUT)))],
    again: { results: [passed("a")], runErrors: ["EPIPE"] },
    isGreen: false,
  },
  {
    name: "the second try skips what failed",
    runs: [run(ended(failed("a", TIMEOUT)))],
    again: ended(skipping(1, "no etcd")),
    isGreen: false,
  },
  {
    name: "a file fails in both tiers, and passes its one second try",
    runs: [run(ended(failed("a", TIMEOUT))), run(ended(failed("a", TIMEOUT)))],
    again: ended(passed("a")),
    isGreen: true,
    prints: "\n2 passed, 0 failed\n",
  },
  { name: "a write is lost", runs: [run(ended(failed("a", TIMEOUT, violation("lost"))))], isGreen: false, prints: "a gets no second try" },
  { name: "too many files fail", runs: [run(ended(...many))], isGreen: false },
  { name: "a listed skip", runs: [run(ended(skipping(1, "needs cgroup v1")))], isGreen: true, prints: "needs cgroup v1\n    a (1)" },
  { name: "more skips than are listed", runs: [run(ended(skipping(2, "needs cgroup v1")))], isGreen: false, prints: "at most 1" },
  { name: "a listed reason in another file", runs: [run(ended({ ...skipping(1, "needs cgroup v1"), file: "b" }))], isGreen: false },
  { name: "a missing program", runs: [run(ended(skipping(1, "etcd is not installed")))], isGreen: false, prints: "a skips tests: etcd" },
  { name: "a skip without a reason", runs: [run(ended(skipping(1)))], isGreen: false, prints: "no reason" },
];

test.each(CASES)("$name: green is $isGreen", ({ runs, again, isGreen, prints = "" }) => {
  const tried: string[] = [];
  const tryAgain = (file: string): RunRecord => {
    tried.push(file);
    return again ?? ended(passed(file));
  };
  const verdict = judge(runs, { allowedSkips: ALLOWED, tryAgain });
  expect(tried).toEqual(again === undefined ? [] : ["a"]);
  expect(failuresOf(verdict) === 0).toBe(isGreen);
  expect(verdictText(verdict)).toContain(prints);
  expect(verdictText(verdict)).toMatch(isGreen ? /\n\d+ passed, 0 failed\n$/ : /\n\d+ passed, [1-9]\d* failed\n$/);
});

test("a machine that cannot have all programs passes, and prints its skips", () => {
  const verdict = judge([run(ended(skipping(3, "needs root on Linux")))], { allowedSkips: undefined, tryAgain: () => ended() });
  expect(failuresOf(verdict)).toBe(0);
  expect(verdictText(verdict)).toContain("skipped: 3 tests\n  needs root on Linux\n    a (3)\n");
});
