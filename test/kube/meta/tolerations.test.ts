import { expect, test } from "vitest";
import { tolerates } from "../../../src/kube/meta/index.ts";

test.each([
  ["Gt", "900", "950", true],
  ["Gt", "950", "950", false],
  ["Lt", "0", "-1", true],
  ["Lt", "950", "950", false],
  ["Gt", "1", "02", false],
  ["Gt", "1", "high", false],
  ["Gt", "1", "9223372036854775807", true],
  ["Gt", "1", "9223372036854775808", false],
  ["Near", "1", "1", false],
  ["", "1", "1", true],
])("operator %j with %s, for a taint with %s: %s", (operator, value, taintValue, expected) => {
  expect(tolerates({ key: "sla", operator, value }, { key: "sla", value: taintValue, effect: "NoExecute" })).toBe(expected);
});
