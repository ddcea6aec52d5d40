import { expect, test } from "vitest";
import { plan } from "../../../src/control-plane/controllers/podgc/plan.ts";
import type { Pod } from "../../../src/kube/api/index.ts";
import { pod } from "./objects.ts";

test("of too many finished pods the evicted ones go first, then the oldest", () => {
  const over = (name: string, ageSeconds: number, reason?: string): Pod => {
    const made = pod(name, { phase: "Failed", ageSeconds });
    return reason === undefined ? made : { ...made, status: { ...made.status, reason } };
  };
  const pods = [
    over("old", 900),
    over("new", 100),
    over("evicted", 50, "Evicted"),
    over("older", 1_000),
    over("preempted", 60, "Preempting"),
  ];
  const facts = { nodes: new Map(), gone: new Set<string>(), terminatedMax: 2 };
  expect(plan(pods, facts).map((garbage) => garbage.pod.metadata.name)).toEqual(["evicted", "older", "old"]);
});
