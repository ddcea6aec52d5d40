import { expect, test } from "vitest";
import { NODE_FAILURES, playOnTrimast, readNodeFailureFacts } from "./node-failures.ts";

test.each(Object.keys(NODE_FAILURES) as (keyof typeof NODE_FAILURES)[])(
  "after a %s of a node, the controllers do what kube-controller-manager did",
  async (failure) => {
    expect(await playOnTrimast(failure)).toEqual(readNodeFailureFacts()[failure]);
  },
);
