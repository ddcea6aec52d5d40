import { apiVersionOf, encodeJson, type KubeObject, StatusError, secondsText } from "../../../kube/meta/index.ts";
import { ownersAfterUpdate, type Write } from "../../../kube/patch/index.ts";
import type { KindSchema } from "../../../kube/schema/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import type { AskedConversion, Conversion, ResourceRow } from "../resources/index.ts";
import type { Exchange, Ownership } from "./exchange.ts";
import { OWNER_CONVERSIONS_MAX } from "./limits.ts";

/** Fields and their owners for every write that is no apply. */
export const fieldOwnership: Ownership = {
  updated: ({ live, object, exchange, manager }) => ownersAfterUpdate(live, object, writeOf(exchange, manager)),
};

export function writeOf(x: Exchange, manager: string): Write {
  const { row, version } = x.found;
  return {
    kind: version.schema(),
    apiVersion: apiVersionOf({ group: row.group, version: version.name }),
    manager,
    subresource: x.info.subresource,
    now: secondsText(x.nowMs),
    resetFields: (x.part?.strategy ?? row.strategy).resetFields ?? NONE,
    convert: (object, from, to) => converted(x, object, from, to),
  };
}
const NONE: Write["resetFields"] = [];

interface Form {
  readonly schema: KindSchema;
  readonly conversion: Conversion | undefined;
}
/** A version of the same objects: two built-in resources may share them, and that of a custom kind need not be served. */
function formOf(x: Exchange, apiVersion: string): Form | undefined {
  for (const [version, { group, stored }] of x.found.row.custom?.definedViews ?? [])
    if (stored !== undefined && apiVersionOf({ group, version }) === apiVersion) return { schema: stored.schema(), conversion: undefined };
  const prefix = x.found.row.stored?.prefix;
  const rows: readonly ResourceRow[] = [x.found.row, ...x.api.table.rows.filter((r) => r !== x.found.row && r.stored?.prefix === prefix)];
  for (const row of rows) {
    const version = row.versions.find((v) => apiVersionOf({ group: row.group, version: v.name }) === apiVersion);
    if (version !== undefined) return { schema: version.schema(), conversion: version.conversion };
  }
  return undefined;
}
function converted(x: Exchange, object: KubeObject, from: string, to: string): ReturnType<Write["convert"]> {
  const [source, target] = [formOf(x, from), formOf(x, to)];
  if (source === undefined || target === undefined) return undefined;
  const asked = x.found.row.custom?.definedViews.get(target.schema.gvk.version)?.stored?.convert?.asked;
  if (asked !== undefined && object.kind !== undefined) {
    const answer = answered(x, asked, object);
    // An apply converts to each manager's version and back, so an approximation would prune the fields that such a version lacks.
    if (asked.isApproximate(answer)) return { object: { ...object, apiVersion: to }, kind: x.found.version.schema() };
    return { object: answer, kind: target.schema };
  }
  const stored = oneOf(source.conversion?.toStored([object])) ?? object;
  const shown = oneOf(target.conversion?.fromStored([stored])) ?? stored;
  return { object: { ...shown, apiVersion: to }, kind: target.schema };
}
/** Conversions of built-in kinds answer at once. */
function oneOf(objects: ReturnType<Conversion["toStored"]> | undefined): KubeObject | undefined {
  return objects === undefined || objects instanceof Promise ? undefined : objects[0];
}

// ---------------------------------------------------------------- versions that a webhook converts

/** By the version and the text of what was asked for, for each request. */
const answers = new WeakMap<Exchange, Map<string, KubeObject>>();
/** Ends a computation that needs an answer of a webhook. */
class Unanswered extends Error {
  override readonly name = "Unanswered";
  readonly ask: () => Promise<void>;
  constructor(ask: () => Promise<void>) {
    super("a conversion webhook has to be asked first");
    this.ask = ask;
  }
}
function answered(x: Exchange, asked: AskedConversion, object: KubeObject): KubeObject {
  if (object.apiVersion === asked.apiVersion) return object;
  const known = answers.get(x) ?? new Map<string, KubeObject>();
  answers.set(x, known);
  const key = `${asked.apiVersion} ${encodeJson(object)}`;
  const answer = known.get(key);
  if (answer !== undefined) return answer;
  throw new Unanswered(async () => void known.set(key, (await asked.toShown([object], x.work))[0] as KubeObject));
}

/**
 * Computes which managers own the fields of an object. Owners in other versions need it in those. Where a webhook converts, the computation, which has no
 * effects, begins again with each of its answers.
 */
export function withOwnersOf<T>(x: Exchange, compute: () => T): Soon<T> {
  return x.found.row.stored?.convert?.asked === undefined ? compute() : computeWithAnswers(compute);
}
async function computeWithAnswers<T>(compute: () => T): Promise<T> {
  for (let asked = 0; ; asked++) {
    try {
      return compute();
    } catch (error) {
      if (!(error instanceof Unanswered) || asked === OWNER_CONVERSIONS_MAX) throw error;
      await error.ask();
    }
  }
}

/**
 * Updates the field owners for a write other than an apply, which must never fail because of them: if a conversion webhook is down, users
 * must still be able to remove a finalizer. The stored owners are then kept, as in `UpdateNoErrors` of Kubernetes 1.36. Earlier releases
 * drop them.
 */
export function keepingOwners(
  x: Exchange,
  { live, object }: { readonly live: KubeObject | undefined; readonly object: KubeObject },
  compute: () => KubeObject,
): Soon<KubeObject> {
  const untracked = (error: unknown): KubeObject => {
    x.work.check();
    const { managedFields: _, ...metadata } = object.metadata;
    const fields = { resource: x.found.row.resource, name: metadata.name, why: String(error) };
    // A webhook that is down would flood the log, so it is only logged at debug level. Any other error is a bug.
    x.api.log[error instanceof StatusError ? "debug" : "error"]("cannot update managedFields", fields);
    const managedFields = live?.metadata.managedFields;
    return { ...object, metadata: managedFields === undefined ? metadata : { ...metadata, managedFields } };
  };
  try {
    const owned = withOwnersOf(x, compute);
    return owned instanceof Promise ? owned.catch(untracked) : owned;
  } catch (error) {
    return untracked(error);
  }
}
