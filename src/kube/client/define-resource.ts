import type { ApiObject, CustomResourceDefinition, TypedResource } from "../api/index.ts";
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

const DEFINITION_FIELDS = ["group", "version", "kind", "plural", "namespaced"];

function pluralize(kind: string): string {
  const name = kind.toLowerCase();
  if (["s", "x", "z", "ch", "sh"].some((ending) => name.endsWith(ending))) return `${name}es`;
  return name.endsWith("y") && !"aeiou".includes(name.at(-2) ?? "") ? `${name.slice(0, -1)}ies` : `${name}s`;
}

/** Describes a custom resource, for `client.resource` and `informers.of`. Throws a TypeError if a field is unknown or invalid. */
export function defineResource<Spec, Status = unknown>(definition: ResourceDefinition): TypedResource<CustomObject<Spec, Status>> {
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
  return { group, version, resource, kind, namespaced } as TypedResource<CustomObject<Spec, Status>>;
}

const ANY_FIELDS = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

/** Builds a CRD for a resource, with a status subresource. Without an OpenAPI `schema`, its objects may have any fields. */
export function definitionOf(
  resource: TypedResource<ApiObject>,
  schema: object = ANY_FIELDS,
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
