import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { familiesText } from "../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { ClaimDisks } from "../../../src/node/kubelet/telemetry/index.ts";
import { sumOf } from "../../kit/samples.ts";

test("a claim's file system is shown once, as long as a pod uses it", async () => {
  const disks = new ClaimDisks(createNodeClock());
  const claim = { namespace: "a", name: "data", path: tmpdir() };
  const gone = { namespace: "a", name: "gone", path: "/not/there" };
  const page = familiesText(await disks.families([claim, claim, gone]));
  expect(page.match(/^kubelet_volume_stats_capacity_bytes\{/gm)).toHaveLength(1);
  const of = (what: string): number => sumOf(page, [`kubelet_volume_stats_${what}`, 'persistentvolumeclaim="data"']) ?? 0;
  expect(of("capacity_bytes")).toBeGreaterThan(of("used_bytes"));
  expect(of("inodes")).toBe(of("inodes_used") + of("inodes_free"));
  expect(familiesText(await disks.families([]))).not.toContain("data");
});
