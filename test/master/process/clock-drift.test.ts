import { expect, test } from "vitest";
import { estimateClockDrift } from "../../../src/master/process/peer-prober.ts";

test.each([
  { name: "agree again", wallMs: 99_999, roundTripMs: 2, beforeMs: 5_000, aheadMs: undefined },
  { name: "ahead", wallMs: 104_999, roundTripMs: 2, beforeMs: undefined, aheadMs: 5_000 },
  { name: "behind", wallMs: 94_999, roundTripMs: 2, beforeMs: undefined, aheadMs: -5_000 },
  { name: "a late answer is no drift", wallMs: 91_000, roundTripMs: 9_000, beforeMs: undefined, aheadMs: undefined },
  { name: "nor does it end one", wallMs: 96_000, roundTripMs: 9_000, beforeMs: 2_000, aheadMs: 2_000 },
])("clocks: $name", ({ beforeMs, aheadMs, ...ping }) => {
  expect(estimateClockDrift(ping, 100_000, beforeMs)).toBe(aheadMs);
});
