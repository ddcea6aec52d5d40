import { expect, test } from "vitest";
import { podInfo } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { asMilli, ZERO_QUANTITY } from "../../../../src/kube/meta/index.ts";
import { amountsWhileResized } from "../../../../src/kube/quota/resized.ts";
import { pod } from "./kit.ts";

const containers = (...cpus: readonly string[]) => cpus.map((cpu, i) => ({ name: `c${i}`, resources: { requests: { cpu } } }));
const infeasible = { conditions: [{ type: "PodResizePending", status: "True", reason: "Infeasible" }] };

test.each([
  { name: "CPU moves between containers", spec: ["1", "3"], status: { containerStatuses: containers("3", "1") }, milli: 4_000 },
  { name: "a reduction is not applied yet", spec: ["1", "1"], status: { containerStatuses: containers("2", "1") }, milli: 3_000 },
  { name: "an increase is infeasible", spec: ["9"], status: { ...infeasible, containerStatuses: containers("1") }, milli: 1_000 },
  {
    name: "a container has not started",
    spec: ["1"],
    status: { containerStatuses: [{ name: "c0", allocatedResources: { cpu: "2" } }] },
    milli: 2_000,
  },
])("the scheduler and quotas count the largest sum while $name", ({ spec, status, milli }) => {
  const resized = pod("p", { spec: { containers: containers(...spec) }, status });
  expect(podInfo(resized).requests.actual.milliCpu).toBe(milli);
  expect(asMilli(amountsWhileResized(resized, "requests").get("cpu") ?? ZERO_QUANTITY)).toBe(BigInt(milli));
});

test("the scheduler counts pod-level resources that the kubelet has not reduced yet", () => {
  const status = { resources: { requests: { cpu: "3" } }, allocatedResources: { cpu: "1" } };
  expect(podInfo(pod("p", { spec: { resources: { requests: { cpu: "1" } } }, status })).requests.actual.milliCpu).toBe(3_000);
});
