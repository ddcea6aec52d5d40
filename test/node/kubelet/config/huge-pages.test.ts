import { expect, test } from "vitest";
import type { Container, Pod } from "../../../../src/kube/api/index.ts";
import { hugePageLimits, hugePageSize } from "../../../../src/node/kubelet/config/huge-pages.ts";

const containerOf = (amounts: object): Container =>
  ({ name: "c", resources: { requests: amounts, limits: amounts } }) as unknown as Container;
const podOf = (spec: object): Pod => ({ metadata: { name: "p" }, spec: { containers: [containerOf({})], ...spec } }) as unknown as Pod;

test("a container gets the huge pages that it or its pod names, and none of other sizes", () => {
  const own = containerOf({ "hugepages-2Mi": "4Mi" });
  expect(hugePageLimits(podOf({}), own, ["1Gi", "2Mi"])).toEqual([
    { pageSize: "1GB", limitBytes: 0 },
    { pageSize: "2MB", limitBytes: 4 * 2 ** 20 },
  ]);
  const ofPod = podOf({ resources: { limits: { "hugepages-1Gi": "1Gi" } } });
  expect(hugePageLimits(ofPod, containerOf({}), ["1Gi"])).toEqual([{ pageSize: "1GB", limitBytes: 2 ** 30 }]);
});

const [small, large] = [containerOf({ "hugepages-2Mi": "2Mi" }), containerOf({ "hugepages-1Gi": "1Gi" })];
test.each([
  ["", [small], undefined],
  ["Memory", [small], undefined],
  ["HugePages", [small], "2M"],
  ["HugePages-1Gi", [small, large], "1G"],
] as const)("a volume of the medium %j has pages of %3$s", (medium, containers, size) =>
  expect(hugePageSize(medium, podOf({ containers }))).toBe(size),
);
test.each([
  ["HugePages", [small, large], "multiple huge page sizes"],
  ["HugePages", [], "requires hugePages resource requests"],
  ["HugePages-1Gi", [small], "requires hugePages resource requests"],
] as const)("a volume of the medium %s is refused for want of one size", (medium, containers, why) =>
  expect(() => hugePageSize(medium, podOf({ containers }))).toThrow(why),
);
