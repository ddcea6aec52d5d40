import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { PlanFile } from "../../../src/testing/try/plan-file.ts";
import { choosePlanBasePath, savePlanFile } from "../../../src/testing/try/saved-plans.ts";

const scenario = { setup: [], steps: ["true"], invariants: [], nodes: 0, controllers: false, restarts: true, quietMs: 1, patienceMs: 1 };
const FIRST: PlanFile = { scenario, plan: { kind: "restart", text: "it restarts", actions: [{ do: "restart", before: 1 }] } };

test("a plan that fails again keeps its name and the user's edits, and any other gets a name of its own", () => {
  const folder = mkdtempSync(join(tmpdir(), "plans-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const base = join(folder, "1");
  const save = (content: PlanFile): string => {
    const chosen = choosePlanBasePath(base, content);
    savePlanFile(`${chosen}.json`, content);
    return chosen.slice(base.length);
  };
  expect(save(FIRST)).toBe("");
  const saved = readFileSync(`${base}.json`, "utf8");
  writeFileSync(`${base}-2.json`, "no plan");
  const otherSteps = { ...FIRST, scenario: { ...scenario, steps: ["false"] } };
  const otherFault: PlanFile = { ...FIRST, plan: { ...FIRST.plan, actions: [{ do: "restart", after: 1 }] } };
  expect([{ ...FIRST, packedBaseline: "a:b" }, otherSteps, otherFault, otherSteps].map(save)).toEqual(["", "-3", "-4", "-3"]);
  expect([readFileSync(`${base}.json`, "utf8"), readFileSync(`${base}-2.json`, "utf8")]).toEqual([saved, "no plan"]);
});
