import { encodeJson, type GroupVersionKind, type Json, type JsonObject, KUBERNETES_VERSION, parseJson } from "../../../kube/meta/index.ts";
import type { ResourceRow, ServedVersion } from "../resources/index.ts";
import { type CustomType, customDocument, customTypes } from "./custom.ts";
import { type Definitions, definitionsOf } from "./definitions.ts";
import { byName, DRY_RUN, FIELD_VALIDATION } from "./parameters.ts";
import { groupsOf } from "./paths.ts";
import type { RemoteDocument } from "./remote.ts";
import { META } from "./routes.ts";
import type { Content, Operation, Parameter, Route, RouteGroup } from "./types.ts";
import type { Dialect } from "./well-known.ts";

const INFO: JsonObject = { title: "Kubernetes", version: KUBERNETES_VERSION };
const SECURITY_NAME = "BearerToken";
const SECURITY: JsonObject = { type: "apiKey", description: "A bearer token.", name: "authorization", in: "header" };

/** Version 3: one document a group-version. */
export const documentV3 = (group: RouteGroup, rows: readonly ResourceRow[]): JsonObject => parseJson(textV3(group, rows)) as JsonObject;
/** Version 2: one document of everything. */
export const documentV2 = (rows: readonly ResourceRow[]): JsonObject => parseJson(textV2(rows)) as JsonObject;

/** Documents are assembled as text, one path or type at a time: as objects they would take megabytes. */
export function textV3(group: RouteGroup, rows: readonly ResourceRow[]): string {
  const schemas = members(definitionsOf(typesOf(group.routes), definitions(rows, 3)));
  const paths = members(byPath(group.routes).map((r) => [r.path, encodeJson(pathV3(r))]));
  const security = encodeJson({ [SECURITY_NAME]: SECURITY });
  const components = `{${schemas === "{}" ? "" : `"schemas":${schemas},`}"securitySchemes":${security}}`;
  return `{"openapi":"3.0.0","info":${encodeJson(INFO)},"paths":${paths},"components":${components}}`;
}
export function textV2(rows: readonly ResourceRow[], remote: readonly RemoteDocument[] = []): string {
  const builtin = builtinParts(rows.filter(({ custom }) => custom === undefined));
  const custom = partsV2(rows.filter((row) => row.custom !== undefined));
  // Types that several servers have are the common ones.
  const paths = members(sorted([...remote.flatMap((r) => [...r.paths]), ...custom.paths, ...builtin.paths]));
  const types = members(sorted([...remote.flatMap((r) => [...r.definitions]), ...custom.types, ...builtin.types]));
  const parameters = members(sorted([...custom.parameters, ...builtin.parameters]));
  const security = encodeJson({ securityDefinitions: { [SECURITY_NAME]: SECURITY }, security: [{ [SECURITY_NAME]: [] }] });
  const head = `"swagger":"2.0","info":${encodeJson(INFO)}`;
  return `{${head},"paths":${paths},"definitions":${types},"parameters":${parameters},${security.slice(1)}`;
}
type Entries = readonly (readonly [name: string, text: string])[];
/** Sorts entries by name. The last one of equal names counts. */
const sorted = (entries: Entries): Iterable<readonly [string, string]> => [...new Map(entries)].sort(([a], [b]) => (a < b ? -1 : 1));

interface PartsV2 {
  readonly paths: Entries;
  readonly types: Entries;
  readonly parameters: Entries;
}
function partsV2(rows: readonly ResourceRow[]): PartsV2 {
  const routes = groupsOf(rows).flatMap((g) => g.routes);
  return {
    paths: routes.map((r) => [r.path, encodeJson(pathV2(r))]),
    types: [...definitionsOf(typesOf(routes), definitions(rows, 2))],
    parameters: sharedParameters(routes).map((p) => [keyOf(p), encodeJson(parameterV2(p))]),
  };
}
/** By the first row. Built-in kinds stay as they are while custom ones come and go, and take nearly all of the time. */
const madeOf = new WeakMap<ResourceRow, { readonly rows: readonly ResourceRow[]; readonly parts: PartsV2 }>();
function builtinParts(rows: readonly ResourceRow[]): PartsV2 {
  const [first] = rows;
  const known = first && madeOf.get(first);
  if (known?.rows.length === rows.length && known.rows.every((row, i) => row === rows[i])) return known.parts;
  const parts = partsV2(rows);
  if (first !== undefined) madeOf.set(first, { rows, parts });
  return parts;
}
const byPath = (routes: readonly Route[]): readonly Route[] => [...routes].sort((a, b) => (a.path < b.path ? -1 : 1));
const members = (entries: Iterable<readonly [string, string]>): string =>
  `{${[...entries].map(([name, text]) => `${JSON.stringify(name)}:${text}`).join(",")}}`;

/** The kinds of types, and the schemas of custom ones. */
function definitions(rows: readonly ResourceRow[], dialect: Dialect): Definitions {
  const served = rows.flatMap((row) => row.versions.map((version) => ({ row, version })));
  // The common types of all groups only mention built-in kinds, so that a new custom kind does not change all other documents.
  const builtin = served.filter(({ row }) => row.custom === undefined);
  const versions = [
    ...new Map(builtin.map(({ row, version }) => [`${row.group}/${version.name}`, { group: row.group, version: version.name }])).values(),
  ];
  const everywhere = new Set([`${META}.DeleteOptions`, `${META}.WatchEvent`]);
  const custom = new Map<string, CustomType>(served.flatMap(({ row, version }) => customTypes(row, version)));
  const kinds = new Map<string, GroupVersionKind>(served.flatMap(({ row, version }) => kindsOf(row, version)));
  return {
    dialect,
    documentOf: (name, refer) => {
      const found = custom.get(name);
      return found && customDocument(found, dialect, refer);
    },
    kindsOf: (name) => {
      const kind = name.slice(name.lastIndexOf(".") + 1);
      if (everywhere.has(name)) return versions.map((v) => ({ ...v, kind }));
      const one = kinds.get(name);
      return one === undefined ? OTHER_KINDS.filter(([n]) => n === name).map(([, k]) => k) : [one];
    },
  };
}
function kindsOf(row: ResourceRow, version: ServedVersion): readonly [string, GroupVersionKind][] {
  const root = version.schema().root.name;
  const gv = { group: row.group, version: version.name };
  const list = `${root.slice(0, root.lastIndexOf(".") + 1)}${row.listKind}`;
  return [
    [root, { ...gv, kind: row.kind }],
    [list, { ...gv, kind: row.listKind }],
  ];
}
/** Kinds that are no resource. */
const OTHER_KINDS: readonly (readonly [string, GroupVersionKind])[] = [
  ...["APIGroup", "APIGroupList", "APIResourceList", "APIVersions", "Status"].map(
    (kind) => [`${META}.${kind}`, { group: "", version: "v1", kind }] as const,
  ),
  ["io.k8s.api.autoscaling.v1.Scale", { group: "autoscaling", version: "v1", kind: "Scale" }],
  ["io.k8s.api.policy.v1.Eviction", { group: "policy", version: "v1", kind: "Eviction" }],
  ["io.k8s.api.authentication.v1.TokenRequest", { group: "authentication.k8s.io", version: "v1", kind: "TokenRequest" }],
];

function typesOf(routes: readonly Route[]): ReadonlySet<string> {
  const contents = routes.flatMap((r) => r.operations.flatMap((o) => [o.answer, o.body?.content]));
  return new Set(contents.flatMap((c) => (c?.kind === "type" ? [c.name] : [])));
}

// ---------------------------------------------------------------- one path

const kubernetes = (o: Operation): JsonObject => ({
  ...(o.action === undefined ? {} : { "x-kubernetes-action": o.action }),
  ...(o.gvk === undefined ? {} : { "x-kubernetes-group-version-kind": { ...o.gvk } }),
});
const CODES: Readonly<Record<number, string>> = { 200: "OK", 201: "Created", 202: "Accepted" };
const UNAUTHORIZED: JsonObject = { "401": { description: "Unauthorized" } };

function pathV3(route: Route): JsonObject {
  const operations = route.operations.map((o): [string, Json] => [o.method, operationV3(route, o)]);
  return { ...Object.fromEntries(operations), ...listed("parameters", route.parameters.map(parameterV3)) };
}
function operationV3(route: Route, o: Operation): JsonObject {
  const answer = o.answer === undefined ? {} : { content: contentV3(o.produces, o.answer) };
  const codes = o.codes.map((code): [string, Json] => [String(code), { description: CODES[code] ?? "", ...answer }]);
  const body = o.body && {
    requestBody: { content: contentV3(o.consumes, o.body.content), ...(o.body.required ? { required: true } : {}) },
  };
  return {
    tags: [route.tag],
    description: o.description,
    operationId: o.id,
    ...listed("parameters", o.parameters.map(parameterV3)),
    ...body,
    responses: { ...Object.fromEntries(codes), ...UNAUTHORIZED },
    ...kubernetes(o),
  };
}
const contentV3 = (types: readonly string[], content: Content): JsonObject => {
  const schema = content.kind === "text" ? { type: "string" } : { $ref: `#/components/schemas/${content.name}` };
  return Object.fromEntries(types.map((t) => [t, { schema }]));
};
const parameterV3 = (p: Parameter): JsonObject => ({
  name: p.name,
  in: p.in,
  ...described(p),
  ...(p.in === "path" ? { required: true } : {}),
  schema: { type: p.type, uniqueItems: true },
});
const described = (p: Parameter): JsonObject => (p.description === "" ? {} : { description: p.description });
const listed = (name: string, items: readonly JsonObject[]): JsonObject => (items.length === 0 ? {} : { [name]: [...items] });

function pathV2(route: Route): JsonObject {
  const operations = route.operations.map((o): [string, Json] => [o.method, operationV2(route, o)]);
  return { ...Object.fromEntries(operations), ...listed("parameters", route.parameters.map(referenceV2)) };
}
function operationV2(route: Route, o: Operation): JsonObject {
  const schemaOf = (content: Content): JsonObject =>
    content.kind === "text" ? { type: "string" } : { $ref: `#/definitions/${content.name}` };
  const answer = o.answer === undefined ? {} : { schema: schemaOf(o.answer) };
  const codes = o.codes.map((code): [string, Json] => [String(code), { description: CODES[code] ?? "", ...answer }]);
  const body = o.body && { in: "body", name: "body", ...(o.body.required ? { required: true } : {}), schema: schemaOf(o.body.content) };
  return {
    tags: [route.tag],
    description: o.description,
    operationId: o.id,
    consumes: [...o.consumes],
    produces: [...o.produces],
    schemes: ["https"],
    ...listed("parameters", [...(body ? [body] : []), ...o.parameters.map(referenceV2)]),
    responses: { ...Object.fromEntries(codes), ...UNAUTHORIZED },
    ...kubernetes(o),
  };
}
/** Clients before 1.27 look for these two at the operation itself and follow no reference. */
const INLINE: ReadonlySet<Parameter> = new Set([DRY_RUN, FIELD_VALIDATION]);
const isShared = (p: Parameter): boolean => p.in === "query" && p.description !== "" && !INLINE.has(p);
const referenceV2 = (p: Parameter): JsonObject => (isShared(p) ? { $ref: `#/parameters/${keyOf(p)}` } : parameterV2(p));
const keyOf = (p: Parameter): string => `${p.in}-${p.name}`;
const parameterV2 = (p: Parameter): JsonObject => ({
  uniqueItems: true,
  type: p.type,
  ...described(p),
  name: p.name,
  in: p.in,
  ...(p.in === "path" ? { required: true } : {}),
});
function sharedParameters(routes: readonly Route[]): readonly Parameter[] {
  const all = routes.flatMap((r) => [...r.parameters, ...r.operations.flatMap((o) => o.parameters)]);
  return [...new Set(all.filter(isShared))].sort(byName);
}
