import type { ApiObject, CustomResourceDefinition, Resource, TypedResource } from "../api/index.ts";
import { type Schema, type StandardJsonSchema, toStructuralSchema } from "./json-schema.ts";
import type { Input, Manifest, Named } from "./typed.ts";

// Lets a program describe its custom resources, to get typed clients and informers for them and to build their CRDs.

export interface CustomObject<Spec, Status> extends ApiObject {
  readonly spec: Spec;
  readonly status?: Status;
}

export interface ResourceDefinition {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  /** The name in the URL path. It defaults to the kind's regular English plural, in lower case. */
  readonly plural?: string;
  /** Default true. */
  readonly namespaced?: boolean;
}

/** The fields that every status gets from a controller of `startController`. */
export interface ObservedStatus {
  readonly observedGeneration?: number;
  readonly conditions?: readonly {
    readonly type: string;
    readonly status: "True" | "False" | "Unknown";
    readonly reason: string;
    readonly message: string;
    readonly observedGeneration?: number;
    readonly lastTransitionTime: string;
  }[];
}

/** The schemas, from any library that implements Standard JSON Schema, give both the objects' type and the CRD. */
export interface SchemaDefinition<Spec, Status> extends ResourceDefinition {
  readonly spec: StandardJsonSchema<Spec>;
  readonly status?: StandardJsonSchema<Status>;
}

const DEFINITION_FIELDS = ["group", "version", "kind", "plural", "namespaced", "spec", "status"];
const [TEXT, GENERATION] = [{ type: "string" }, { type: "integer", format: "int64" }];
const OBSERVED_FIELDS = {
  observedGeneration: GENERATION,
  conditions: {
    type: "array",
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["type"],
    items: {
      type: "object",
      required: ["type", "status", "reason", "message", "lastTransitionTime"],
      properties: {
        type: TEXT,
        status: { ...TEXT, enum: ["True", "False", "Unknown"] },
        reason: TEXT,
        message: TEXT,
        observedGeneration: GENERATION,
        lastTransitionTime: { ...TEXT, format: "date-time" },
      },
    },
  },
};

function buildObjectSchema({ spec, status }: Partial<SchemaDefinition<unknown, unknown>>): Schema | undefined {
  if (spec === undefined && status !== undefined) throw new TypeError("defineResource: a schema of the status needs one of the spec");
  if (spec === undefined) return undefined;
  const specSchema = toStructuralSchema(spec, "spec");
  // A status is filled in over time, so none of its fields is required.
  const { required: _, properties, ...statusSchema } = status === undefined ? ({} as Schema) : toStructuralSchema(status, "status");
  if ("additionalProperties" in statusSchema) throw new TypeError("defineResource: status must have named fields");
  const isSpecRequired = Array.isArray(specSchema["required"]) && specSchema["required"].length > 0;
  return {
    type: "object",
    ...(isSpecRequired && { required: ["spec"] }),
    properties: {
      // The type says that every object has a spec, with the defaults of its fields.
      spec: isSpecRequired ? specSchema : { default: {}, ...specSchema },
      status: { ...statusSchema, type: "object", properties: { ...OBSERVED_FIELDS, ...(properties as Schema | undefined) } },
    },
  };
}

function pluralize(kind: string): string {
  const name = kind.toLowerCase();
  if (["s", "x", "z", "ch", "sh"].some((ending) => name.endsWith(ending))) return `${name}es`;
  return name.endsWith("y") && !"aeiou".includes(name.at(-2) ?? "") ? `${name.slice(0, -1)}ies` : `${name}s`;
}

/** Describes a custom resource, for `client.resource` and `informers.of`. Throws a TypeError if a field is unknown or invalid. */
export function defineResource<Spec, Status = object>(
  definition: SchemaDefinition<Spec, Status>,
): TypedResource<CustomObject<Spec, Partial<Status> & ObservedStatus>>;
/** Without schemas, the types are given as arguments, and the server validates nothing. */
export function defineResource<Spec, Status = unknown>(definition: ResourceDefinition): TypedResource<CustomObject<Spec, Status>>;
export function defineResource(definition: ResourceDefinition): Resource & { readonly schema?: Schema } {
  const unknownField = Object.keys(definition ?? {}).find((field) => !DEFINITION_FIELDS.includes(field));
  if (unknownField !== undefined)
    throw new TypeError(`defineResource has no field "${unknownField}": its fields are ${DEFINITION_FIELDS.join(", ")}`);
  const readNameField = (field: "group" | "version" | "kind" | "plural"): string => {
    const value = definition?.[field];
    if (typeof value === "string" && value !== "" && encodeURIComponent(value) === value) return value;
    throw new TypeError(`defineResource: ${field} must be a name without slashes or spaces, not ${JSON.stringify(value)}`);
  };
  const [group, version, kind] = [readNameField("group"), readNameField("version"), readNameField("kind")];
  const { namespaced = true } = definition;
  if (typeof namespaced !== "boolean") throw new TypeError("defineResource: namespaced must be true or false");
  const resource = definition.plural === undefined ? pluralize(kind) : readNameField("plural");
  const schema = buildObjectSchema(definition);
  return { group, version, resource, kind, namespaced, ...(schema !== undefined && { schema }) };
}

const ANY_FIELDS = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

/** Builds a CRD for a resource, with a status subresource. An OpenAPI `schema` replaces that of its definition. Without either, any fields are kept. */
export function definitionOf(
  resource: TypedResource<ApiObject>,
  schema: object = (resource as { readonly schema?: Schema }).schema ?? ANY_FIELDS,
): Input<CustomResourceDefinition> & Named & Manifest {
  const version = {
    name: resource.version,
    served: true,
    storage: true,
    subresources: { status: {} },
    schema: { openAPIV3Schema: schema },
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${resource.resource}.${resource.group}` },
    spec: {
      group: resource.group,
      scope: resource.namespaced ? "Namespaced" : "Cluster",
      names: { kind: resource.kind, plural: resource.resource },
      versions: [version],
    },
  };
}
