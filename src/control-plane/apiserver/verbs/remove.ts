import { badRequest, invalid, type KubeObject, type StatusError } from "../../../kube/meta/index.ts";
import { DecodeError, kindSchema, readBody } from "../../../kube/schema/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import { type Deleted, deleteObject, deleteUndecodable, fromStored, getStorageCodec } from "../registry/index.ts";
import type { DeleteOptions } from "../resources/index.ts";
import { admitMutating, validating } from "./admit.ts";
import { yamlBodyOf } from "./body.ts";
import { type Exchange, targetOf, writerOf } from "./exchange.ts";
import { list, listResponse } from "./list.ts";
import { bodyFormat } from "./negotiation.ts";
import { checkDeleteOptions, deleteOptionsOfQuery, listOptions, optionsInvalid, UNSAFE_DELETION } from "./options.ts";
import { objectResponse, outputOf, valueResponse } from "./respond.ts";

/** A body with options, of meta.k8s.io or of the kind's own group; or the query's. */
async function readDeleteOptions(x: Exchange): Promise<DeleteOptions> {
  const bytes = await x.request.body();
  if (bytes.length === 0) return checkDeleteOptions(deleteOptionsOfQuery(x.info.query));
  const format = bodyFormat(x.request.header("content-type"));
  const kind =
    kindSchema({ group: "", version: "v1", kind: OPTIONS }) ?? kindSchema({ group: "meta.k8s.io", version: "v1", kind: OPTIONS });
  if (!kind) throw badRequest("DeleteOptions are not known");
  try {
    const body = format === "yaml" ? await yamlBodyOf(x, bytes) : readBody(bytes, format);
    if (body.kind !== "" && body.kind !== OPTIONS) throw otherKind(body.kind, body.apiVersion);
    const { object } = body.decode(kind, { fieldValidation: "ignore" });
    return checkDeleteOptions(object as unknown as DeleteOptions);
  } catch (error) {
    throw error instanceof DecodeError ? badRequest(error.message) : error;
  }
}

async function deleteOptions(x: Exchange): Promise<DeleteOptions> {
  const options = await readDeleteOptions(x);
  x.onDeleteOptions?.({ isDryRun: isDryRun(options) });
  const isJob = x.found.row.group === "batch" && x.found.row.resource === "jobs";
  if (isJob && options.propagationPolicy === undefined && options.orphanDependents === undefined) x.warnings.add(ORPHANS_BY_DEFAULT);
  return options;
}

const OPTIONS = "DeleteOptions";
/** Such as the object itself, sent along by mistake: it may be another one than the address names. */
const otherKind = (kind: string, apiVersion: string): StatusError =>
  badRequest(`the body of a DELETE holds ${OPTIONS}, not ${[apiVersion, kind].filter(Boolean).join(" ")}`);

const ORPHANS_BY_DEFAULT =
  "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning";

export async function deleteVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const options = await deleteOptions(x);
  if (options[UNSAFE_DELETION]) return valueResponse(x, (await deleteUnsafely(x, options)) as never, { ...output, as: "object" }, 200);
  await admitDeletion(x, x.info.name, options);
  const deleted = await deleteOne(x, options, x.info.name);
  const code = deleted.kind === "pending" && options.orphanDependents === false ? 202 : 200;
  if (deleted.kind === "gone" && x.found.row.strategy.deleteAnswers !== "object") {
    return valueResponse(x, success(x, deleted.object) as never, { ...output, as: "object" }, code);
  }
  const [object] = await fromStored(x.found.row, x.found.version, [deleted.object], x.work);
  return objectResponse(x, object as KubeObject, output, code);
}

/** It needs a verb of its own, because it bypasses finalizers and admission. */
async function deleteUnsafely(x: Exchange, options: DeleteOptions) {
  x.annotate?.("apiserver.k8s.io/unsafe-delete-ignore-read-error", "");
  await x.api.authorize?.(x, "unsafe-delete-ignore-read-errors");
  await deleteUndecodable(x.api.registry, targetOf(x), writerOf(x, { fieldManager: "", dryRun: isDryRun(options) }));
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: { name: x.info.name, kind: x.found.row.kind },
    code: 200,
  };
}

const isDryRun = (options: DeleteOptions): boolean => (options.dryRun ?? []).length > 0;
const admitDeletion = (x: Exchange, name: string, options: DeleteOptions): Soon<void> =>
  admitMutating(x, { operation: "DELETE", name, object: undefined, old: undefined, dryRun: isDryRun(options), options });

/** `admitted`: the object's name for admission. */
function deleteOne(x: Exchange, options: DeleteOptions, admitted: string): Promise<Deleted> {
  const dryRun = isDryRun(options);
  const admit = validating(x, { name: admitted, dryRun, options });
  return deleteObject(x.api.registry, targetOf(x), options, writerOf(x, { fieldManager: "", dryRun }), admit);
}

function success(x: Exchange, object: KubeObject) {
  const { row } = x.found;
  const { name, uid } = object.metadata;
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: { name, ...(row.group === "" ? {} : { group: row.group }), kind: row.resource, uid },
  };
}

/** Of one request: their writes share the log's batches. */
const DELETES_AT_ONCE = 16;

/** Each object that the selectors choose is deleted as by itself. After the first refusal, which is the answer, no other is begun. */
export async function deleteCollectionVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const selection = listOptions(x.info.query, false);
  const options = await deleteOptions(x);
  if (options[UNSAFE_DELETION])
    throw optionsInvalid(OPTIONS, [
      invalid(UNSAFE_DELETION, true, "is not allowed with DELETECOLLECTION, try again after removing the option"),
    ]);
  // Admission knows no names here: the whole collection is deleted by one request.
  await admitDeletion(x, "", options);
  const listed = await list(x, selection);
  const { decode } = getStorageCodec(x.found.row);
  const refusals: unknown[] = [];
  const left = listed.items.values();
  const lane = async (): Promise<void> => {
    for (const item of left) {
      if (refusals.length > 0) return;
      const { name, namespace } = item.object(decode).metadata;
      const one: Exchange = { ...x, info: { ...x.info, name: name ?? "", namespace: namespace ?? "" } };
      await deleteOne(one, options, "").catch((error: unknown) => isGone(error) || refusals.push(error));
    }
  };
  await Promise.all(Array.from({ length: DELETES_AT_ONCE }, lane));
  if (refusals.length > 0) throw refusals[0];
  return listResponse(x, listed, output);
}
const isGone = (error: unknown): boolean => (error as Partial<StatusError>).status?.reason === "NotFound";
