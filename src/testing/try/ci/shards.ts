import { createHash } from "node:crypto";
import type { Plan } from "../../../faults/search/index.js";

/**
 * From 1. Each shard learns its own reference, in which writes may come in another order. So only what the plan does decides, and neither its
 * place in the list nor its text, which numbers the writes.
 */
export function shardOf({ kind, actions }: Plan, shards: number): number {
  const text = JSON.stringify([kind, actions], (key, value: unknown) => (key === "owners" || key === "pods" ? undefined : value));
  return (createHash("sha256").update(text).digest().readUInt32BE() % shards) + 1;
}
