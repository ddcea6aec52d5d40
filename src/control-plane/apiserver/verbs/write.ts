import { badRequest, conflict, copyFields, copyJson, type Json, type KubeObject, type StatusError } from "../../../kube/meta/index.ts";
import { ownersProblem } from "../../../kube/patch/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { ParentObject } from "../admission/types.ts";
import type { ApiResponse } from "../chain/index.ts";
import { type Change, decodeAndConvert, fromStored, groupResource, prefixOf, type Saved, type Target } from "../registry/index.ts";
import type { Abortable, AskedConversion, ResourceRow } from "../resources/index.ts";
import type { Parent } from "../storage/index.ts";
import { admitMutating, validating } from "./admit.ts";
import { bodyObject } from "./body.ts";
import { asSent } from "./emptied.ts";
import { type Exchange, managerOf, targetOf, writerOf } from "./exchange.ts";
import { type WriteOptions, writeOptions } from "./options.ts";
import { keepingOwners } from "./ownership.ts";
import { isLarge, pause } from "./pieces.ts";
import { objectResponse, outputOf, storedResponse } from "./respond.ts";

/** POST to a collection. */
export async function createVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const options = writeOptions(x.info.query, "CreateOptions");
  const sent = await bodyObject(x, x.found.version.schema(), options.fieldValidation);
  wipeSystemFields(sent);
  checkNamespace(x, sent);
  // A custom object may be posted to its own path. Kubernetes also accepts any other name, although it authorized only this one.
  if (x.info.name !== "" && x.info.subresource === "") checkName(x, sent);
  dropRepeatedOwners(x, sent);
  return saved(x, await write(x, options, { on: "nothing", merge: () => owners(x, undefined, sent, options) }), output);
}

/** PUT to a name. */
export async function updateVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const options = writeOptions(x.info.query, "UpdateOptions");
  const sent = await bodyObject(x, x.found.version.schema(), options.fieldValidation);
  checkNamespace(x, sent);
  checkName(x, sent);
  dropRepeatedOwners(x, sent);
  const merge = (live: KubeObject | undefined): Soon<KubeObject> => {
    checkStored(targetOf(x), live, { uid: sent.metadata.uid });
    // What is sent may be needed again, after a lost race.
    const copy = copyFields(sent);
    copy.metadata = copyFields(sent.metadata);
    return live === undefined ? authorizeCreation(x).then(() => owners(x, live, copy, options)) : owners(x, live, copy, options);
  };
  const createMissing = x.found.row.strategy.createOnUpdate === true;
  return saved(x, await write(x, options, { on: createMissing ? "either" : "object", merge, keepsLive: true }), output);
}

/** An update or apply that creates its object needs the right to create. A right to the status alone must not be enough to choose a spec. */
export async function authorizeCreation(x: Exchange): Promise<void> {
  await x.api.authorize?.(x, "create");
  if (x.part !== undefined) await x.api.authorize?.({ ...x, info: { ...x.info, subresource: "" } }, "create");
}

/** Writes one object with the admission of the request. */
export function write(x: Exchange, options: WriteOptions, change: Pick<Change, "on" | "merge" | "keepsLive">): Promise<Saved> {
  const { name } = x.info;
  const { dryRun } = options;
  const parents = new Map<string, Parent>();
  const createWithin = (object: ParentObject): void => {
    const parent = storedParent(x, object);
    parents.set(parent.key, parent);
  };
  const mutate: Change["mutate"] = (object, old) => {
    const operation = old ? "UPDATE" : "CREATE";
    const about = { operation, name: name || (object.metadata.name ?? ""), object, old, dryRun, createWithin } as const;
    const { managedFields } = object.metadata;
    return whenAvailable(admitMutating(x, about), () => {
      if (object.metadata.managedFields !== managedFields) keepReadableOwners(x, object, managedFields);
      checkNamespace(x, object);
      dropRepeatedOwners(x, object, " after mutating admission happens");
    });
  };
  const pauses = isLarge(x) ? { pause: () => pause(x) } : undefined;
  return x.api.registry.write(
    targetOf(x),
    { ...change, mutate, parents, admit: validating(x, { name, dryRun }), ...pauses },
    writerOf(x, options),
  );
}

function storedParent(x: Exchange, { group, resource, name, revision, check }: ParentObject): Parent {
  const row = x.api.table.row(group, resource) as ResourceRow;
  const key = `${prefixOf({ row, namespace: "" })}${name}`;
  return { key, revision, check: (current) => whenAvailable(current && decodeAndConvert(row, current), check) };
}

export function saved(x: Exchange, result: Saved, output: ReturnType<typeof outputOf>): Soon<ApiResponse> {
  const code = result.created ? 201 : 200;
  const asStored = result.stored && storedResponse(x, result.stored, output, code);
  if (asStored) return asStored;
  const { row, version } = x.found;
  return whenAvailable(asReadBack(x, result), (read) =>
    whenAvailable(fromStored(row, version, [read], x.work), ([object]) => objectResponse(x, object as KubeObject, output, code)),
  );
}

/** A custom object is answered as it will be read: stored in one version, with the defaults of what was left out of it. */
function asReadBack({ found: { row }, work }: Exchange, { object, stored }: Saved): Soon<KubeObject> {
  const convert = row.stored?.convert;
  if (convert === undefined) return object;
  if (convert.asked === undefined) return convert.read(convert.write(copyJson(object as Json) as KubeObject));
  work.check();
  return stored === undefined ? convertedBack(convert.asked, object, work) : decodeAndConvert(row, stored);
}
/** Converts an object to the stored version and back, for a write that stored nothing. */
async function convertedBack({ toStorage, toShown }: AskedConversion, object: KubeObject, work: Abortable): Promise<KubeObject> {
  const stored = await toStorage(object, work);
  return (await toShown([stored], work))[0] as KubeObject;
}

/** Returns the object with its field owners after this write. The owners that the client sent count only as far as the tracker allows. */
export function owners(x: Exchange, live: KubeObject | undefined, object: KubeObject, options: WriteOptions): Soon<KubeObject> {
  const manager = managerOf(x, options.fieldManager);
  const settled = x.found.row.strategy.settled?.(object) ?? object;
  const { ownership } = x.api;
  if (ownership) {
    const shown = asSent(x, settled);
    const owned = keepingOwners(x, { live, object: shown }, () => ownership.updated({ live, object: shown, exchange: x, manager }));
    return shown === settled ? owned : whenAvailable(owned, ({ metadata }) => ({ ...settled, metadata }));
  }
  const { managedFields: _, ...metadata } = settled.metadata;
  return { ...settled, metadata };
}

const SYSTEM_FIELDS = ["uid", "selfLink", "deletionTimestamp", "deletionGracePeriodSeconds"] as const;
function wipeSystemFields(object: KubeObject): void {
  const { metadata } = object;
  for (const field of SYSTEM_FIELDS) if (metadata[field] !== undefined) delete metadata[field];
  metadata.creationTimestamp = null;
}

export function checkNamespace(x: Exchange, object: KubeObject): void {
  const given = object.metadata.namespace ?? "";
  const expected = x.found.row.namespaced ? x.info.namespace : "";
  if (given === expected || expected === "") return;
  if (given === "") {
    object.metadata.namespace = expected;
    return;
  }
  throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
}
export function checkName(x: Exchange, object: KubeObject): void {
  const given = object.metadata.name ?? "";
  if (given === "") throw badRequest(`the name of the object (${x.info.name} based on URL) was undeterminable: name must be provided`);
  if (given !== x.info.name) {
    throw badRequest(`the name of the object (${given}) does not match the name on the URL (${x.info.name})`);
  }
}

/** What a body says of the stored object are preconditions: its uid, and for some requests its revision. */
export function checkStored(
  target: Target,
  live: KubeObject | undefined,
  { uid, resourceVersion }: { readonly uid?: string | undefined; readonly resourceVersion?: string | undefined },
): void {
  // An absent object fails the preconditions too, or an update would bring back an object that was deleted.
  const metadata = live?.metadata ?? {};
  if (uid && metadata.uid !== uid) throw failedPrecondition(target, "UID", uid, metadata.uid);
  if (resourceVersion && metadata.resourceVersion !== resourceVersion)
    throw failedPrecondition(target, "ResourceVersion", resourceVersion, metadata.resourceVersion);
}
function failedPrecondition(target: Target, what: string, sent: string, stored = ""): StatusError {
  const prefix = target.row.stored?.prefix ?? "";
  const key = `${prefix}${target.row.namespaced ? `${target.namespace}/` : ""}${target.name}`;
  const failed = `Precondition failed: ${what} in precondition: ${sent}, ${what} in object meta: ${stored}`;
  const why = `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0, AdditionalErrorMsg: ${failed}`;
  return conflict(groupResource(target), target.name, why);
}

/** Admission may leave owners of fields that cannot be read: then those from before it count. */
function keepReadableOwners(x: Exchange, { metadata }: KubeObject, before: KubeObject["metadata"]["managedFields"]): void {
  const why = ownersProblem(metadata.managedFields ?? []);
  if (why === undefined) return;
  if (before === undefined) delete metadata.managedFields;
  else metadata.managedFields = before;
  x.warnings.add(
    `.metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; please fix your requests: ${why}`,
  );
}
/** The same owner twice counts once, with a warning. */
export function dropRepeatedOwners(x: Exchange, object: KubeObject, when = ""): void {
  const given = object.metadata.ownerReferences;
  if (!given || given.length < 2) return;
  const seen = new Set<string>();
  const kept = given.filter((o) => {
    const text = JSON.stringify([o.apiVersion, o.kind, o.name, o.uid, o.controller, o.blockOwnerDeletion]);
    return !seen.has(text) && seen.add(text);
  });
  if (kept.length === given.length) return;
  const uids = [...new Set(given.filter((o, i) => given.findIndex((p) => p.uid === o.uid) !== i).map((o) => o.uid))];
  x.warnings.add(
    `.metadata.ownerReferences contains duplicate entries${when}; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: [${uids.join(" ")}]`,
  );
  object.metadata.ownerReferences = kept;
}
