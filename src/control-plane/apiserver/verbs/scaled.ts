import { apiVersionOf, type KubeObject, type ManagedFieldsEntry, StatusError } from "../../../kube/meta/index.ts";
import { fromScaleOwners, ownersAfterUpdate, type ScaleOwners, toScaleOwners, type Write } from "../../../kube/patch/index.ts";
import type { KindSchema } from "../../../kube/schema/index.ts";
import { utf8Text } from "../../../lib/base/index.ts";
import { appliedAs, parseApplied } from "./apply.ts";
import { type Exchange, managerOf } from "./exchange.ts";
import type { WriteOptions } from "./options.ts";
import { writeOf } from "./ownership.ts";
import { patchFormOf } from "./patch.ts";
import { parsePatch, patchedAs } from "./patch-forms.ts";

/** A write of the Scale over an object: what was sent, of which kind it is, and where the object has its replicas. */
export interface ScaleWrite {
  readonly kind: KindSchema;
  readonly options: WriteOptions;
  readonly replicas: readonly string[];
  /** A PUT's object; undefined: the request is a patch, with this body. */
  readonly sent: KubeObject | undefined;
  readonly body: Uint8Array;
}
interface Scaled {
  /** The Scale after the write. */
  readonly scale: KubeObject;
  /** The owners of the object after it. */
  readonly managedFields: ManagedFieldsEntry[] | undefined;
}

/**
 * Computes the Scale after a PUT, a patch or an apply, and the resulting owners of the object's fields. `live` is the object, `scale` its
 * Scale.
 */
export async function scaledBy(x: Exchange, live: KubeObject, scale: KubeObject, how: ScaleWrite): Promise<Scaled> {
  const { row, version } = x.found;
  const scaleVersion = apiVersionOf(how.kind.gvk);
  const owners: ScaleOwners = {
    replicas: how.replicas,
    apiVersion: apiVersionOf({ group: row.group, version: version.name }),
    scaleVersion,
  };
  const entries = toScaleOwners(live.metadata.managedFields, owners);
  const shown: KubeObject = entries === undefined ? scale : { ...scale, metadata: { ...scale.metadata, managedFields: entries } };
  const write: Write = {
    ...writeOf(x, managerOf(x, how.options.fieldManager)),
    kind: how.kind,
    apiVersion: scaleVersion,
    resetFields: [],
    convert: (object, _from, to) => (to === scaleVersion ? { object, kind: how.kind } : undefined),
  };
  const next = await written(x, shown, write, how);
  const { managedFields, ...metadata } = next.metadata;
  return { scale: { ...next, metadata }, managedFields: fromScaleOwners(live.metadata.managedFields, managedFields, owners) };
}

async function written(x: Exchange, shown: KubeObject, write: Write, how: ScaleWrite): Promise<KubeObject> {
  const { sent, body, options } = how;
  if (sent !== undefined) return ownersAfterUpdate(shown, sent, write);
  const form = patchFormOf(x);
  if (form !== "apply") return ownersAfterUpdate(shown, patchedAs(x, how.kind, shown, { form, read: parsePatch(body), options }), write);
  if (!x.found.version.schema().protobuf) throw customScale();
  return appliedAs(write, shown, await parseApplied(x, utf8Text(body)), options);
}
/** Kubernetes does not support this either, and returns this error. */
function customScale(): StatusError {
  const why = "request to convert CR to an invalid group/version: autoscaling/v1";
  const message = `failed to create manager for existing fields: failed to convert live object (/; autoscaling/v1, Kind=Scale) to proper version: ${why}`;
  return new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
}
