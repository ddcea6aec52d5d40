// Reads from a checkout of Kubernetes what the generators need: facts only, no descriptions.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse as parseYaml } from "yaml";

/** What Go's tags and markers say about a field. */
interface GoFacts {
  readonly ptr?: number;
  readonly omit?: number;
  readonly inline?: number;
  readonly json?: string;
  readonly enum?: readonly string[];
  readonly default?: string;
  readonly gates?: readonly string[];
}
/** `n` is the field's number in protobuf, `t` its type, and `rep` is set if it is repeated. */
export interface Field extends GoFacts {
  readonly n: number;
  readonly t: string;
  readonly rep?: number;
}
/** The part of an OpenAPI schema that the tables use. */
export interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly "x-kubernetes-group-version-kind"?: readonly { readonly group: string; readonly version: string }[];
  readonly "x-kubernetes-patch-strategy"?: string;
  readonly "x-kubernetes-patch-merge-key"?: string;
  readonly "x-kubernetes-list-type"?: string;
  readonly "x-kubernetes-list-map-keys"?: readonly string[];
  readonly "x-kubernetes-map-type"?: string;
  readonly "x-kubernetes-unions"?: readonly { readonly discriminator?: string; readonly "fields-to-discriminateBy": object }[];
}
export interface Source {
  readonly fields: Record<string, Readonly<Record<string, Field>>>;
  readonly openapi: Readonly<Record<string, Schema>>;
  readonly objects: readonly { readonly kind: string; readonly apiVersion: string }[];
}
type Enums = ReadonlyMap<string, readonly string[]>;

const MODULES = "staging/src/k8s.io";
const STRUCT = /^type (\w+) struct \{\n([\s\S]*?)^\}/gm;
/** A field, or an embedded type, with its tags. */
const FIELD = /^\t(?:(\w+)\s+)?([*[\]\w.]+)\s+`([^`]*)`/;
const ENUM = /^\/\/ \+enum\n(?:\/\/.*\n)*type (\w+) string$/gm;
const GATES = /^\t\/\/ ?\+featureGate=(.*)$/;
const DEFAULT = /^\t\/\/ \+default=(.*)$/;

const OPENAPI = "api/openapi-spec/v3";
/** One object of each kind, with every field set. */
const OBJECTS = `${MODULES}/api/testdata/HEAD`;

const HELP = `It needs a checkout of Kubernetes, of the release to move to:
  git clone --depth 1 --branch TAG https://github.com/kubernetes/kubernetes
  npm run kubernetes -- kubernetes`;
function fail(why: string): never {
  console.error(`${why}\n${HELP}`);
  process.exit(2);
}

/** Returns the folder if it has all of these parts. Otherwise it says what is missing, and ends the program. */
export function requireParts(folder: string | undefined, parts: readonly string[]): string {
  if (folder === undefined || folder.startsWith("-")) fail("The source is missing.");
  if (!existsSync(folder)) fail(`${folder} does not exist.`);
  for (const part of parts) if (!existsSync(join(folder, part))) fail(`${folder} has no ${part}.`);
  return folder;
}

export const openapiName = (message: string): string =>
  `io.k8s.${message.slice("k8s.io.".length)}`
    .replace("kube_aggregator", "kube-aggregator")
    .replace("apiextensions_apiserver", "apiextensions-apiserver");

const filesIn = (folder: string, ending: string) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(ending))
    .map((file) => join(folder, file));
/** Hand-written Go files of one package. */
const sourcesIn = (folder: string) =>
  readdirSync(folder)
    .filter((file) => file.endsWith(".go") && !/_test\.go$|generated/.test(file))
    .map((file) => readFileSync(join(folder, file), "utf8"));

/** The values of a package's own enumerated types, in the order of the source. */
function readEnums(sources: readonly string[]): Enums {
  const enums = new Map<string, readonly string[]>();
  for (const [, type = ""] of sources.flatMap((source) => [...source.matchAll(ENUM)])) {
    const value = new RegExp(`^\\t\\w+\\s+${type}\\s*=\\s*"([^"]*)"`, "gm");
    enums.set(
      type,
      sources.flatMap((source) => [...source.matchAll(value)].map(([, text = ""]) => text)),
    );
  }
  return enums;
}

/** What Go's tags say of the fields of one struct, by their names in protobuf. */
function readStruct(body: string, enums: Enums): ReadonlyMap<string, GoFacts> {
  const fields = new Map<string, GoFacts>();
  let standard: string | undefined;
  let gates: string[] = [];
  for (const line of body.split("\n")) {
    standard = DEFAULT.exec(line)?.[1] ?? standard;
    gates.push(...(GATES.exec(line)?.[1]?.match(/\w+/g) ?? []));
    const [, own, type, tags = ""] = FIELD.exec(line) ?? [];
    if (type === undefined) continue;
    const [json = "", ...options] = (/json:"([^"]*)"/.exec(tags)?.[1] ?? "").split(",");
    const values = enums.get(type.replace(/^[*[\]]+/, ""));
    // An embedded type may have no name in its tag: it is then called after the type.
    const name = /protobuf:"[^"]*\bname=(\w+)/.exec(tags)?.[1] ?? `${type.charAt(0).toLowerCase()}${type.slice(1)}`;
    if (tags.includes("protobuf:"))
      fields.set(name, {
        ...(type.startsWith("*") && { ptr: 1 }),
        ...(options.includes("omitempty") && { omit: 1 }),
        ...(own === undefined && json === "" && { inline: 1 }),
        ...(json !== "" && json !== name && { json }),
        ...(values !== undefined && { enum: values }),
        ...(standard !== undefined && { default: standard }),
        ...(gates.length > 0 && { gates }),
      });
    standard = undefined;
    gates = [];
  }
  return fields;
}
function readStructs(sources: readonly string[]) {
  const enums = readEnums(sources);
  return new Map(sources.flatMap((source) => [...source.matchAll(STRUCT)].map(([, name, body = ""]) => [name, readStruct(body, enums)])));
}

const MESSAGE = /^message (\w+) \{\n([\s\S]*?)^\}/gm;
const PROTO_FIELD = /^ {2}(?:(optional|repeated) )?(map<\w+, ?[\w.]+>|[\w.]+) (\w+) = (\d+);/gm;
/** Only Kubernetes' tests use the first of these packages, and the metrics APIs belong to aggregated servers. */
const OTHER_PACKAGES = /\/apis\/(?:example2?|testapigroup)\/|\/k8s\.io\/metrics\//;
/** The fields of all messages that Kubernetes generates from its types. */
function readFields(checkout: string): Source["fields"] {
  requireParts(checkout, [MODULES]);
  const fields: Source["fields"] = {};
  for (const file of filesIn(join(checkout, MODULES), "generated.proto").filter((f) => !OTHER_PACKAGES.test(f))) {
    const proto = readFileSync(file, "utf8");
    const structs = readStructs(sourcesIn(dirname(file)));
    const name = /^package ([\w.]+);/m.exec(proto)?.[1] ?? fail(`${file} names no package.`);
    for (const [, message, body = ""] of proto.matchAll(MESSAGE))
      fields[`${name}.${message}`] = Object.fromEntries(
        [...body.matchAll(PROTO_FIELD)].map(([, label, type = "", field = "", number]) => [
          field,
          { n: Number(number), t: type.replace(", ", ","), ...(label === "repeated" && { rep: 1 }), ...structs.get(message)?.get(field) },
        ]),
      );
  }
  return fields;
}

const readJson = <T>(file: string): T => JSON.parse(readFileSync(file, "utf8"));
export const readText = (checkout: string, file: string): string => readFileSync(join(requireParts(checkout, [file]), file), "utf8");
export const readYaml = <T>(checkout: string, file: string): T => parseYaml(readText(checkout, file));

/** Only stable versions are served, so the gates and the new fields of the others do not matter. */
export const isStable = (message: string): boolean => /\.v\d+\.\w+$/.test(message);

const DISCOVERY = "api/discovery";
const STABLE_RESOURCE_LIST = /__v\d+\.json$/;
interface ResourceList {
  readonly groupVersion: string;
  readonly resources: readonly { readonly name: string }[];
}
/** Reads the resources and subresources of all stable versions. A path has the form `group/version/name`. */
export function readStableResources(checkout: string): readonly { readonly path: string }[] {
  const files = filesIn(join(requireParts(checkout, [DISCOVERY]), DISCOVERY), ".json").filter((file) => STABLE_RESOURCE_LIST.test(file));
  return files
    .map(readJson<ResourceList>)
    .flatMap(({ groupVersion, resources }) =>
      resources.map(({ name }) => ({ path: `${groupVersion.includes("/") ? "" : "/"}${groupVersion}/${name}` })),
    );
}

/** Reads the fields of all messages, OpenAPI's definitions, and an object of each kind with every field set. */
export function readSource(checkout: string): Source {
  requireParts(checkout, [OPENAPI, OBJECTS]);
  const documents = filesIn(join(checkout, OPENAPI), ".json").map(readJson<{ components?: { schemas?: Source["openapi"] } }>);
  const definitions = documents.flatMap(({ components }) => Object.entries(components?.schemas ?? {}));
  return {
    fields: readFields(checkout),
    openapi: Object.fromEntries(definitions.toSorted(([a], [b]) => (a < b ? -1 : 1))),
    objects: filesIn(join(checkout, OBJECTS), ".json")
      .toSorted()
      .map(readJson<Source["objects"][number]>),
  };
}
