import { expect, test } from "vitest";
import { capacityErrors } from "../../../../src/control-plane/apiserver/validation/resource/capacity.ts";
import { type JsonObject, textOf } from "../../../../src/kube/meta/index.ts";

// The oracle's corpus holds the rules without the gate DRAFractionalCapacityRange, which is off by default.

test.each<[string, JsonObject, readonly string[]]>([
  ["a default on a step", { default: "300m", validRange: { min: "100m", step: "100m" } }, []],
  [
    "a default between steps",
    { default: "250m", validRange: { min: "100m", step: "100m" } },
    ['step: Invalid value: "250m": value is not a multiple of a given step (100m) from (100m)'],
  ],
  [
    "a step below a thousandth",
    { default: "1", validRange: { min: "1", step: "100u" } },
    ['step: Invalid value: "100u": value cannot be represented as a milli value'],
  ],
  ["values that round to the same number", { default: "100m", validValues: ["100m", "200m"] }, []],
  ["a repeated value", { default: "100m", validValues: ["100m", "100m"] }, ['validValues[1]: Duplicate value: "0.100"']],
])("with fractional ranges, %s", (_name, requestPolicy, expected) => {
  const errors = capacityErrors({ value: "2", requestPolicy }, "share", { isShared: true, allowsFractions: true });
  expect(errors.map(textOf)).toEqual(expected.map((text) => expect.stringContaining(text)));
});
