import { apiVersionOf, encodeJson, failure, type Json, type KubeObject, parseApiVersion } from "../../../kube/meta/index.ts";
import { encodeProtobuf, encodeYaml, type KindSchema, kindSchema } from "../../../kube/schema/index.ts";
import { type Bytes, listKey, NO_BYTES, utf8 } from "../../../lib/base/index.ts";
import { type ApiResponse, bytesResponse, jsonText, wantsPretty } from "../chain/index.ts";
import { printerOf, SCALE } from "../printers/index.ts";
import { canServeStoredBytes, getStorageCodec, ordered } from "../registry/index.ts";
import { type CachedObject, type EncodedForm, withoutRevision } from "../storage/index.ts";
import type { Exchange } from "./exchange.ts";
import { CUT_WARNING_RUNES, WARNING_RUNES_MAX } from "./limits.ts";
import { MEDIA_TYPES, negotiate, type Output } from "./negotiation.ts";

const isCustom = (x: Exchange): boolean => x.found.row.custom !== undefined;

export const outputOf = (x: Exchange): Output => {
  const { verb } = x.info;
  const shown = printerOf(x.found.row, x.found.version) !== undefined;
  const use = verb === "watch" ? "stream" : verb === "list" ? "collection" : "value";
  const output = negotiate(x.request.header("accept"), { tables: shown, metadata: shown, isCustom: isCustom(x) }, use);
  if (output.as === "Table") checkIncludeObject(x);
  return output;
};

/** For answers of another kind than the resource's own: no tables, no metadata alone. */
export const kindOutput = (x: Exchange): Output =>
  negotiate(x.request.header("accept"), { tables: false, metadata: false, isCustom: isCustom(x) }, "value");

/** "Warning: 299 - \"text\"", one header each. */
export function warningHeaders(warnings: ReadonlySet<string>): readonly [string, readonly string[]][] {
  if (warnings.size === 0) return [];
  // A header can't hold control characters: Kubernetes leaves such a warning out.
  const texts = bounded([...warnings].filter((w) => w !== "" && !/\p{Cc}/u.test(w)));
  if (texts.length === 0) return [];
  return [["warning", texts.map((w) => `299 - "${w.replace(/[\\"]/g, "\\$&")}"`)]];
}
/** As many as clients take in headers: too much in all, and each is cut, and those beyond are left out. */
function bounded(texts: readonly string[]): readonly string[] {
  const runes = (text: string): number => [...text].length;
  if (texts.reduce((sum, t) => sum + runes(t), 0) <= WARNING_RUNES_MAX) return texts;
  let written = 0;
  return texts.flatMap((text) => {
    if (written >= WARNING_RUNES_MAX) return [];
    const cut = [...text].slice(0, CUT_WARNING_RUNES).join("");
    written += runes(cut);
    return [cut];
  });
}

/**
 * Returns the cache of objects in this encoding. There is none for tables, whose ages change, for YAML, which people read, and for
 * converted objects, which may change without a write.
 */
export function findEncodedForm(
  { api, found: { row, version } }: Exchange,
  output: Output,
  use: "item" | "event",
): EncodedForm | undefined {
  if (output.as === "Table" || output.format === "yaml" || !canServeStoredBytes(row, version)) return undefined;
  const name = listKey([use, row.group, version.name, String(row.custom?.serial), output.format, output.as, output.metaVersion]);
  return api.cacher.encoded.form(getStorageCodec(row).decode, name);
}

const NEWLINE = Buffer.from("\n");
/** What is stored is what the client wants: it goes out without being decoded. undefined: it is not. */
export function storedResponse(x: Exchange, stored: CachedObject, output: Output, code = 200): ApiResponse | undefined {
  const { row, version } = x.found;
  if (output.format !== "json" || output.as !== "object" || !canServeStoredBytes(row, version)) return undefined;
  const headers = new Map<string, string | readonly string[]>([["content-type", MEDIA_TYPES.json], ...warningHeaders(x.warnings)]);
  const value = x.request.wantsValue && !x.request.unread ? stored.copy(getStorageCodec(row).decode) : undefined;
  if (value !== undefined) return { kind: "bytes", code, headers, body: [], value };
  const isPretty = !x.request.unread && wantsPretty(x.request.header("user-agent"), x.info.query);
  const bytes = x.request.unread ? NO_BYTES : isPretty ? undefined : stored.storedJsonBytes(getStorageCodec(row).decode);
  if (bytes === undefined) return undefined;
  return { kind: "bytes", code, headers, body: [bytes, NEWLINE] };
}

/** One object, in the version of the request, as the client wants it. */
export async function objectResponse(x: Exchange, object: KubeObject, output: Output, code = 200): Promise<ApiResponse> {
  // Custom kinds have no Go types, so their keys are sorted alphabetically, in metadata too. An object from a dry run has no revision.
  const own = object.metadata.resourceVersion === "" ? withoutRevision(object) : object;
  const whole = x.found.row.custom ? own : { ...object, metadata: ordered(object.metadata) };
  if (output.as === "PartialObjectMetadataList") {
    throw failure(
      "NotAcceptable",
      `you requested PartialObjectMetadataList, but the requested object is not a list (*core.${object.kind})`,
    );
  }
  const shown = output.as === "object" ? whole : shaped(x, [object], output, { resourceVersion: object.metadata.resourceVersion ?? "" });
  return valueResponse(x, shown, output, code);
}

export async function valueResponse(x: Exchange, value: KubeObject | Json, output: Output, code = 200): Promise<ApiResponse> {
  const headers = new Map(warningHeaders(x.warnings));
  const body = x.request.unread ? NO_BYTES : await encodeValue(x, value, output);
  return bytesResponse(code, MEDIA_TYPES[output.format], body, headers);
}

export async function encodeValue(x: Exchange, value: KubeObject | Json, output: Output): Promise<Bytes> {
  switch (output.format) {
    case "json":
      return utf8(encodeResponseJson(x, value));
    case "yaml":
      return utf8(encodeYaml(value));
    case "protobuf":
      return encodeProtobuf(value as KubeObject, findKindSchema(value as KubeObject));
  }
}
export function encodeResponseJson(x: Exchange, value: KubeObject | Json): string {
  if (wantsPretty(x.request.header("user-agent"), x.info.query)) return jsonText(value, true);
  const text = `${encodeJson(value)}\n`;
  return x.found.row.custom ? text.replace(/[<>&\u2028\u2029]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`) : text;
}

/** By what the value says it is: an object, a list, metadata alone, a status. */
export function findKindSchema(value: KubeObject): KindSchema {
  const gv = parseApiVersion(value.apiVersion);
  const kind = gv && (kindSchema({ ...gv, kind: value.kind }) ?? kindSchema({ group: "meta.k8s.io", version: "v1", kind: value.kind }));
  if (!kind) throw failure("NotAcceptable", `${value.kind} has no protobuf form`, { details: {} });
  return kind;
}

export interface ListMeta {
  readonly resourceVersion: string;
  readonly continue?: string;
  readonly remainingItemCount?: number;
}

/** A Table or metadata alone; `single`: one object that was asked for by name. */
export function shaped(x: Exchange, objects: readonly KubeObject[], output: Output, meta: ListMeta, list = false): KubeObject {
  const apiVersion = apiVersionOf({ group: "meta.k8s.io", version: output.metaVersion });
  if (output.as === "Table") return table(x, objects, apiVersion, meta);
  const items = objects.map((o) => toPartialObjectMetadata(o, apiVersion));
  if (!list) return items[0] as KubeObject;
  return { kind: "PartialObjectMetadataList", apiVersion, metadata: meta, items } as unknown as KubeObject;
}

export const toPartialObjectMetadata = (o: KubeObject, apiVersion: string): KubeObject => ({
  kind: "PartialObjectMetadata",
  apiVersion,
  metadata: o.metadata,
});

/** `columns` false: a watch's later events. */
export function table(x: Exchange, objects: readonly KubeObject[], apiVersion: string, meta: ListMeta, columns = true): KubeObject {
  const printer = printerFor(x);
  const shown = printer.order ? [...objects].sort(printer.order) : objects;
  const rows = shown.map(tableRow(x, apiVersion));
  const definitions = printer.columns.map(({ name, type, format, description, priority }) => ({
    name,
    type,
    format,
    description,
    priority,
  }));
  return { kind: "Table", apiVersion, metadata: meta, columnDefinitions: columns ? definitions : null, rows } as unknown as KubeObject;
}
function printerFor(x: Exchange) {
  const printer = x.info.subresource === "scale" ? SCALE : printerOf(x.found.row, x.found.version);
  if (!printer) throw failure("NotAcceptable", "the kind has no columns");
  return printer;
}
export function tableRow(x: Exchange, apiVersion: string, readList?: () => readonly KubeObject[]): (object: KubeObject) => Json {
  const ofKind = printerFor(x);
  const printer = (readList && ofKind.forList?.(readList())) ?? ofKind;
  return (o) => {
    const conditions = printer.conditions?.(o) ?? [];
    const row = {
      cells: [...printer.cells(o, x.nowMs)],
      ...(conditions.length > 0 ? { conditions } : {}),
      object: included(x, o, apiVersion),
    };
    return row as unknown as Json;
  };
}
function included(x: Exchange, o: KubeObject, apiVersion: string): Json {
  switch (x.info.query.get("includeObject") ?? "") {
    case "None":
      return null;
    case "Object":
      return o as Json;
    default:
      return toPartialObjectMetadata(o, apiVersion) as Json;
  }
}
const INCLUDES = ["", "None", "Object", "Metadata"];
function checkIncludeObject(x: Exchange): void {
  const asked = x.info.query.get("includeObject") ?? "";
  if (INCLUDES.includes(asked)) return;
  const why = `Invalid value: ${JSON.stringify(asked)}: must be 'Metadata', 'Object', 'None', or empty`;
  throw failure("BadRequest", `Unable to convert to Table as requested: includeObject: ${why}`);
}
