import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import type { BlobStore, ByteSource } from "../blob-store.ts";
import { NoRoomError } from "../disk-room.ts";
import {
  type Descriptor,
  type Digest,
  ImageFormatError,
  isDigest,
  isForeign,
  MANIFEST_BYTES_MAX,
  MANIFEST_TYPES,
  type Platform,
  type Reference,
  repositoryName,
  taggedName,
} from "../format/index.ts";
import type { NamedManifest } from "../image-store.ts";
import { resolveManifest } from "../platform-manifest.ts";
import { RegistryError } from "./errors.ts";
import {
  mirrorCredentials,
  openRepository,
  originRegistry,
  type PullOptions,
  type RegistryEndpoint,
  type Repository,
} from "./repository.ts";

type PullContext = PullOptions & { readonly platform: Platform };

/** Downloads of one image at a time. */
const PARALLEL_DOWNLOADS = 3;
/** A download that ends early goes on where it ended, so often in all, and so often without a further byte. */
const RESUMES_MAX = 100;
const STUCK_MAX = 2;

/** Brings the blobs of an image that are missing. */
export async function pullImage(blobs: BlobStore, reference: Reference, context: PullContext): Promise<NamedManifest> {
  const mirrors = context.mirrors?.(reference.registry) ?? [];
  let failure: unknown;
  for (const place of mirrors.some(({ isRegistry }) => isRegistry) ? mirrors : [...mirrors, originRegistry(reference)]) {
    try {
      return await pullFrom(place, { blobs, reference, context });
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

async function pullFrom(
  place: RegistryEndpoint,
  from: { blobs: BlobStore; reference: Reference; context: PullContext },
): Promise<NamedManifest> {
  const { blobs, reference, context } = from;
  const { isRegistry = false } = place;
  // A mirror never gets the registry's credentials. As with containerd, it only gets the registry's name.
  const credentials = mirrorCredentials(place) ?? (isRegistry ? context.credentials : undefined);
  const repository: PullSource = {
    ...openRepository(place, { name: reference.repository, action: "pull", credentials }, context),
    query: isRegistry ? "" : `?ns=${encodeURIComponent(reference.registry)}`,
    blobs,
  };
  const digest =
    reference.digest === undefined
      ? await findTagged(repository, reference.tag ?? "latest")
      : await fetchManifest(repository, reference.digest);
  const { config, layers } = await resolveManifest(blobs, digest, context.platform, (one) => fetchManifest(repository, one));
  await fetchBlobs(repository, [config, ...layers]);
  // A name with both says which image is meant by its digest: the tag may be another one's by now.
  const tag = reference.digest === undefined ? taggedName(reference) : undefined;
  return { manifest: digest, tags: tag === undefined ? [] : [tag], digests: [`${repositoryName(reference)}@${digest}`] };
}

const ACCEPT = MANIFEST_TYPES.flatMap((type) => ["accept", type]);
interface PullSource extends Repository {
  readonly query: string;
  readonly blobs: BlobStore;
}

/** Registries with limits count each manifest that is fetched, and not a question for its digest. */
async function findTagged(repository: PullSource, tag: string): Promise<Digest> {
  const { client, url, query, blobs } = repository;
  const asked = await client
    .send({ method: "HEAD", url: new URL(`manifests/${tag}${query}`, url), headers: ACCEPT })
    .catch((error: unknown) => {
      // Some know no such question. What else is wrong comes to light by the next one.
      if (error instanceof RegistryError && error.code === "notFound") return undefined;
      throw error;
    });
  asked?.resume();
  const digest = asked?.headers["docker-content-digest"];
  if (typeof digest !== "string" || !isDigest(digest)) return fetchManifest(repository, tag);
  return (await blobs.sizeOf(digest)) === undefined ? fetchManifest(repository, digest) : digest;
}

async function fetchManifest({ client, url, query, blobs }: PullSource, name: string): Promise<Digest> {
  const bytes = await client.read({ url: new URL(`manifests/${name}${query}`, url), headers: ACCEPT }, MANIFEST_BYTES_MAX);
  const { digest } = await blobs.addBytes(bytes);
  if (name.startsWith("sha256:") && digest !== name) throw new ImageFormatError(`a manifest's digest is ${digest}, and not ${name}`);
  return digest;
}

async function fetchBlobs(repository: PullSource, descriptors: readonly Descriptor[]): Promise<void> {
  // An image may name a layer twice.
  const left = [...new Map(descriptors.map((one) => [one.digest, one])).values()];
  const work = async (): Promise<void> => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) await fetchBlob(repository, next);
  };
  // All end before this does, so nothing is written after a failure.
  const results = await Promise.allSettled(Array.from({ length: PARALLEL_DOWNLOADS }, work));
  const failed = results.find((result) => result.status === "rejected");
  if (failed !== undefined) throw failed.reason;
}

async function fetchBlob({ client, url, query, blobs }: PullSource, blob: Descriptor): Promise<void> {
  if ((await blobs.sizeOf(blob.digest)) === blob.sizeBytes) return;
  if (blob.data !== undefined) {
    await blobs.add(Readable.from([Buffer.from(blob.data, "base64")]), blob);
    return;
  }
  let [reached, stuck] = [0, 0];
  const openAt = async (offset: number): Promise<{ offset: number; source: ByteSource }> => {
    stuck = offset > reached ? 0 : stuck + 1;
    reached = offset;
    const headers = offset === 0 ? [] : ["range", `bytes=${offset}-`];
    const response = await client.send({ url: new URL(`blobs/${blob.digest}${query}`, url), headers });
    const start = firstByteOf(response, offset);
    if (start <= offset) return { offset: start, source: response };
    response.destroy();
    throw new RegistryError("unavailable", `${url.host} sent another range of ${blob.digest} than was requested`);
  };
  for (let attempt = 0; ; attempt++) {
    try {
      await blobs.resume(blob, openAt);
      return;
    } catch (error) {
      if (error instanceof RegistryError && error.code === "notFound" && isForeign(blob)) throw foreignLayer(url, blob);
      const isFinal = [ImageFormatError, NoRoomError, RegistryError].some((kind) => error instanceof kind);
      if (isFinal) throw error;
      if (attempt < RESUMES_MAX && stuck <= STUCK_MAX) continue;
      const why = error instanceof Error ? error.message : String(error);
      throw new RegistryError("unavailable", `${url.host}: the download of ${blob.digest} cannot be completed: ${why}`, { cause: error });
    }
  }
}
/** Some registries ignore `Range`, and some honour it but respond with 200. Returns NaN for an invalid `Content-Range`. */
function firstByteOf({ statusCode, headers }: IncomingMessage, requested: number): number {
  const range = headers["content-range"];
  if (range !== undefined && requested > 0) return Number(/^bytes (\d+)-/.exec(range)?.[1]);
  return statusCode === 206 ? requested : 0;
}
/** A manifest could make all nodes ask any address of their network. */
const foreignLayer = ({ host }: URL, { digest, urls = [] }: Descriptor): RegistryError =>
  new RegistryError("notFound", `${host} has no ${digest}, and nodes do not follow a manifest to ${urls.join(", ")}: push the layer too`);
