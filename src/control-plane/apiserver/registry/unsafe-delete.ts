import { conflict, notFound } from "../../../kube/meta/index.ts";
import { formatOf, type Stored } from "../storage/index.ts";
import { keyOf } from "./keys.ts";
import { parseStored, storedObject, writeOptions } from "./objects.ts";
import { groupResource } from "./refusals.ts";
import type { Registry } from "./registry.ts";
import type { Target, Writer } from "./types.ts";
import { withWriteTally } from "./write-tally.ts";

/** A conversion webhook is not called, because its outage would prove nothing about the stored bytes. */
function isDecodable(target: Target, found: Stored): boolean {
  if (formatOf(found.value) === "encrypted") return false;
  try {
    const { metadata } = target.row.custom === undefined ? storedObject(target, found) : parseStored(found.value);
    return metadata !== undefined;
  } catch {
    return false;
  }
}

/** Removes an object that cannot be decoded or decrypted, without finalizers, admission or clean-up. It refuses any other object. */
export async function deleteUndecodable(registry: Registry, target: Target, by: Writer): Promise<void> {
  const writer = withWriteTally(by);
  const key = keyOf(target);
  // The cache is bypassed, because it may lack a key that has arrived since it read the value.
  const { found } = await registry.store.get(key);
  if (found === undefined) throw notFound(groupResource(target), target.name);
  const refuse = (why: string) => conflict(groupResource(target), target.name, why);
  if (isDecodable(target, found)) throw refuse("unsafe deletion is not allowed because the object is decodable from storage");
  if (writer.dryRun) return;
  const written = await registry.store.delete(key, found.revision, writeOptions(target, writer));
  if (written.kind === "lost") throw refuse("the object has changed since it was found to be undecodable");
}
