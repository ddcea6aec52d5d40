import type { Json, JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import { CustomKind, type KindSchema, type Structural } from "../../../kube/schema/index.ts";
import { conversionOf, type Kinds } from "./custom-conversion.ts";
import { fieldLabels } from "./field-labels.ts";
import type { Retirement } from "./retirement.ts";
import { keep } from "./strategies.ts";
import type {
  AskConverter,
  CustomColumn,
  CustomFacts,
  PartSubresource,
  ResourceRow,
  ScalePaths,
  ServedVersion,
  Strategy,
  Subresource,
  Verb,
} from "./types.ts";

/** A custom resource definition as the API serves it: a summary, without the schemas. */
export interface CustomDefinition {
  /** Two definitions have the same digest only if their specs and their accepted names are equal. */
  readonly digest: string;
  readonly group: string;
  readonly namespaced: boolean;
  /** As they were accepted. */
  readonly names: {
    readonly plural: string;
    readonly singular: string;
    readonly kind: string;
    readonly listKind: string;
    readonly shortNames: readonly string[];
    readonly categories: readonly string[];
  };
  /** All of them, most stable first. */
  readonly versions: readonly DefinedVersion[];
  readonly isTerminating: boolean;
  /** spec.preserveUnknownFields of old definitions: nothing is pruned. */
  readonly preservesUnknown: boolean;
  /** Converts between versions. Absent: only apiVersion differs. */
  readonly converter?: AskConverter | undefined;
}
export interface DefinedVersion {
  readonly name: string;
  readonly isServed: boolean;
  readonly isStored: boolean;
  /** The warning of a deprecated version. */
  readonly deprecation: string | undefined;
  readonly hasStatus: boolean;
  readonly scale: ScalePaths | undefined;
  readonly columns: readonly CustomColumn[];
  /** Paths of fields that selectors may name: ".spec.color". */
  readonly selectableFields: readonly string[];
  /** Read from the definition when it is first asked for. */
  schema(): Structural | undefined;
  /** The same with all its words: read each time, and not kept. */
  props(): JsonObject | undefined;
}
/** A version of a custom kind with all that rules on its objects need. */
export interface KindOfVersion {
  readonly definition: CustomDefinition;
  readonly version: DefinedVersion;
  readonly kind: CustomKind;
}
/** The rules of a version's objects: validation of what is created and changed, and of writes to /status. */
export type CustomRules = (of: KindOfVersion) => {
  readonly whole: Pick<Strategy, "validate" | "validateUpdate" | "warnings">;
  readonly status: Pick<Strategy, "validateUpdate">;
};

const VERBS: readonly Verb[] = ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];
const TERMINATING_VERBS: readonly Verb[] = ["delete", "deletecollection", "get", "list", "watch"];
const PART_VERBS: readonly Verb[] = ["get", "patch", "update"];

let serial = 0;
/** Creates the row of a custom kind; undefined if no version is served. `retirement` ends the watches of its objects. */
export function customRow(definition: CustomDefinition, rules: CustomRules, retirement: Retirement): ResourceRow | undefined {
  const kinds = new Map(definition.versions.map((version) => [version.name, kindOf(definition, version)]));
  const served = definition.versions.filter((v) => v.isServed);
  const stored = definition.versions.find((v) => v.isStored);
  const views = new Map<string, ResourceRow>();
  const definedViews = new Map<string, ResourceRow>();
  const custom: CustomFacts = {
    serial: ++serial,
    digest: definition.digest,
    views,
    definedViews,
    stored: { group: definition.group, version: stored?.name ?? "", kind: definition.names.kind },
    shownVerbs: definition.isTerminating ? TERMINATING_VERBS : VERBS,
    sinceRevision: retirement.sinceRevision,
    onRetired: (f) => retirement.subscribe(f),
  };
  const versions = served.map((v) => servedVersion(definition, v, kinds));
  for (const version of definition.versions) {
    const view = viewOf({ definition, version, kinds, versions, rules, custom });
    definedViews.set(version.name, view);
    if (version.isServed) views.set(version.name, view);
  }
  return served.length === 0 ? undefined : definedViews.get(stored?.name ?? "");
}

function kindOf(definition: CustomDefinition, version: DefinedVersion): CustomKind {
  const { group, names } = definition;
  const typeName = `${group.split(".").reverse().join(".")}.${version.name}.${names.kind}`;
  return new CustomKind(
    { group, version: version.name, kind: names.kind },
    { schema: () => version.schema(), preservesUnknown: definition.preservesUnknown, typeName },
  );
}

function servedVersion(definition: CustomDefinition, version: DefinedVersion, kinds: Kinds): ServedVersion {
  const of = Object.fromEntries(version.selectableFields.map((path) => [path.replace(/^\./, ""), (o: KubeObject) => valueAt(o, path)]));
  return {
    name: version.name,
    schema: () => kinds.get(version.name) as KindSchema,
    conversion: undefined,
    fieldLabels: fieldLabels(definition.namespaced, definition.namespaced ? { of } : { only: "name", of }),
    columns: version.columns,
    definedSchema: () => version.props(),
    ...(version.deprecation === undefined ? {} : { deprecation: version.deprecation }),
  };
}
function valueAt(object: KubeObject, path: string): Json | undefined {
  let value: unknown = object;
  for (const key of path.split(".").slice(1))
    value = typeof value === "object" && value !== null && Object.hasOwn(value, key) ? (value as Record<string, unknown>)[key] : undefined;
  return value as Json | undefined;
}

interface View {
  readonly definition: CustomDefinition;
  readonly version: DefinedVersion;
  readonly kinds: Kinds;
  readonly versions: readonly ServedVersion[];
  readonly rules: CustomRules;
  readonly custom: CustomFacts;
}
/** The row for one version: objects are decoded in that version, validated in it, and stored in the storage version. */
function viewOf({ definition, version, kinds, versions, rules, custom }: View): ResourceRow {
  const { group, names, namespaced } = definition;
  const kind = kinds.get(version.name) as CustomKind;
  const own = rules({ definition, version, kind });
  const storage = kinds.get(custom.stored.version) ?? kind;
  const convert = conversionOf({ kind, storage, kinds }, definition.converter);
  return {
    group,
    resource: names.plural,
    singular: names.singular,
    kind: names.kind,
    listKind: names.listKind,
    shortNames: names.shortNames,
    categories: names.categories,
    namespaced,
    verbs: VERBS,
    versions,
    stored: { prefix: `/registry/${group}/${names.plural}/`, schema: () => kind, convert },
    strategy: { ...strategyOf(version), ...own.whole },
    subresources: subresourcesOf(version, own.status),
    custom,
  };
}

/** The generation counts all changes except those to metadata, and to the status if it is a subresource. */
function strategyOf(version: DefinedVersion): Strategy {
  const { hasStatus } = version;
  return {
    conditionalUpdate: true,
    ownMetadata: true,
    generation: { of: ({ metadata: _, ...rest }) => [rest as Json] },
    prepareForCreate: (object) => {
      if (hasStatus) delete object["status"];
    },
    prepareForUpdate: (object, old) => {
      if (hasStatus) keep(object, old, "status");
    },
    ...(hasStatus ? { resetFields: [["status"]] } : {}),
  };
}
function subresourcesOf(version: DefinedVersion, rules: Pick<Strategy, "validateUpdate">): readonly Subresource[] {
  const status: PartSubresource = {
    kind: "part",
    name: "status",
    verbs: PART_VERBS,
    strategy: {
      keepsGeneration: true,
      ownMetadata: true,
      resetFields: [["metadata"], ["spec"]],
      prepareForUpdate: (object, old) => keepAllButStatus(object, old),
      ...rules,
    },
  };
  return [
    ...(version.scale === undefined ? [] : [{ kind: "scale", name: "scale", verbs: PART_VERBS, paths: version.scale } as const]),
    ...(version.hasStatus ? [status] : []),
  ];
}
function keepAllButStatus(object: KubeObject, old: KubeObject): void {
  const { managedFields } = object.metadata;
  for (const field of Object.keys(object)) if (field !== "status" && old[field] === undefined) delete object[field];
  for (const field of Object.keys(old)) if (field !== "status") object[field] = old[field];
  object.metadata = { ...old.metadata };
  if (managedFields === undefined) delete object.metadata.managedFields;
  else object.metadata.managedFields = managedFields;
}
