import { type KubeObject, notFound } from "../../../kube/meta/index.ts";
import type { DeleteOptions } from "../resources/index.ts";
import { atRevision, type Stored } from "../storage/index.ts";
import { planDeletion } from "./deletion.ts";
import { decodeAndConvert, getStorageCodec, writeOptions } from "./objects.ts";
import { groupResource } from "./refusals.ts";
import type { Registry } from "./registry.ts";
import type { Deleted, Lost, Target, Writer } from "./types.ts";
import type { Admit } from "./write.ts";
import { withWriteTally } from "./write-tally.ts";

/** Deletes an object, or marks it as being deleted; repeated if it was changed in between. */
export async function deleteObject(registry: Registry, target: Target, options: DeleteOptions, by: Writer, admit: Admit): Promise<Deleted> {
  const writer = withWriteTally(by);
  let marked: KubeObject | undefined;
  return registry.onStored<Deleted>(target, writer, async (found): Promise<Once> => {
    // A kubelet or controller that saw the mark may remove the object first, and even recreate it. This request still counts as deleting it.
    if (!found && marked) return { kind: "gone", object: marked };
    if (!found) throw notFound(groupResource(target), target.name);
    const old = await decodeAndConvert(target.row, found);
    if (marked && old.metadata.uid !== marked.metadata.uid) return { kind: "gone", object: marked };
    // A rejection promises that nothing was stored, so none may follow the mark. The mark has also used up any version precondition.
    const plan = planDeletion(target, old, marked ? { ...options, preconditions: {} } : options, writer.nowMs);
    if (plan.kind === "pending") return { kind: "pending", object: old };
    if (!marked) await admit({ operation: "DELETE", object: undefined, old });
    if (plan.kind === "mark") return mark(registry, target, found, plan.object, writer);
    if (writer.dryRun) return { kind: "gone", object: plan.object };
    // Watchers learn that the time is up before the object goes: kubelets and others act on the change, not on the end.
    const last = plan.isOver ? await store(registry, target, found, plan.object, writer) : found;
    if ("kind" in last) return last;
    if (plan.isOver) marked = atRevision(plan.object, last.revision);
    const written = await registry.store.delete(found.key, last.revision, writeOptions(target, writer));
    if (written.kind === "ok") await registry.hooksOf(target)?.afterDelete?.(old);
    return written.kind === "lost" ? written : { kind: "gone", object: atRevision(plan.object, written.revision) };
  });
}

type Once = Deleted | Lost;

async function mark(registry: Registry, target: Target, found: Stored, object: KubeObject, writer: Writer): Promise<Once> {
  if (writer.dryRun) return { kind: "pending", object };
  const stored = await store(registry, target, found, object, writer);
  if ("kind" in stored) return stored;
  return { kind: "pending", object: stored.revision === found.revision ? object : atRevision(object, stored.revision) };
}

/** Writes nothing where nothing changes. */
async function store(
  registry: Registry,
  target: Target,
  found: Stored,
  object: KubeObject,
  writer: Writer,
): Promise<Lost | { readonly revision: number }> {
  const encoding = getStorageCodec(target.row).encode(object, writer.work, found);
  const encoded = encoding instanceof Promise ? await encoding : encoding;
  const { value } = encoded;
  if (Buffer.compare(value, found.value) === 0) return { revision: found.revision };
  const written = await registry.store.update(found.key, found.revision, value, writeOptions(target, writer, encoded));
  return written.kind === "lost" ? written : { revision: written.revision };
}
