import { expect, test } from "vitest";
import { isUserNamespace } from "../../../src/node/kubelet/agent/machine.ts";
import { parseMemoryUse } from "../../../src/node/kubelet/usage/machine.ts";

test.each([
  ["the initial namespace", "         0          0 4294967295\n", false],
  ["a kernel without user namespaces", undefined, false],
  ["a rootless container", "0 1000 1\n1 100000 65536\n", true],
  ["a namespace without mappings", "", true],
])("the UID map of %s", (_name, uidMap, expected) => {
  expect(isUserNamespace(uidMap)).toBe(expected);
});

test("huge pages are neither available nor in the working set", () => {
  const use = parseMemoryUse("MemTotal:  10 kB\nMemAvailable:    5 kB\nHugetlb:    4 kB\n", 10_240);
  expect(use).toEqual({ memoryBytes: 10_240, availableBytes: 5_120, workingSetBytes: 1_024 });
});
