import type { HttpResponse, IncomingRequest } from "../../lib/http/types.ts";
import { type Digest, isDigest, isRepository } from "../images/format/index.ts";
import type { BlobStore } from "../images/index.ts";
import type { Asked } from "./access.ts";
import type { BlobRecord, Catalog } from "./catalog/index.ts";
import type { Copies } from "./copies.ts";
import { Refusal } from "./errors.ts";
import type { Holdings } from "./holdings.ts";
import { GRACE_MS } from "./maintenance.ts";
import { bodyOf, empty, headOnly, queryOf, rangeOf, streamedFrom } from "./responses.ts";
import { PREFIX, type Route } from "./route.ts";
import type { Uploads } from "./uploads.ts";

export interface BlobParts {
  readonly name: string;
  readonly catalog: Catalog;
  readonly blobs: BlobStore;
  readonly copies: Copies;
  readonly uploads: Uploads;
  readonly holdings: Holdings;
  wallMs(): number;
}
/** A blob as part of a repository. */
interface Held {
  readonly repository: string;
  readonly digest: Digest;
}
type UploadRoute = Extract<Route, { readonly kind: "upload" }>;

/** Headers of an answer that another master gave. */
const FORWARDED = ["content-type", "docker-content-digest", "docker-upload-uuid", "location", "range"] as const;
const SENT = ["content-length", "content-range", "content-type"] as const;
/** Between an upload's own id and its master. */
const OF = ".";

/** Blobs, and their uploads. */
export class BlobPages {
  readonly #parts: BlobParts;
  constructor(parts: BlobParts) {
    this.#parts = parts;
  }

  async blob({ repository, digest }: Held, request: IncomingRequest): Promise<HttpResponse> {
    const { catalog, copies, holdings } = this.#parts;
    const record = (await holdings.has(repository, digest)) ? await catalog.blob(digest) : undefined;
    // A client that learns of it by HEAD does not send it, and pushes a manifest that names it.
    const isCounted = request.method === "HEAD";
    if (record === undefined || (isCounted && !(await copies.isThere(digest, record))))
      throw new Refusal("BLOB_UNKNOWN", `${repository} has no blob ${digest}`);
    const { sizeBytes } = record;
    if (isCounted) await this.#keep({ repository, digest }, record);
    return blobAnswer(request, { digest, sizeBytes }, (range) => copies.read(digest, sizeBytes, range));
  }

  /** For a manifest that may come now: until it names the blob, this repository holds it. */
  async #keep({ repository, digest }: Held, { sizeBytes, usedMs }: BlobRecord): Promise<void> {
    const { catalog, wallMs } = this.#parts;
    const staleMs = wallMs() - GRACE_MS / 2;
    if (usedMs < staleMs) await catalog.recordBlob(digest, sizeBytes, []);
    if (((await catalog.heldMs(repository, digest)) ?? 0) < staleMs) await catalog.hold(repository, digest);
  }

  /** What the other masters send and ask for. */
  async copy({ digest }: { readonly digest: Digest }, request: IncomingRequest): Promise<HttpResponse> {
    const { blobs, uploads } = this.#parts;
    if (request.method === "PUT")
      return this.#atOnce(async (id) => {
        await uploads.append(id, await bodyOf(request), undefined);
        await blobs.adopt(uploads.path(id), { digest });
        return empty(201);
      });
    const sizeBytes = await blobs.sizeOf(digest);
    if (sizeBytes === undefined) throw new Refusal("BLOB_UNKNOWN", `this master has no blob ${digest}`);
    return blobAnswer(request, { digest, sizeBytes }, (range) => blobs.read(digest, range));
  }

  async begin({ repository }: { readonly repository: string }, asked: Asked): Promise<HttpResponse> {
    const { uploads, name } = this.#parts;
    const { request } = asked;
    const query = queryOf(request);
    const digest = query.get("mount") ?? "";
    // A blob that cannot be mounted is uploaded, as if no mount was asked for.
    if (isDigest(digest) && (await this.#mount({ repository, digest }, query.get("from") ?? repository, asked)))
      return created(repository, digest);
    if (query.has("digest")) return this.#atOnce((id) => this.#finish({ kind: "upload", repository, id }, request));
    const id = await uploads.begin(repository);
    return progress(202, { repository, id: `${id}${OF}${name}` }, 0);
  }

  /** From a repository that the client may read. */
  async #mount({ repository, digest }: Held, from: string, { mayRequest }: Asked): Promise<boolean> {
    const { catalog, copies, holdings } = this.#parts;
    if (!isRepository(from) || !(await mayRequest("GET", `${PREFIX}${from}/blobs/${digest}`))) return false;
    const record = (await holdings.has(from, digest)) ? await catalog.blob(digest) : undefined;
    if (record === undefined || !(await copies.isThere(digest, record))) return false;
    await this.#keep({ repository, digest }, record);
    return true;
  }

  async upload(route: UploadRoute, request: IncomingRequest): Promise<HttpResponse> {
    const { uploads, name } = this.#parts;
    const at = route.id.indexOf(OF);
    const master = route.id.slice(at + 1);
    // A client's connections may lead to several masters.
    if (at > 0 && master !== name) return this.#forward(master, request);
    const id = route.id.slice(0, at);
    uploads.check(id, route.repository);
    switch (request.method) {
      case "GET":
        return progress(204, route, await uploads.size(id));
      case "PATCH": {
        const start = rangeOf(request.header("content-range"), Number.POSITIVE_INFINITY)?.start;
        return progress(202, route, await uploads.append(id, await bodyOf(request), start));
      }
      case "PUT":
        return this.#finish({ ...route, id }, request);
      default:
        await uploads.remove(id);
        return empty(204);
    }
  }
  /** An upload in one request. Its id is never sent, so what is left of it after a failure is of no use. */
  async #atOnce(receive: (id: string) => Promise<HttpResponse>): Promise<HttpResponse> {
    const { uploads } = this.#parts;
    const id = await uploads.begin();
    try {
      return await receive(id);
    } finally {
      await uploads.remove(id);
    }
  }
  async #finish({ repository, id }: UploadRoute, request: IncomingRequest): Promise<HttpResponse> {
    const { blobs, catalog, copies, uploads } = this.#parts;
    const digest = queryOf(request).get("digest") ?? "";
    if (!isDigest(digest)) throw new Refusal("DIGEST_INVALID", "the digest must be sha256:HEX");
    await uploads.append(id, await bodyOf(request), undefined);
    const { sizeBytes } = await blobs.adopt(uploads.path(id), { digest });
    await copies.spread(digest, sizeBytes);
    await catalog.hold(repository, digest);
    return created(repository, digest);
  }

  async #forward(master: string, request: IncomingRequest): Promise<HttpResponse> {
    const headers = SENT.flatMap((name) => {
      const value = request.header(name);
      return value === undefined ? [] : [name, value];
    });
    const { method, url: path, signal } = request;
    const body = method === "PATCH" || method === "PUT" ? await bodyOf(request) : undefined;
    const response = await this.#parts.copies.ask(master, { method, path, headers, body, signal }).catch((error: Error) => {
      throw new Refusal("BLOB_UPLOAD_UNKNOWN", `the master that has the upload does not answer: ${error.message}`);
    });
    const fields = FORWARDED.flatMap((name): (readonly [string, string])[] => {
      const value = response.headers[name];
      return typeof value === "string" ? [[name, value]] : [];
    });
    const code = response.statusCode ?? 500;
    if (code >= 400) return streamedFrom(code, fields, response);
    response.resume();
    return empty(code, fields);
  }
}

function created(repository: string, digest: Digest): HttpResponse {
  return empty(201, [
    ["location", `${PREFIX}${repository}/blobs/${digest}`],
    ["docker-content-digest", digest],
  ]);
}
const progress = (code: number, { repository, id }: Omit<UploadRoute, "kind">, sizeBytes: number): HttpResponse =>
  empty(code, [
    ["location", `${PREFIX}${repository}/blobs/uploads/${id}`],
    ["docker-upload-uuid", id],
    ["range", `0-${Math.max(0, sizeBytes - 1)}`],
  ]);

/** `read`'s end is included. */
export async function blobAnswer(
  request: IncomingRequest,
  { digest, sizeBytes }: { readonly digest: Digest; readonly sizeBytes: number },
  read: (range: { readonly start: number; readonly end: number }) => AsyncIterable<Uint8Array>,
): Promise<HttpResponse> {
  const asked = rangeOf(request.header("range"), sizeBytes);
  const range = asked ?? { start: 0, end: sizeBytes - 1 };
  if (asked !== undefined && asked.start >= sizeBytes) return empty(416, [["content-range", `bytes */${sizeBytes}`]]);
  const fields = [
    ["content-type", "application/octet-stream"],
    ["content-length", `${range.end - range.start + 1}`],
    ["docker-content-digest", digest],
    ["accept-ranges", "bytes"],
    ...(asked === undefined ? [] : [["content-range", `bytes ${range.start}-${range.end}/${sizeBytes}`] as const]),
  ] as const;
  const code = asked === undefined ? 200 : 206;
  if (request.method === "HEAD" || sizeBytes === 0) return headOnly(code, fields);
  return streamedFrom(code, fields, read(range));
}
