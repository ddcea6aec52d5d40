import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { assertDefined } from "../../lib/base/index.ts";
import { ignoreFullDisk } from "../../lib/host/folders/index.ts";
import type { AppliedLayer } from "./apply-layer.ts";
import { openArchiveFile } from "./archive-file.ts";
import { BlobStore, type ByteSource } from "./blob-store.ts";
import { NoRoomError } from "./disk-room.ts";
import {
  type Digest,
  decodeConfig,
  type ImageConfig,
  ImageFormatError,
  isDigest,
  isLayer,
  type Platform,
  parseReference,
  repositoryName,
  taggedName,
} from "./format/index.ts";
import { importArchive } from "./import-archive.ts";
import { type LayerId, LayerStore, type RootUsers } from "./layer-store.ts";
import { machinePlatform, resolveManifest } from "./platform-manifest.ts";
import { pullImage } from "./registry/pull.ts";
import { pushImage } from "./registry/push.ts";
import type { PullOptions } from "./registry/repository.ts";

export interface StoredImage {
  /** Digest of its configuration. */
  readonly id: Digest;
  readonly manifest: Digest;
  /** `docker.io/library/busybox:1.36` */
  readonly tags: readonly string[];
  /** Those of the tags that came with an archive. */
  readonly archived: readonly string[];
  /** `docker.io/library/busybox@sha256:...` */
  readonly digests: readonly string[];
  /** As transferred. */
  readonly sizeBytes: number;
  readonly layers: readonly LayerId[];
  readonly config: ImageConfig;
}
/** A manifest whose blobs are here, and what it is called. */
export interface NamedManifest {
  readonly manifest: Digest;
  readonly tags: readonly string[];
  readonly archived?: readonly string[];
  readonly digests: readonly string[];
  readonly replacedNames?: readonly string[];
}
export interface ImportedImage extends StoredImage {
  /** Lists the archive's own names if the image was imported under another name. */
  readonly replacedNames?: readonly string[];
}
export interface ImageStoreOptions {
  /** Chooses from images for several platforms. Default: this machine's. */
  readonly platform?: Platform;
  /** Layers below containers: they outlive their image. */
  readonly layersInUse?: () => Iterable<LayerId>;
}
/** The images of a node. One process has a directory open at a time. */
export class ImageStore {
  readonly #directory: string;
  readonly #platform: Platform;
  readonly #layersInUse: () => Iterable<LayerId>;
  readonly blobs: BlobStore;
  readonly #layers: LayerStore;
  readonly #images = new Map<Digest, StoredImage>();
  #saving: Promise<void> = Promise.resolve();
  /** Blobs are not collected while some are not yet part of an image. */
  #arriving = 0;

  private constructor(directory: string, from: Required<ImageStoreOptions> & { readonly blobs: BlobStore; readonly layers: LayerStore }) {
    this.#directory = directory;
    this.#platform = from.platform;
    this.#layersInUse = from.layersInUse;
    this.blobs = from.blobs;
    this.#layers = from.layers;
  }
  static async open(
    directory: string,
    { platform = machinePlatform(), layersInUse = () => [] }: ImageStoreOptions = {},
  ): Promise<ImageStore> {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const blobs = await BlobStore.open(directory);
    const layers = await LayerStore.open(join(directory, "layers"), blobs);
    const store = new ImageStore(directory, { blobs, layers, platform, layersInUse });
    await store.#load();
    return store;
  }

  get usesOverlay(): boolean {
    return this.#layers.usesOverlay;
  }
  list(): readonly StoredImage[] {
    return [...this.#images.values()];
  }
  /** By id, tag or digest. Throws ImageFormatError if `name` cannot be one. */
  find(name: string): StoredImage | undefined {
    if (isDigest(name)) return this.#images.get(name);
    const reference = parseReference(name);
    const digest = reference.digest === undefined ? undefined : `${repositoryName(reference)}@${reference.digest}`;
    const tag = taggedName(reference);
    const isNamed = (image: StoredImage): boolean =>
      digest === undefined ? image.tags.includes(tag ?? "") : image.digests.includes(digest);
    return this.list().find(isNamed);
  }

  /** The image that was imported under this name. A registry may have another one, or be out of reach. */
  findArchived(name: string): StoredImage | undefined {
    const image = this.find(name);
    return image?.archived.includes(taggedName(parseReference(name)) ?? "") ? image : undefined;
  }

  /** Adds the images of an OCI or Docker archive. `name` replaces the names in the archive. */
  async import(archive: ByteSource, name?: string): Promise<readonly ImportedImage[]> {
    return this.#arrive(async () => {
      // An archive names an image once for each of its tags.
      const replaced = new Map<Digest, readonly string[]>();
      for (const { replacedNames = [], ...named } of await importArchive(this.blobs, archive, name)) {
        const { id } = await this.#add({ ...named, archived: named.tags });
        replaced.set(id, [...(replaced.get(id) ?? []), ...replacedNames]);
      }
      return this.list().flatMap((image) => {
        const replacedNames = replaced.get(image.id);
        return replacedNames === undefined ? [] : [replacedNames.length === 0 ? image : { ...image, replacedNames }];
      });
    });
  }
  async importFile(path: string, name?: string): Promise<readonly StoredImage[]> {
    try {
      return await this.import(await openArchiveFile(path, process.stderr), name);
    } catch (error) {
      throw error instanceof ImageFormatError ? new ImageFormatError(`${path}: ${error.message}`, { cause: error }) : error;
    }
  }
  async pull(name: string, options: PullOptions): Promise<StoredImage> {
    const reference = parseReference(name);
    return this.#arrive(async () => this.#add(await pullImage(this.blobs, reference, { ...options, platform: this.#platform })));
  }
  /** `to` is its name in the registry. Default: `name`. */
  async push(name: string, options: PullOptions & { readonly to?: string }): Promise<StoredImage> {
    const image = this.find(name);
    if (image === undefined) throw new ImageFormatError(`there is no image ${name}`);
    await pushImage(this.blobs, image.manifest, parseReference(options.to ?? name), options);
    return image;
  }
  /** Takes a name away. The image goes with its last one, or at once if it is named by its digest. False: there is none. */
  async untag(name: string): Promise<boolean> {
    const image = this.find(name);
    if (image === undefined) return false;
    const tag = isDigest(name) ? undefined : taggedName(parseReference(name));
    const tags = image.tags.filter((one) => one !== tag);
    if (tags.length === 0 || tags.length === image.tags.length) await this.remove(name);
    else {
      this.#images.set(image.id, { ...image, tags });
      await this.#save();
    }
    return true;
  }
  async remove(name: string): Promise<void> {
    const image = this.find(name);
    if (image === undefined) return;
    this.#images.delete(image.id);
    // A full disk is harmless here: an image that is listed without its blobs is skipped at the next start.
    await this.#save().catch(ignoreFullDisk);
    await this.collect();
  }
  /** Removes the files of images that are gone. */
  async collect(): Promise<void> {
    if (this.#arriving > 0) return;
    await this.#layers.retain(new Set([...this.#layersInUse(), ...this.list().flatMap(({ layers }) => layers)]));
    const manifests = await Promise.all(this.list().map((image) => this.#blobsOf(image)));
    await this.blobs.retain(new Set(manifests.flat()));
  }

  /** Gives `directory`/root the image's files. */
  mountRoot(layers: readonly LayerId[], directory: string, users?: RootUsers): Promise<string> {
    return this.#layers.mountRoot(layers, directory, users);
  }
  unmountRoot(directory: string): Promise<void> {
    return this.#layers.unmountRoot(directory);
  }
  async usage(): Promise<AppliedLayer & { readonly path: string }> {
    const unpacked = await this.#layers.usage();
    const transferred = this.list().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    return { path: this.#directory, bytes: unpacked.bytes + transferred, inodes: unpacked.inodes };
  }

  async #arrive<T>(work: () => Promise<T>): Promise<T> {
    this.#arriving++;
    let isUnusable = false;
    try {
      return await work();
    } catch (error) {
      isUnusable = error instanceof ImageFormatError || error instanceof NoRoomError;
      throw error;
    } finally {
      this.#arriving--;
      // What a broken image, or one that is too large, brought would stay until another one is removed. A pull that was cut off goes on with it instead.
      if (isUnusable) await this.collect();
    }
  }
  async #add(named: NamedManifest): Promise<StoredImage> {
    const image = await this.#read(named, { isNew: true });
    const existing = this.#images.get(image.id);
    // A tag names one image: the last that came with it.
    const own = new Set(image.tags);
    const isOther = (tag: string): boolean => !own.has(tag);
    for (const other of this.list()) {
      const tags = other.tags.filter(isOther);
      if (tags.length < other.tags.length) this.#images.set(other.id, { ...other, tags, archived: other.archived.filter(isOther) });
    }
    const merged = {
      ...image,
      tags: union(existing?.tags, image.tags),
      archived: union(existing?.archived.filter(isOther), image.archived),
      digests: union(existing?.digests, image.digests),
    };
    this.#images.set(image.id, merged);
    await this.#save();
    return merged;
  }

  /** Reads everything that the image list lacks from the blobs. Release 0.2.0 did not check types, so images that it unpacked stay usable. */
  async #read(named: NamedManifest, { isNew }: { readonly isNew: boolean }): Promise<StoredImage> {
    const { digest, config, layers } = await resolveManifest(this.blobs, named.manifest, this.#platform);
    const other = layers.find((layer) => !isLayer(layer));
    if (isNew && other !== undefined) throw new ImageFormatError(`layers of type ${other.mediaType} are not supported`);
    const decoded = decodeConfig(await this.blobs.readSmall(config.digest), { anyRootfs: !isNew });
    if (decoded.diffIds.length !== layers.length)
      throw new ImageFormatError("the manifest and the configuration disagree about the layers");
    const sources = layers.map((layer, i) => ({
      blob: layer.digest,
      diffId: assertDefined(decoded.diffIds[i], "as many diff ids as layers"),
    }));
    const sizeBytes = layers.reduce((sum, layer) => sum + layer.sizeBytes, config.sizeBytes);
    const unpacked = await this.#layers.unpack(sources);
    return { archived: [], ...named, id: config.digest, manifest: digest, sizeBytes, layers: unpacked, config: decoded };
  }
  async #blobsOf(image: StoredImage): Promise<readonly Digest[]> {
    const { config, layers } = await resolveManifest(this.blobs, image.manifest, this.#platform);
    return [image.manifest, config.digest, ...layers.map(({ digest }) => digest)];
  }

  async #load(): Promise<void> {
    const text = await readFile(join(this.#directory, IMAGES_FILE), "utf8").catch(() => '{"images":[]}');
    const { images } = JSON.parse(text) as { readonly images: readonly NamedManifest[] };
    for (const named of images) {
      // An image whose blobs were damaged or removed by hand is pulled again when a pod needs it.
      const image = await this.#read(named, { isNew: false }).catch(() => undefined);
      if (image !== undefined) this.#images.set(image.id, image);
    }
  }
  /** One after the other, each with the images of its moment. */
  #save(): Promise<void> {
    const write = async (): Promise<void> => {
      const images = this.list().map(({ manifest, tags, archived, digests }): NamedManifest => ({ manifest, tags, archived, digests }));
      const path = join(this.#directory, IMAGES_FILE);
      await writeFile(`${path}.new`, `${JSON.stringify({ images }, undefined, 1)}\n`, { flush: true, mode: 0o600 });
      await rename(`${path}.new`, path);
    };
    const saving = this.#saving.then(write, write);
    this.#saving = saving.catch(() => rm(join(this.#directory, `${IMAGES_FILE}.new`), { force: true }));
    return saving;
  }
}
/** In a store's directory. */
export const IMAGES_FILE = "images.json";

const union = (a: readonly string[] | undefined, b: readonly string[]): readonly string[] => [...new Set([...(a ?? []), ...b])];
