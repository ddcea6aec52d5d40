import { conflict, failure, type KubeObject } from "../../../kube/meta/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import { groupResource } from "../registry/index.ts";
import { applyVerb } from "./apply.ts";
import { type Exchange, targetOf } from "./exchange.ts";
import { unknownFormat } from "./negotiation.ts";
import { type WriteOptions, writeOptions } from "./options.ts";
import { type GivenPatch, type PatchForm, patchedObject, readPatch } from "./patch-forms.ts";
import { outputOf } from "./respond.ts";
import { checkName, checkNamespace, owners, saved, write } from "./write.ts";

const FORMS: Readonly<Record<string, PatchForm | "apply">> = {
  "application/json-patch+json": "json",
  "application/merge-patch+json": "merge",
  "application/strategic-merge-patch+json": "strategic",
  "application/apply-patch+yaml": "apply",
};

/** PATCH of one object in one of four forms. */
export async function patchVerb(x: Exchange): Promise<ApiResponse> {
  const form = patchFormOf(x);
  const output = outputOf(x);
  const options = (): WriteOptions => writeOptions(x.info.query, "PatchOptions", form === "apply");
  if (form === "apply") {
    const body = await x.request.body();
    return applyVerb(x, { body, options: options(), output });
  }
  const checkedOptions = options();
  const read = readPatch(x);
  const patch: GivenPatch = { form, read: read instanceof Promise ? await read : read, options: checkedOptions };
  const merge = (live: KubeObject | undefined): Soon<KubeObject> => patched(x, live as KubeObject, patch);
  return saved(x, await write(x, patch.options, { on: "object", merge, keepsLive: true }), output);
}

/** Custom kinds have no patch strategies. */
export function patchFormOf(x: Exchange): PatchForm | "apply" {
  const type = (x.request.header("content-type") ?? "").split(";")[0]?.trim() ?? "";
  const isBuiltin = x.found.version.schema().protobuf;
  const accepted = Object.keys(FORMS).filter((f) => isBuiltin || FORMS[f] !== "strategic");
  const form = accepted.includes(type) ? FORMS[type] : undefined;
  if (form !== undefined) return form;
  throw isBuiltin ? failure("UnsupportedMediaType", "415: Unsupported Media Type", { details: {} }) : unknownFormat(accepted.join(", "));
}

/** The object after the patch, with its field owners. */
const patched = (x: Exchange, live: KubeObject, patch: GivenPatch): Soon<KubeObject> =>
  whenAvailable(
    whenAvailable(patchedObject(x, live, patch), (object) => owners(x, live, object, patch.options)),
    (owned) => {
      if (!live.metadata.uid && owned.metadata.uid) throw conflict(groupResource(targetOf(x)), x.info.name, "uid mismatch");
      checkNamespace(x, owned);
      checkName(x, owned);
      return owned;
    },
  );
