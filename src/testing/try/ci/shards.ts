import { createHash } from "node:crypto";
import type { Plan } from "../../../faults/search/index.ts";
import { encodeJson } from "../../../lib/base/index.ts";

// Splits the plans (fault scenarios) of `trimast try` among parallel CI jobs, for its `--shard` flag.

/**
 * Returns the plan's shard, counted from 1. Each job generates the list of plans itself, from baseline runs of the test without faults,
 * and the order of writes in these runs may differ between jobs. The shard therefore depends only on the plan's kind and actions. It
 * must not depend on the plan's position in the list, or on its description, which refers to writes by their position.
 */
export function assignShard({ kind, actions }: Plan, shardCount: number): number {
  // Omit the action fields `owners` and `pods`. Their values come from the baseline runs, and may differ between jobs.
  const text = encodeJson([kind, actions], (key, value: unknown) => (key === "owners" || key === "pods" ? undefined : value));
  return (createHash("sha256").update(text).digest().readUInt32BE() % shardCount) + 1;
}
