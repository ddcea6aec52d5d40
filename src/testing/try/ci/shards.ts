import { createHash } from "node:crypto";
import type { Plan } from "../../../faults/search/index.js";

// Splits the plans (fault scenarios) of `trimast try` among parallel CI jobs, for its `--shard` flag.

/**
 * Returns the plan's shard, counted from 1. Each job derives the plans from its own runs without faults, in which
 * writes may come in another order. So the shard depends only on the plan's actions, not on its position in the list or
 * on its description, which refers to writes by their position.
 */
export function assignShard({ kind, actions }: Plan, shardCount: number): number {
  // Omit the action fields `owners` and `pods`. Their values are observed in each job's runs without faults, and may
  // differ between jobs.
  const text = JSON.stringify([kind, actions], (key, value: unknown) => (key === "owners" || key === "pods" ? undefined : value));
  return (createHash("sha256").update(text).digest().readUInt32BE() % shardCount) + 1;
}
