import { expect, test } from "vitest";
import { type Change, compareWithHistory, parseReceipt } from "./record.ts";
import { findDisagreements, parseFindings } from "./report.ts";

const HISTORY: readonly Change[] = [1, 2, 3, 4].map((revision) => ({ scope: "k/", key: "k/a", kind: "put", revision, acknowledgedMs: 0 }));
const skipped = (count: number, revision: number): string =>
  `skipped ${count} events in 1 resumption of its watch of k/*; the first is "k/a" at revision ${revision}`;
const DEAF = 'never reopened its watch of k/*; the first event that it missed is "k/a" at revision 2';

/** `receipts` is short for a client's lines: "put 1, list 3". */
function compare(receipts: string, finding: string | undefined, isDeaf = false): string {
  const list = receipts.split(", ").map((receipt) => parseReceipt(`0 5 ${receipt} k/a`));
  const record = { client: "c", scope: "k/", canFailOver: false, isDeaf, ...compareWithHistory(list, HISTORY) };
  const findings = parseFindings({ findings: finding === undefined ? [] : [{ text: finding }], notJudged: [] });
  return findDisagreements({ name: "c", side: "store" }, [record], findings).join();
}

test.each([
  ["put 1, put 2, put 2, put 3", undefined],
  ["put 1, list 3, put 4", undefined],
  ["put 1, put 4", skipped(2, 2)],
  ["put 1, put 4", skipped(1, 3)],
  ["put 1, put 4", "1 end of the watch of k/* by user: its keys are too long for the journal"],
])("the list %j agrees with the finding %j", (receipts, finding) => {
  expect(compare(receipts, finding)).toBe("");
});

test.each([
  ["put 1, put 4", undefined, "not reported"],
  ["put 1, put 3, list 4", "got 3 events again in 3 resumptions of its watch of k/*", "not reported"],
  ["put 2, put 4", skipped(1, 1), "not reported"],
  ["put 1, list 3, put 4", skipped(2, 2), "false report"],
  ["put 1, put 4", skipped(3, 2), "false report"],
  ["put 1", DEAF, "false report"],
])("the list %j contradicts the finding %j", (receipts, finding, words) => {
  expect(compare(receipts, finding)).toContain(words);
});

test("a watcher that did not catch up must be reported", () => {
  expect([compare("put 1", DEAF, true), compare("put 1", undefined, true)]).toEqual(["", expect.stringContaining("not reported")]);
});
