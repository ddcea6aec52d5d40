import { createHash } from "node:crypto";
import type { Plan } from "../../../faults/search/index.js";

/**
 * Returns the plan's shard, counted from 1. Each shard learns its own reference, in which writes may come in another order. So the shard
 * depends only on the plan's actions, not on its position in the list or on its text, which numbers the writes.
 */
export function shardOf({ kind, actions }: Plan, shards: number): number {
  const text = JSON.stringify([kind, actions], (key, value: unknown) => (key === "owners" || key === "pods" ? undefined : value));
  return (createHash("sha256").update(text).digest().readUInt32BE() % shards) + 1;
}
