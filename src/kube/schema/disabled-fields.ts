import { check } from "../../lib/base/index.ts";
import { isFeatureGate, isObject, type Json, type JsonObject, type KubernetesRelease } from "../meta/index.ts";
import { BuiltinSchema } from "./build.ts";
import { GATES_OF_FIELDS } from "./gen/gated-fields.ts";
import { releaseOfKind } from "./kinds.ts";
import type { KindSchema, Schema } from "./types.ts";

interface GateRule {
  /** The field is dropped if one of these is off. */
  readonly gates: readonly string[];
  /** A stored object keeps this field only if it has this very field, and not just another one of the same gate. */
  readonly isKeptAlone?: true;
  /** The object that held the field goes too if nothing else is left in it. */
  readonly dropsEmptyHolder?: true;
}

/** Kubernetes drops fields by hand, and its `+featureGate` markers only describe that. These are the fields where the two differ. */
const CORRECTIONS: Readonly<Record<string, GateRule>> = {
  // The marker is missing, or is one level too deep.
  "io.k8s.api.core.v1.Lifecycle.stopSignal": { gates: ["ContainerStopSignals"], dropsEmptyHolder: true },
  "io.k8s.api.core.v1.VolumeMountStatus.volumeStatus": { gates: ["ImageVolumeWithDigest"] },
  "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition.observedGeneration": { gates: ["HPAGeneration"] },
  // The marker names a gate that does not exist.
  "io.k8s.api.core.v1.VolumeProjection.podCertificate": { gates: ["PodCertificateRequest"] },
  "io.k8s.api.storage.v1.CSIDriverSpec.storageCapacity": { gates: [] },
  // Nothing drops this field.
  "io.k8s.api.core.v1.ContainerStatus.stopSignal": { gates: [] },
  // A claim's strategy drops the whole reference instead, and a template keeps it.
  "io.k8s.api.core.v1.TypedObjectReference.namespace": { gates: [] },
  "io.k8s.api.coordination.v1.LeaseSpec.strategy": { gates: ["CoordinatedLeaderElection"], isKeptAlone: true },
  "io.k8s.api.coordination.v1.LeaseSpec.preferredHolder": { gates: ["CoordinatedLeaderElection"], isKeptAlone: true },
};

/** In a path, this step stands for each item of a list and each value of a map. */
const EACH = "*";

export interface DisabledField extends GateRule {
  /** It consists of the OpenAPI name of the field's type, and the field's own name. */
  readonly key: string;
  readonly path: readonly string[];
  /** A stored object that has one field of a feature keeps all of them. */
  readonly feature: string;
}

function isOff(gate: string, release: KubernetesRelease): boolean {
  check(isFeatureGate(gate), `a field names the unknown gate ${gate}`);
  return !release.isOn(gate);
}

function findDisabledFields(
  release: KubernetesRelease,
  schema: Schema,
  path: readonly string[],
  ancestors: readonly Schema[],
): readonly DisabledField[] {
  if (schema.kind === "list") return findDisabledFields(release, schema.items, [...path, EACH], ancestors);
  if (schema.kind === "map") return findDisabledFields(release, schema.values, [...path, EACH], ancestors);
  if (!(schema instanceof BuiltinSchema) || ancestors.includes(schema)) return [];
  const packageName = schema.name.slice(0, schema.name.lastIndexOf("."));
  return schema.list.flatMap((field) => {
    const key = `${packageName}.${field.inlinedIn.at(-1) ?? field.owner}.${field.name}`;
    const rule = CORRECTIONS[key] ?? { gates: GATES_OF_FIELDS[key] ?? [] };
    const offGate = rule.gates.find((gate) => isOff(gate, release));
    if (offGate === undefined) return findDisabledFields(release, field.schema, [...path, field.name], [...ancestors, schema]);
    return { ...rule, key, path: [...path, field.name], feature: rule.isKeptAlone ? key : offGate };
  });
}

const disabledFields = new WeakMap<KindSchema, readonly DisabledField[]>();
/** Lists the fields of a kind whose feature gate is off. A custom kind has none. */
export const listDisabledFields = (kind: KindSchema): readonly DisabledField[] =>
  disabledFields.getOrInsertComputed(kind, () => findDisabledFields(releaseOfKind(kind), kind.root, [], []));

const listChildren = (value: Json): readonly Json[] => (typeof value === "object" && value !== null ? Object.values(value) : []);

function hasField(value: Json | undefined, path: readonly string[], depth = 0): boolean {
  const step = path[depth];
  if (value === undefined || step === undefined) return value !== undefined;
  if (step === EACH) return listChildren(value).some((child) => hasField(child, path, depth + 1));
  return isObject(value) && hasField(value[step], path, depth + 1);
}

function dropField(value: Json, field: DisabledField, depth = 0): void {
  const step = field.path[depth];
  if (step === EACH) for (const child of listChildren(value)) dropField(child, field, depth + 1);
  if (step === undefined || step === EACH || !isObject(value) || !hasField(value, field.path, depth)) return;
  const stepsLeft = field.path.length - depth - 1;
  const child = value[step] as Json;
  dropField(child, field, depth + 1);
  if (stepsLeft === 0 || (stepsLeft === 1 && field.dropsEmptyHolder && listChildren(child).length === 0)) delete value[step];
}

/** Removes the fields whose feature gate is off from `object`, unless the stored object already uses that feature. */
export function dropDisabledFields(kind: KindSchema, object: JsonObject, stored: JsonObject | undefined): void {
  const fields = listDisabledFields(kind);
  for (const field of fields) {
    if (!hasField(object, field.path)) continue;
    if (!fields.some(({ feature, path }) => feature === field.feature && hasField(stored, path))) dropField(object, field);
  }
}
