import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { needing } from "../../../kit/needs.ts";
import { DATA, MISSING_DATA } from "../../../kube/schema/data.ts";

const SCRIPT = resolve(import.meta.dirname, "../../../../scripts/generate-bootstrap.ts");

needing(MISSING_DATA).test("the first objects are those of a fresh Kubernetes", () => {
  const folder = DATA ?? "";
  const file = readdirSync(folder).find((name) => name.startsWith("bootstrap-")) ?? "";
  const { status, stderr } = spawnSync(process.execPath, [SCRIPT, join(folder, file), "--check"], { encoding: "utf8" });
  expect(stderr).toBe("");
  expect(status).toBe(0);
});

test("without an input the script says which one it needs", () => {
  const { status, stderr } = spawnSync(process.execPath, [SCRIPT], { encoding: "utf8" });
  expect(stderr).toContain("kubectl get clusterroles,");
  expect(status).toBe(2);
});
