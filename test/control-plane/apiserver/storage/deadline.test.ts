import { expect, test } from "vitest";
import { storeCallMs } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { deriveTimeouts } from "../../../../src/store/etcd/member/timeouts.ts";

test.each([100, 1_000, 5_000, 50_000])("a call outlasts the store's own timeout, with an election timeout of %i ms", (electionMs) => {
  expect(storeCallMs(electionMs)).toBeGreaterThan(deriveTimeouts({ electionMs }).requestMs);
});
