import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { encodeJson, type JsonObject, parseJson } from "../../../kube/meta/index.ts";
import { asBuffer, type Bytes, utf8 } from "../../../lib/base/index.ts";
import { type ApiRequest, type ApiResponse, JSON_TYPE, type RequestInfo } from "../chain/index.ts";
import { builtinRows, type ResourceRow, type ResourceTable } from "../resources/index.ts";
import { textV2, textV3 } from "./documents.ts";
import { etagOf, hashOfGroup } from "./hashes.ts";
import { EXPIRES_MS, GZIP_LEVEL } from "./limits.ts";
import { groupNames, groupOf } from "./paths.ts";
import { encodeDocument } from "./protobuf.ts";
import type { RemoteDocument, RemoteDocuments } from "./remote.ts";

const compress = promisify(gzip);
const expand = promisify(gunzip);

type Form = "json" | "protobuf";
const PROTOBUF = { 2: "com.github.proto-openapi.spec.v2", 3: "com.github.proto-openapi.spec.v3" } as const;
const typeOf = (form: Form, dialect: 2 | 3): string => (form === "json" ? JSON_TYPE : `application/${PROTOBUF[dialect]}.v1.0+protobuf`);

/** The form that the first clause asks for which asks for one; undefined: 406. */
function formOf(accept: string | undefined, dialect: 2 | 3): Form | undefined {
  const name = PROTOBUF[dialect];
  for (const clause of (accept ?? "*/*").split(",").map((c) => (c.split(";")[0] as string).trim())) {
    if (clause === "*/*" || clause === "application/*" || clause === JSON_TYPE) return "json";
    if (clause === `application/${name}@v1.0+protobuf` || clause === `application/${name}.v1.0+protobuf`) return "protobuf";
  }
  return undefined;
}

/** A document as long as the rows that it was made of are served, and what other servers say. */
interface Kept {
  readonly of: readonly (ResourceRow | RemoteDocument)[];
  readonly made: Promise<Made>;
}
const same = (a: Kept["of"], b: Kept["of"]): boolean => a.length === b.length && a.every((row, i) => row === b[i]);
interface Made {
  /** The JSON form and the protobuf form of a document have the same ETag. */
  readonly etag: string;
  readonly zipped: Bytes;
}

/** All servers of a process share this cache. Tests and `trimast try` start hundreds. */
const BUILT_IN = new Map<string, Kept>();
const isBuiltIn = (of: Kept["of"]): boolean => of.every((row) => builtinRows.includes(row as ResourceRow));

/** /openapi/v2 and /openapi/v3. Each document is built at the first request, kept compressed, and built again when the rows change. */
export class OpenApi {
  readonly #table: ResourceTable;
  readonly #now: () => number;
  readonly #remote: RemoteDocuments | undefined;
  #made = new Map<string, Kept>();

  constructor(table: ResourceTable, now: () => number, remote?: RemoteDocuments) {
    this.#table = table;
    this.#now = now;
    this.#remote = remote;
  }

  /** undefined: not a path of OpenAPI. */
  answer(request: ApiRequest, info: RequestInfo): Promise<ApiResponse> | undefined {
    if (request.method !== "GET" && request.method !== "HEAD") return undefined;
    if (info.path === "/openapi/v2") return this.#v2(request);
    if (info.path === "/openapi/v3" || info.path === "/openapi/v3/") return this.#index(request);
    if (info.path.startsWith("/openapi/v3/")) return this.#v3(request, info, info.path.slice("/openapi/v3/".length));
    return undefined;
  }

  async #v2(request: ApiRequest): Promise<ApiResponse> {
    const form = formOf(request.header("accept"), 2);
    if (form === undefined) return notAcceptable();
    const { rows } = this.#table;
    const remote = this.#remote?.documents() ?? [];
    const made = await this.#document("v2", form, [...rows, ...remote], () => asJson(textV2(rows, remote)), 2);
    return respond(request, made, new Map([["content-type", typeOf(form, 2)]]));
  }

  async #index(request: ApiRequest): Promise<ApiResponse> {
    const paths: JsonObject = {};
    const { rows } = this.#table;
    const names = groupNames(rows);
    this.#forget(names);
    for (const name of names) paths[name] = { serverRelativeURL: hashed(name, hashOfGroup(name, rowsOf(name, rows))) };
    for (const { name, url } of this.#remote?.documents() ?? []) paths[name] ??= { serverRelativeURL: url };
    return respond(request, await asJson(encodeJson({ paths })), new Map([["content-type", JSON_TYPE]]));
  }

  async #v3(request: ApiRequest, info: RequestInfo, name: string): Promise<ApiResponse> {
    if (!groupNames(this.#table.rows).includes(name)) return { kind: "bytes", code: 404, headers: new Map(), body: [] };
    const form = formOf(request.header("accept"), 3);
    if (form === undefined) return notAcceptable();
    const made = await this.#group(name, form);
    const asked = info.query.get("hash") ?? "";
    if (asked !== "" && asked !== made.etag) {
      const headers = new Map([
        ["content-type", typeOf(form, 3)],
        ["etag", `"${made.etag}"`],
        ["location", hashed(name, made.etag)],
        ["vary", "Accept"],
      ]);
      return { kind: "bytes", code: 301, headers, body: [] };
    }
    const headers = new Map([["content-type", typeOf(form, 3)]]);
    if (asked !== "") {
      headers.set("cache-control", "public, immutable");
      headers.set("expires", new Date(this.#now() + EXPIRES_MS).toUTCString());
    }
    return respond(request, made, headers);
  }

  #group(name: string, form: Form): Promise<Made> {
    const { rows } = this.#table;
    const own = rowsOf(name, rows);
    const make = (): Promise<Made> => {
      // The hash does not cover the custom kinds of other groups, so the document must not see them.
      const visible = rows.filter((row) => row.custom === undefined || own.includes(row));
      return asJson(textV3(groupOf(name, visible) ?? { name, routes: [] }, visible), hashOfGroup(name, own));
    };
    return this.#document(`v3/${name}`, form, own, make, 3);
  }

  #document(name: string, form: Form, of: Kept["of"], make: () => Promise<Made>, dialect: 2 | 3): Promise<Made> {
    const key = `${form} ${name}`;
    const kept = dialect === 3 && isBuiltIn(of) ? BUILT_IN : this.#made;
    const known = kept.get(key);
    if (known && same(known.of, of)) return known.made;
    const made = form === "json" ? make() : this.#document(name, "json", of, make, dialect).then((json) => asProtobuf(json, dialect));
    kept.set(key, { of, made });
    return made;
  }
  /** Documents of groups that went are not kept. */
  #forget(names: readonly string[]): void {
    for (const key of [...this.#made.keys()]) {
      const name = key.slice(key.indexOf(" ") + 1);
      if (name.startsWith("v3/") && !names.includes(name.slice("v3/".length))) this.#made.delete(key);
    }
  }
}

function rowsOf(name: string, rows: readonly ResourceRow[]): readonly ResourceRow[] {
  const group = name.startsWith("apis/") ? name.split("/")[1] : "";
  return rows.filter((row) => row.group === group);
}

async function asJson(text: string, etag?: string): Promise<Made> {
  const body = utf8(text);
  return { etag: etag ?? etagOf(body), zipped: await compress(asBuffer(body), { level: GZIP_LEVEL }) };
}
/** Rarely requested, so the JSON is read back instead of kept. */
async function asProtobuf(json: Made, dialect: 2 | 3): Promise<Made> {
  const document = parseJson((await expand(json.zipped)).toString()) as JsonObject;
  return { etag: json.etag, zipped: await compress(asBuffer(encodeDocument(document, dialect)), { level: GZIP_LEVEL }) };
}
const hashed = (name: string, etag: string): string => `/openapi/v3/${name}?hash=${etag}`;
const notAcceptable = (): ApiResponse => ({ kind: "bytes", code: 406, headers: new Map([["vary", "Accept"]]), body: [] });

async function respond(request: ApiRequest, made: Made, own: ReadonlyMap<string, string>): Promise<ApiResponse> {
  const etag = `"${made.etag}"`;
  const headers = new Map([...own, ["etag", etag], ["vary", "Accept"]]);
  if (matches(request.header("if-none-match"), etag)) {
    headers.delete("content-type");
    return { kind: "bytes", code: 304, headers, body: [] };
  }
  if (!/\bgzip\b/.test(request.header("accept-encoding") ?? ""))
    return { kind: "bytes", code: 200, headers, body: [await expand(made.zipped)] };
  headers.set("content-encoding", "gzip");
  return { kind: "bytes", code: 200, headers, body: [made.zipped] };
}
const matches = (asked: string | undefined, etag: string): boolean =>
  (asked ?? "").split(",").some((one) => [etag, `W/${etag}`, "*"].includes(one.trim()));
