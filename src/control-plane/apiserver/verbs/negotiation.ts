import { failure, type StatusError } from "../../../kube/meta/index.ts";
import { lookupTable } from "../../../lib/base/index.ts";

export type Format = "json" | "yaml" | "protobuf";
const TYPES: readonly { readonly type: string; readonly format: Format }[] = [
  { type: "application/json", format: "json" },
  { type: "application/yaml", format: "yaml" },
  { type: "application/vnd.kubernetes.protobuf", format: "protobuf" },
];
export const MEDIA_TYPES: Readonly<Record<Format, string>> = {
  json: "application/json",
  yaml: "application/yaml",
  protobuf: "application/vnd.kubernetes.protobuf",
};
const AVAILABLE = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
const AVAILABLE_STREAMS = "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";

/** What a client wants to see: the object, rows of a table, or metadata alone. */
export interface Output {
  readonly format: Format;
  readonly as: "object" | "Table" | "PartialObjectMetadata" | "PartialObjectMetadataList";
  /** Version of meta.k8s.io, where `as` is not "object". */
  readonly metaVersion: "v1" | "v1beta1";
}
/** Which shapes a resource can be shown in. */
interface Offered {
  readonly tables: boolean;
  readonly metadata: boolean;
  /** Custom kinds have protobuf only for their metadata, and no router that checks the header first. */
  readonly isCustom?: boolean;
}

export interface Clause {
  readonly type: string;
  readonly subtype: string;
  readonly q: number;
  readonly params: ReadonlyMap<string, string>;
}
/** What an Accept header names, the best first. As in Kubernetes, a quality of zero is the last choice, not a refusal. */
export function clauses(accept: string): readonly Clause[] {
  return accept
    .split(",")
    .map((text) => text.trim())
    .filter((text) => text !== "")
    .map(clause)
    .sort((a, b) => b.q - a.q);
}
function clause(text: string): Clause {
  const [media = "", ...rest] = text.split(";").map((s) => s.trim());
  const [type = "", subtype = ""] = media.split("/");
  const params = new Map(rest.map((p) => [p.slice(0, p.indexOf("=")).trim(), p.slice(p.indexOf("=") + 1).trim()] as const));
  return { type: type.toLowerCase(), subtype: subtype.toLowerCase(), q: Number(params.get("q") ?? 1), params };
}

/** undefined: this clause asks for a shape that is not offered, and a later one may fit. */
function shape(params: ReadonlyMap<string, string>, offered: Offered, format: Format): Omit<Output, "format"> | undefined {
  const as = params.get("as");
  if (as === undefined) return offered.isCustom && format === "protobuf" ? undefined : { as: "object", metaVersion: "v1" };
  const version = params.get("v") ?? "";
  if (params.get("g") !== "meta.k8s.io" || (version !== "v1" && version !== "v1beta1")) return undefined;
  if (as === "Table") return offered.tables && format !== "protobuf" ? { as, metaVersion: version } : undefined;
  if (as === "PartialObjectMetadata" || as === "PartialObjectMetadataList")
    return offered.metadata ? { as, metaVersion: version } : undefined;
  return undefined;
}

const WHOLE_JSON: Output = { format: "json", as: "object", metaVersion: "v1" };
/** What is asked for: a watch, another request whose path can be watched too, or neither. */
type Use = "stream" | "collection" | "value";
/** The best of what the client accepts; throws 406 with what there is. */
export function negotiate(accept: string | undefined, offered: Offered, use: Use): Output {
  if (accept === undefined || accept === "application/json" || accept.trim() === "") return WHOLE_JSON;
  for (const c of clauses(accept)) {
    for (const { type, format } of TYPES) {
      if (use === "stream" && format === "yaml") continue;
      if (!matches(c, type) && !(offered.isCustom && c.type === "application" && c.subtype === "*")) continue;
      const found = shape(c.params, offered, format);
      if (found) return { format, ...found };
    }
  }
  const all = clauses(accept);
  if (!offered.isCustom && !TYPES.some(({ type }) => all.some((c) => matches(c, type)))) {
    const available = use === "value" ? AVAILABLE : `${AVAILABLE}, ${AVAILABLE_STREAMS}`;
    throw failure("NotAcceptable", `406: Not Acceptable\n\nAvailable representations: ${available}`, { details: {} });
  }
  const isYaml = all.some((c) => matches(c, MEDIA_TYPES.yaml));
  throw failure(
    "NotAcceptable",
    `only the following media types are accepted: ${use === "stream" && isYaml ? AVAILABLE_STREAMS : AVAILABLE}`,
  );
}
/** Like Kubernetes' router, this supports a wildcard only for type and subtype together, not "application/*". */
function matches(c: Clause, type: string): boolean {
  if (c.type === "*" && c.subtype === "*") return type === "application/json" || c.params.has("as");
  return `${c.type}/${c.subtype}` === type;
}

const BODY_TYPES: Readonly<Record<string, Format>> = lookupTable({
  "application/json": "json",
  "application/yaml": "yaml",
  "application/vnd.kubernetes.protobuf": "protobuf",
});
/** Format of a request's body; JSON without a content type. Throws 415. */
export function bodyFormat(contentType: string | undefined): Format {
  if (contentType === "application/json") return "json";
  const type = (contentType ?? "").split(";")[0]?.trim().toLowerCase() ?? "";
  if (type === "") return "json";
  const format = BODY_TYPES[type];
  if (format) return format;
  throw unknownFormat(AVAILABLE);
}
export const unknownFormat = (accepted: string): StatusError =>
  failure("UnsupportedMediaType", `the body of the request was in an unknown format - accepted media types include: ${accepted}`);
