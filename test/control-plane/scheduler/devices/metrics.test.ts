import { expect, test } from "vitest";
import { DeviceMetrics } from "../../../../src/control-plane/scheduler/device-metrics.ts";
import type { ResourceClaim } from "../../../../src/kube/api/index.ts";

const claimOf = (...results: object[]) => ({ status: { allocation: { devices: { results } } } }) as unknown as ResourceClaim;

test("waits count for each device, and allocations only where a device has conditions", () => {
  const metrics = new DeviceMetrics();
  metrics.created("success");
  metrics.created("success");
  metrics.created("failure");
  const claim = claimOf({ driver: "a.dev", bindingConditions: ["Attached"] }, { driver: "b.dev" });
  metrics.waited("default-scheduler", [claim], "success", 1_500);
  metrics.waited("default-scheduler", [claim], "timeout", 600_000);
  const lines = metrics.families().flatMap((family) => family.lines);
  expect(lines.filter((line) => !/_bucket|_sum/.test(line))).toEqual([
    'dynamic_resource_allocation_resourceclaim_creates_total{status="success",admin_access="false",owner_api_group="",owner_api_kind="Pod"} 2',
    'dynamic_resource_allocation_resourceclaim_creates_total{status="failure",admin_access="false",owner_api_group="",owner_api_kind="Pod"} 1',
    ...["success", "timeout"].map(
      (status) => `scheduler_dra_bindingconditions_allocations_total{profile="default-scheduler",driver="a.dev",status="${status}"} 1`,
    ),
    ...["success", "timeout"].flatMap((status) =>
      ["a", "b"].map(
        (name) =>
          `scheduler_dra_bindingconditions_wait_duration_seconds_count{profile="default-scheduler",driver="${name}.dev",status="${status}"} 1`,
      ),
    ),
  ]);
});
