import { createReadStream } from "node:fs";
import type { ClientTls } from "../../../lib/http/index.ts";
import type { BlobStore } from "../blob-store.ts";
import { type Descriptor, type Digest, decodeManifest, ImageFormatError, isDigest, manifestType, type Reference } from "../format/index.ts";
import { RegistryError } from "./errors.ts";
import { mirrorCredentials, openRepository, originRegistry, type PullOptions, type Repository } from "./repository.ts";
import { isDowngrade, type RegistryRequest, redirectLocation } from "./requests.ts";

/** Sends an image for one platform: first the blobs that the registry lacks, then the manifest, which makes it visible. */
export async function pushImage(blobs: BlobStore, digest: Digest, to: Reference, options: PullOptions): Promise<void> {
  const place = options.mirrors?.(to.registry).find(({ isRegistry }) => isRegistry) ?? originRegistry(to);
  // A certificate would win over the credentials, and a node's must not push.
  const ownTls = place.tls ?? options.tls;
  const tls = options.credentials !== undefined && ownTls !== undefined ? { tls: withoutCertificate(ownTls) } : {};
  const credentials = options.credentials ?? mirrorCredentials(place);
  const repository = openRepository({ ...place, ...tls }, { name: to.repository, action: "push", credentials }, options);
  const bytes = await blobs.readSmall(digest);
  const manifest = decodeManifest(bytes);
  if (manifest.kind !== "image") throw new ImageFormatError(`${digest} is an index of several images`);
  // An image may name a layer twice.
  const parts = new Map([...manifest.layers, manifest.config].map((part) => [part.digest, part]));
  for (const part of parts.values()) await pushBlob(repository, blobs, part);
  await upload(repository, digest, {
    url: new URL(`manifests/${to.tag ?? digest}`, repository.url),
    headers: ["content-type", manifestType(bytes), "content-length", `${bytes.length}`],
    body: () => bytes,
  });
}
const withoutCertificate = ({ cert: _cert, key: _key, ...trust }: ClientTls): ClientTls => trust;

async function pushBlob(repository: Repository, blobs: BlobStore, blob: Descriptor): Promise<void> {
  const { client, url } = repository;
  if (await hasBlob(repository, blob.digest)) return;
  const begun = await client.request({ method: "POST", url: new URL("blobs/uploads/", url), headers: ["content-length", "0"] });
  begun.response.resume();
  const target = redirectLocation(begun);
  if (target === undefined) throw new RegistryError("notFound", `${url.host} names no address for an upload`);
  if (isDowngrade(begun.url, target))
    throw new RegistryError(
      "notFound",
      `${begun.url.host} names an address without HTTPS for an upload: correct the registry's external URL`,
    );
  // The location's query may be signed, so it is not encoded again.
  target.search += `${target.search === "" ? "?" : "&"}digest=${encodeURIComponent(blob.digest)}`;
  await upload(repository, blob.digest, {
    url: target,
    headers: ["content-type", "application/octet-stream", "content-length", `${blob.sizeBytes}`],
    body: () => createReadStream(blobs.path(blob.digest)),
  });
}

async function hasBlob({ client, url }: Repository, digest: Digest): Promise<boolean> {
  try {
    (await client.send({ method: "HEAD", url: new URL(`blobs/${digest}`, url), headers: [] })).resume();
    return true;
  } catch (error) {
    // Some registries respond with 401 until the repository exists. The upload shows whether the login may push.
    if (error instanceof RegistryError && (error.code === "notFound" || error.status === 401)) return false;
    throw error;
  }
}

/** Fails if the registry reports that it stored other content. */
async function upload({ client, url }: Repository, digest: Digest, request: RegistryRequest): Promise<void> {
  const response = await client.send({ ...request, method: "PUT" });
  response.resume();
  const stored = response.headers["docker-content-digest"];
  if (typeof stored === "string" && isDigest(stored) && stored !== digest)
    throw new ImageFormatError(`${url.host} stored ${digest} with the digest ${stored}`);
}
