import { createHash } from "node:crypto";
import type { Bytes } from "../../lib/base/index.ts";
import type { HttpResponse, IncomingRequest } from "../../lib/http/types.ts";
import { type Digest, decodeManifest, isDigest, isForeign, isTag, MANIFEST_BYTES_MAX, manifestType } from "../images/format/index.ts";
import type { Asked } from "./access.ts";
import type { Catalog } from "./catalog/index.ts";
import { Refusal } from "./errors.ts";
import type { Holdings } from "./holdings.ts";
import { bodyOf, bytes, empty, json, queryOf } from "./responses.ts";
import { PREFIX } from "./route.ts";

const LIST_MAX = 1000;

interface Named {
  readonly repository: string;
  readonly reference: string;
}

/** Manifests, tags and lists of them. */
export class ManifestPages {
  readonly #catalog: Catalog;
  readonly #holdings: Holdings;
  constructor(catalog: Catalog, holdings: Holdings) {
    this.#catalog = catalog;
    this.#holdings = holdings;
  }

  manifest(route: Named, asked: Asked): Promise<HttpResponse> {
    const { request } = asked;
    if (request.method === "PUT") return this.#put(route, asked);
    return request.method === "DELETE" ? this.#delete(route) : this.#get(route);
  }
  async #get({ repository, reference }: Named): Promise<HttpResponse> {
    const digest = isDigest(reference) ? reference : await this.#catalog.tag(repository, reference);
    const manifest = digest && (await this.#catalog.manifest(repository, digest));
    if (!digest || !manifest) throw new Refusal("MANIFEST_UNKNOWN", `there is no ${repository}:${reference}`);
    return bytes(200, manifest.type, manifest.bytes, [["docker-content-digest", digest]]);
  }
  async #put({ repository, reference }: Named, asked: Asked): Promise<HttpResponse> {
    const { request } = asked;
    const body = await readManifest(request);
    const digest: Digest = `sha256:${createHash("sha256").update(body).digest("hex")}`;
    const isByDigest = reference.includes(":");
    if (isByDigest && reference !== digest) throw new Refusal("DIGEST_INVALID", `the manifest's digest is ${digest}`);
    if (!isByDigest && !isTag(reference)) throw new Refusal("TAG_INVALID", `${reference} cannot be a tag`);
    const manifest = decodeManifest(body);
    if (manifest.kind === "index") await this.#checkEntries(repository, manifest.entries);
    const parts = manifest.kind === "image" ? [manifest.config, ...manifest.layers.filter((layer) => !isForeign(layer))] : [];
    const blobs = [...new Set(parts.map((blob) => blob.digest))];
    await this.#checkBlobs(repository, blobs, asked);
    const isStored = await this.#catalog.putManifest({
      repository,
      digest,
      tag: isByDigest ? undefined : reference,
      type: request.header("content-type") ?? manifestType(body),
      bytes: body,
      blobs,
    });
    if (!isStored) throw missingBlob();
    return empty(201, [
      ["location", `${PREFIX}${repository}/manifests/${digest}`],
      ["docker-content-digest", digest],
    ]);
  }
  /** A manifest makes its blobs readable in its repository, so each must be held by that one, or by another one that the client may read. */
  async #checkBlobs(repository: string, blobs: readonly Digest[], { mayRequest }: Asked): Promise<void> {
    const isReadable = async (digest: Digest): Promise<boolean> => {
      for await (const holder of this.#holdings.holders(digest))
        if (await mayRequest("GET", `${PREFIX}${holder}/blobs/${digest}`)) return true;
      return false;
    };
    for (const digest of await this.#holdings.missing(repository, blobs))
      if ((await this.#catalog.blob(digest)) === undefined || !(await isReadable(digest))) throw missingBlob();
  }
  async #checkEntries(repository: string, entries: readonly { readonly digest: Digest }[]): Promise<void> {
    for (const { digest } of entries)
      if (!(await this.#catalog.hasManifest(repository, digest)))
        throw new Refusal("MANIFEST_BLOB_UNKNOWN", `the manifest ${digest} of the index is not there: push it first`);
  }
  async #delete({ repository, reference }: Named): Promise<HttpResponse> {
    const isDeleted = isDigest(reference)
      ? await this.#catalog.deleteManifest(repository, reference)
      : await this.#catalog.deleteTag(repository, reference);
    if (!isDeleted) throw new Refusal("MANIFEST_UNKNOWN", `there is no ${repository}:${reference}`);
    return empty(202);
  }

  async tags({ repository }: { readonly repository: string }, request: IncomingRequest): Promise<HttpResponse> {
    const all = await this.#catalog.tags(repository);
    if (all.length === 0 && !(await this.#catalog.repositories()).includes(repository))
      throw new Refusal("NAME_INVALID", `there is no repository ${repository}`);
    const { page, more } = paged(all, request);
    return json(200, { name: repository, tags: page }, more);
  }
  /** Those whose tags the client may list. */
  async repositories({ request, mayRequest }: Asked): Promise<HttpResponse> {
    const readable: string[] = [];
    for (const name of await this.#catalog.repositories()) if (await mayRequest("GET", `${PREFIX}${name}/tags/list`)) readable.push(name);
    const { page, more } = paged(readable, request);
    return json(200, { repositories: page }, more);
  }
}

/** Larger than other requests to the API may be. */
async function readManifest(request: IncomingRequest): Promise<Bytes> {
  const parts: Bytes[] = [];
  let bytes = 0;
  for await (const part of await bodyOf(request)) {
    bytes += part.length;
    if (bytes > MANIFEST_BYTES_MAX) throw new Refusal("SIZE_INVALID", `a manifest has at most ${MANIFEST_BYTES_MAX} bytes`);
    parts.push(part);
  }
  return Buffer.concat(parts);
}
const missingBlob = (): Refusal => new Refusal("MANIFEST_BLOB_UNKNOWN", "a blob of the manifest is not there: push it first");

/** `n` names after `last`, and where the next ones are. */
function paged(names: readonly string[], request: IncomingRequest) {
  const query = queryOf(request);
  const requested = query.get("n");
  if (requested === "0") return { page: [], more: [] };
  const count = Math.min(Number(requested) || LIST_MAX, LIST_MAX);
  const last = query.get("last") ?? "";
  const rest = [...names].sort().filter((name) => name > last);
  const page = rest.slice(0, count);
  const next = `${request.url.split("?")[0]}?n=${count}&last=${encodeURIComponent(page.at(-1) ?? "")}`;
  const more: readonly (readonly [string, string])[] = rest.length > count ? [["link", `<${next}>; rel="next"`]] : [];
  return { page, more };
}
