import { copyFields, copyJson, equalJson, internalError, type Json, type KubeObject, notFound } from "../../../kube/meta/index.ts";
import { type Soon, stage, whenAvailable } from "../../../lib/host/index.ts";
import type { AdmissionRequest } from "../admission/types.ts";
import { atRevision, CachedObject, type Encoded, type ObjectStore, type Parent, type Stored, withoutRevision } from "../storage/index.ts";
import { checkChanged, checkNew } from "./checks.ts";
import { keyOf } from "./keys.ts";
import { decodeAndConvert, fromStored, getStorageCodec, parseStored, reusable, toStored, writeOptions } from "./objects.ts";
import { diesWithUpdate, type NewParts, nameNew, prepareChanged, prepareNew } from "./prepare.ts";
import { checkRevision, echoed, groupResource, revisionOnCreate } from "./refusals.ts";
import type { Lost, Reservation, RowHooks, Saved, Target, Writer } from "./types.ts";
import { type TalliedWriter, withWriteTally } from "./write-tally.ts";

/** Validating admission, called with the complete object; throws a StatusError to refuse it. */
export type Admit = (request: Pick<AdmissionRequest, "operation" | "object" | "old">) => Soon<void>;

/** What one request does to one object. Each function may answer later, and is called again if another write was faster. */
export interface Change {
  /** What has to be there before: nothing, the object, or either. */
  readonly on: "nothing" | "object" | "either";
  /** The object as it is to be, from the one that is there. Both are in the version of the target. */
  readonly merge: (shown: KubeObject | undefined) => Soon<KubeObject>;
  /** `merge` does not change the object that it gets, which is shared, so it needs no copy. */
  readonly keepsLive?: boolean;
  /** Mutating admission, in the stored version. Changes `object`. */
  readonly mutate?: (object: KubeObject, live: KubeObject | undefined) => Soon<void>;
  readonly admit?: Admit;
  /** Holds the parents that admission found for a new object, by key. `mutate` fills it. */
  readonly parents?: ReadonlyMap<string, Parent>;
  /** For work on a large object: lets other requests run between two stages. */
  readonly pause?: (() => Promise<void>) | undefined;
}

/** What the stages need besides the write. */
export interface WriteParts extends NewParts {
  readonly store: ObjectStore;
  readonly hooks: RowHooks | undefined;
}

/** One write on its way through the stages, with what they learned. */
export class Write {
  readonly target: Target;
  readonly change: Change;
  readonly writer: TalliedWriter;
  /** What is stored: the bytes, the object, and the object in the version of the target. */
  found: Stored | undefined;
  live: KubeObject | undefined;
  shown: KubeObject | undefined;
  /** What is wanted, until admission has changed it. */
  wanted: KubeObject | undefined;
  /** The write's own, to be completed in place. */
  object: KubeObject | undefined;
  reserved: Reservation | undefined;

  constructor(target: Target, change: Change, writer: Writer) {
    this.target = target;
    this.change = change;
    this.writer = withWriteTally(writer);
  }
}

/** Ends the write, or returns undefined for the next stage. Throws a StatusError to refuse. */
type Stage = (write: Write, parts: WriteParts) => Soon<Saved | Lost | undefined>;

const live: Stage = (write) =>
  whenAvailable(write.found && decodeAndConvert(write.target.row, write.found), (object) => show(write, object));
const show = (write: Write, object: KubeObject | undefined): Soon<undefined> => {
  const { target, change } = write;
  write.live = object;
  write.shown = undefined;
  if (object === undefined) {
    if (change.on === "object") throw notFound(groupResource(target), target.name);
    return undefined;
  }
  const own = change.keepsLive ? object : (copyJson(object as Json) as KubeObject);
  return whenAvailable(fromStored(target.row, target.version, [own], write.writer.work), ([shown]) => {
    write.shown = shown;
    return undefined;
  });
};

const merge: Stage = (write) => whenAvailable(write.change.merge(write.shown), (object) => wants(write, object));

const convert: Stage = (write) =>
  whenAvailable(toStored(write.target.row, write.target.version, write.wanted as KubeObject, write.writer.work), (object) =>
    wants(write, object),
  );

const mutate: Stage = ({ change, wanted, live: old }) => next(change.mutate?.(wanted as KubeObject, old));

/** What the system decides: the name, external resources, metadata, and what the kind's strategy fills in. */
const prepare: Stage = (write, { hooks: ofKind, shared, ids }) => {
  const { target, writer, found } = write;
  // A status reserves nothing, unless it creates its object.
  const hooks = target.part === undefined || found === undefined ? ofKind : undefined;
  const object = withOwnMetadata(write.wanted as KubeObject);
  write.object = object;
  if (write.live === undefined || found === undefined) {
    nameNew(target, object, ids);
    return onceReserved(write, hooks?.beginCreate?.(object, writer), () => prepareNew(target, object, writer, { shared, ids }));
  }
  const old = write.live;
  checkRevision(target, object, found.revision);
  return onceReserved(write, hooks?.beginUpdate?.(object, old, writer), () => prepareChanged(target, object, old, writer, ids));
};

const validate: Stage = ({ target, writer, live: old, object }) => {
  if (old === undefined) checkNew(target, object as KubeObject, writer);
  else checkChanged(target, object as KubeObject, old, writer);
  return undefined;
};

const admit: Stage = ({ change, live: old, object }) =>
  next(change.admit?.({ operation: old === undefined ? "CREATE" : "UPDATE", object, old }));

const store: Stage = (write, parts) => {
  const object = write.object as KubeObject;
  if (write.live === undefined || write.found === undefined) return storeNew(write, object, parts);
  if (diesWithUpdate(object, write.live, write.target)) return remove(write, write.found, object, parts);
  return storeChanged(write, write.found, object, parts);
};

/** The way of a write, from what is stored to what is stored then. `together`: see the host's `stage`. */
const STAGES = [
  { name: "live", run: live, together: true },
  { name: "merge", run: merge },
  { name: "convert", run: convert },
  { name: "mutate", run: mutate },
  { name: "prepare", run: prepare, together: true },
  { name: "validate", run: validate },
  { name: "admit", run: admit },
  { name: "store", run: store, together: true },
] as const satisfies readonly { readonly name: string; readonly run: Stage; readonly together?: true }[];

/** Attempts the write once, starting at stage `from`. Reservations are kept only if the write succeeded or may have. */
export async function attempt(write: Write, parts: WriteParts, from: (typeof STAGES)[number]["name"] = "live"): Promise<Saved | Lost> {
  const outcome = await through(write, parts, from).catch(async (error: unknown) => {
    // If the revert fails too, the resource's owner finds the reservation later. Report the first error.
    if (!write.writer.tally.mayBeStored) await write.reserved?.revert().catch(nothing);
    throw error;
  });
  if (write.reserved !== undefined) await (outcome.kind === "saved" ? write.reserved.commit() : write.reserved.revert());
  return outcome;
}

async function through(write: Write, parts: WriteParts, from: string): Promise<Saved | Lost> {
  const { pause } = write.change;
  write.reserved = undefined;
  for (let i = STAGES.findIndex(({ name }) => name === from); i < STAGES.length; i++) {
    const { run, together } = STAGES[i] as { readonly run: Stage; readonly together?: true };
    if (pause !== undefined) await pause();
    else if (together) await stage;
    write.writer.work?.check();
    const ended = run(write, parts);
    const outcome = ended instanceof Promise ? await ended : ended;
    if (outcome !== undefined) return outcome;
  }
  throw internalError("a write ended without an outcome");
}

// ---------------------------------------------------------------- parts of stages

const nothing = (): undefined => undefined;
const next = (done: Soon<void>): Soon<undefined> => (done instanceof Promise ? done.then(nothing) : undefined);

function wants(write: Write, object: KubeObject): undefined {
  write.wanted = object;
}

function onceReserved(write: Write, reserving: Promise<Reservation> | undefined, then: () => void): Soon<undefined> {
  if (reserving === undefined) return then() as undefined;
  return reserving.then((reserved) => {
    write.reserved = reserved;
    then();
    return undefined;
  });
}

async function storeNew({ target, change, writer, wanted }: Write, object: KubeObject, { store }: WriteParts): Promise<Saved | Lost> {
  const key = keyOf(target, object.metadata.name);
  const given = wanted?.metadata.resourceVersion ?? "";
  if (writer.dryRun) {
    const { found } = await store.get(key);
    return found ? { kind: "lost", current: found } : { kind: "saved", object: echoed(object, given), created: true };
  }
  // An update that creates its object ignores the version.
  if (change.on === "nothing" && given !== "" && given !== "0") throw revisionOnCreate();
  const encoding = getStorageCodec(target.row).encode(object, writer.work);
  const encoded = encoding instanceof Promise ? await encoding : encoding;
  const { value } = encoded;
  const outcome = await store.create(key, value, writeOptions(target, writer, encoded), [...(change.parents?.values() ?? [])]);
  if (outcome.kind === "lost") return outcome;
  const { revision } = outcome;
  return {
    kind: "saved",
    object: written(object, revision),
    created: true,
    stored: new CachedObject({ key, value, revision }, reusable(target, encoded)),
  };
}

async function storeChanged(write: Write, found: Stored, object: KubeObject, { store }: WriteParts): Promise<Saved | Lost> {
  const { target, writer, live: old } = write;
  const encoding = getStorageCodec(target.row).encode(object, writer.work, found);
  const encoded = encoding instanceof Promise ? await encoding : encoding;
  const { value } = encoded;
  // What is equal is not written: no new revision, no event. Unless it is to be encrypted anew.
  const isThere =
    found.isStale !== true &&
    isSame(found, old, { value, object }) &&
    (reusable(target, encoded) !== undefined || isStored(found, encoded));
  if (writer.dryRun || isThere) return { kind: "saved", object: written(object, found.revision), created: false };
  await stage;
  const outcome = await store.update(found.key, found.revision, value, writeOptions(target, writer, encoded));
  if (outcome.kind === "lost") return outcome;
  const { revision } = outcome;
  const stored = new CachedObject({ key: found.key, value, revision }, reusable(target, encoded));
  return { kind: "saved", object: written(object, revision), created: false, stored };
}

/** The order of keys says nothing: defaults and clients add them in different ones. In another order the same object has as many bytes. */
function isSame(found: Stored, old: KubeObject | undefined, now: Pick<Encoded, "value" | "object">): boolean {
  // The cache makes the bytes of a value only when they are asked for.
  const size = found instanceof CachedObject ? found.size : found.value.length;
  if (size !== now.value.length || old === undefined) return false;
  return Buffer.compare(found.value, now.value) === 0 || equalJson(withoutRevision(old) as Json, withoutRevision(now.object) as Json);
}

/** In the version of the store: an equal object that is stored in an older one is written, which is how clients migrate them. */
const isStored = ({ value }: Stored, now: Encoded): boolean =>
  value.length === now.value.length &&
  (Buffer.compare(value, now.value) === 0 || equalJson(parseStored(value) as Json, now.object as Json));

/** An update can be the last thing that a deletion waited for. */
async function remove({ target, writer }: Write, found: Stored, object: KubeObject, { store, hooks }: WriteParts): Promise<Saved | Lost> {
  const gone = { kind: "saved", object: atRevision(object, found.revision), created: false } as const;
  if (writer.dryRun) return gone;
  const outcome = await store.delete(found.key, found.revision, writeOptions(target, writer));
  if (outcome.kind === "lost") return outcome;
  await hooks?.afterDelete?.(object);
  return { ...gone, object: atRevision(object, outcome.revision) };
}

/** The write's own, to be completed in place. */
function withOwnMetadata(object: KubeObject): KubeObject {
  const own = copyFields(object);
  own.metadata = copyFields(object.metadata);
  return own;
}
/** The object that was written; the caller owns it. */
function written(object: KubeObject, revision: number): KubeObject {
  object.metadata.resourceVersion = String(revision);
  return object;
}
