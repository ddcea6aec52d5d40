import { createHash, type Hash } from "node:crypto";
import { existsSync } from "node:fs";
import { chown, mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Bytes } from "../../lib/base/index.ts";
import { runProgram } from "../../lib/host/programs/index.ts";
import { type AppliedLayer, applyLayer } from "./apply-layer.ts";
import type { BlobStore, ByteSource } from "./blob-store.ts";
import { DiskRoom } from "./disk-room.ts";
import { type Digest, hexOf, ImageFormatError } from "./format/index.ts";
import { mountIdMapped } from "./id-mapped.ts";
import { type Overlay, probeOverlay } from "./overlay.ts";
import { uncompressed } from "./uncompressed.ts";
import { readUserIds, type UserIds } from "./user-ids.ts";

/** A layer as it is transferred, and as it is once uncompressed. */
export interface LayerSource {
  readonly blob: Digest;
  readonly diffId: Digest;
}
/** A directory's name. 96 bits of the chain's digest: the names of all layers of an image must fit into one page of mount options. */
export type LayerId = string;
const ID_CHARS = 24;
/** For a root whose files belong to the users of a user namespace. */
export interface RootUsers {
  /** Its file. */
  readonly namespace: string;
  /** Its user 0, as the machine knows it. */
  readonly rootId: number;
  /** Gets the root, because those users may not enter the directories above a container's own. */
  readonly place: string;
}
/** Stands below images without any layer: an overlay needs one. */
const EMPTY: LayerId = "empty";

/** Layers as directories, each unpacked over the layers below it. */
export class LayerStore {
  readonly #directory: string;
  readonly #blobs: BlobStore;
  readonly #overlay: Overlay | undefined;
  readonly #users: UserIds;
  /** Two images that share layers may arrive together. */
  readonly #unpacking = new Map<LayerId, Promise<void>>();

  private constructor(directory: string, from: { blobs: BlobStore; overlay: Overlay | undefined; users: UserIds }) {
    this.#directory = directory;
    this.#blobs = from.blobs;
    this.#overlay = from.overlay;
    this.#users = from.users;
  }
  static async open(directory: string, blobs: BlobStore): Promise<LayerStore> {
    await mkdir(join(directory, EMPTY, "fs"), { recursive: true });
    const users = readUserIds();
    const overlay = await probeOverlay(directory, users);
    const store = new LayerStore(directory, { blobs, overlay, users });
    await store.#removeUnfinished();
    return store;
  }
  get usesOverlay(): boolean {
    return this.#overlay !== undefined;
  }

  /** Unpacks the layers that are missing. The ids are in the same order, lowest first. */
  async unpack(sources: readonly LayerSource[]): Promise<readonly LayerId[]> {
    const ids = layerIds(sources.map(({ diffId }) => diffId));
    for (const [i, id] of ids.entries()) {
      if (this.#has(id)) continue;
      const running = this.#unpacking.get(id) ?? this.#unpackOne(sources[i] as LayerSource, ids.slice(0, i + 1));
      this.#unpacking.set(id, running);
      await running.finally(() => this.#unpacking.delete(id));
    }
    return ids;
  }

  /** Gives `directory`/root the files of these layers; what is written there stays in `directory`. Mounts again what a reboot unmounted. */
  async mountRoot(ids: readonly LayerId[], directory: string, users?: RootUsers): Promise<string> {
    const root = join(users?.place ?? directory, "root");
    if (users !== undefined) return this.#mountMapped(ids, { directory, root, users });
    const upper = join(directory, "upper");
    const work = join(directory, "work");
    if (this.#overlay === undefined) {
      if (!existsSync(root)) await copyTree(join(this.#directory, ids.at(-1) ?? EMPTY, "fs"), root);
      return root;
    }
    for (const path of [root, upper, work]) await mkdir(path, { recursive: true });
    await this.#overlay.mount(this.#directory, {
      lower: (ids.length === 0 ? [EMPTY] : ids).map((id) => `${id}/fs`),
      upper,
      work,
      target: root,
    });
    return root;
  }
  /** The kernel maps the ids of the layers, not those of the overlay over them: new files get the users' own ids. */
  async #mountMapped(
    ids: readonly LayerId[],
    { directory, root, users }: { readonly directory: string; readonly root: string; readonly users: RootUsers },
  ): Promise<string> {
    await mkdir(root, { recursive: true });
    if (this.#overlay === undefined) {
      const copy = await this.mountRoot(ids, directory);
      await mountIdMapped(users.namespace, [{ from: copy, to: root }]);
      return root;
    }
    const [layers, upper, work] = [join(users.place, "layers"), join(directory, "upper"), join(directory, "work")];
    for (const path of [layers, upper, work]) await mkdir(path, { recursive: true });
    await chown(upper, users.rootId, users.rootId);
    await mountIdMapped(users.namespace, [{ from: this.#directory, to: layers }]);
    try {
      const lower = (ids.length === 0 ? [EMPTY] : ids).map((id) => `${id}/fs`);
      await this.#overlay.mount(layers, { lower, upper, work, target: root });
    } finally {
      // The overlay keeps what it needs.
      await this.#overlay.unmount(layers);
    }
    return root;
  }
  async unmountRoot(directory: string): Promise<void> {
    await this.#overlay?.unmount(join(directory, "root"));
  }

  async usage(): Promise<AppliedLayer> {
    const names = (await readdir(this.#directory)).filter((name) => name !== EMPTY);
    const layers = await Promise.all(names.map((name) => readUsage(join(this.#directory, name))));
    return { bytes: layers.reduce((sum, { bytes }) => sum + bytes, 0), inodes: layers.reduce((sum, { inodes }) => sum + inodes, 0) };
  }
  /** Removes all layers but these. */
  async retain(ids: ReadonlySet<LayerId>): Promise<void> {
    for (const name of await readdir(this.#directory)) {
      const isUnfinished = name.includes(".") || this.#unpacking.has(name);
      if (name !== EMPTY && !isUnfinished && !ids.has(name)) await rm(join(this.#directory, name), { recursive: true, force: true });
    }
  }

  #has(id: LayerId): boolean {
    return existsSync(join(this.#directory, id, "usage.json"));
  }
  async #unpackOne(source: LayerSource, chain: readonly LayerId[]): Promise<void> {
    const id = chain.at(-1) as LayerId;
    const place = join(this.#directory, `${id}.new`);
    await rm(place, { recursive: true, force: true });
    try {
      await mkdir(join(place, "fs"), { recursive: true, mode: 0o755 });
      const usage = await this.#fill(place, source, chain.slice(0, -1));
      await writeFile(join(place, "usage.json"), JSON.stringify(usage));
      await rename(place, join(this.#directory, id));
    } catch (error) {
      await rm(place, { recursive: true, force: true });
      throw error;
    }
  }
  async #fill(place: string, { blob, diffId }: LayerSource, below: readonly LayerId[]): Promise<AppliedLayer> {
    const files = join(place, "fs");
    const hash = createHash("sha256");
    const apply = async (directory: string): Promise<AppliedLayer> => {
      const applied = await applyLayer(directory, hashed(uncompressed(this.#blobs.read(blob)), hash), this.#users);
      const digest = `sha256:${hash.digest("hex")}`;
      if (digest !== diffId) throw new ImageFormatError(`a layer's uncompressed digest is ${digest}, and not ${diffId}`);
      return applied;
    };
    if (below.length === 0) return apply(files);
    if (this.#overlay === undefined) {
      const usages = await Promise.all(below.map((layer) => readUsage(join(this.#directory, layer))));
      new DiskRoom(this.#directory).take(usages.reduce((sum, { bytes }) => sum + bytes, 0));
      await copyTree(join(this.#directory, below.at(-1) as LayerId, "fs"), files);
      return apply(files);
    }
    const target = join(place, "merged");
    const work = join(place, "work");
    for (const path of [target, work]) await mkdir(path);
    await this.#overlay.mount(this.#directory, { lower: below.map((layer) => `${layer}/fs`), upper: files, work, target });
    try {
      return await apply(target);
    } finally {
      await this.#overlay.unmount(target);
      for (const path of [target, work]) await rm(path, { recursive: true, force: true });
    }
  }
  /** A process that died left them, perhaps mounted. */
  async #removeUnfinished(): Promise<void> {
    for (const name of await readdir(this.#directory)) {
      if (!name.endsWith(".new")) continue;
      await this.#overlay?.unmount(join(this.#directory, name, "merged"));
      await rm(join(this.#directory, name), { recursive: true, force: true });
    }
  }
}

/** As OCI's chain ids: a layer's files depend on all that is below. */
function layerIds(diffIds: readonly Digest[]): readonly LayerId[] {
  let chain: Digest | undefined;
  return diffIds.map((diffId) => {
    chain = chain === undefined ? diffId : `sha256:${createHash("sha256").update(`${chain} ${diffId}`).digest("hex")}`;
    return hexOf(chain).slice(0, ID_CHARS);
  });
}

async function* hashed(source: ByteSource, hash: Hash): AsyncGenerator<Bytes> {
  for await (const chunk of source) {
    hash.update(chunk);
    yield chunk;
  }
}

/** All of it, with owners, links and attributes; shared blocks where the file system can. */
async function copyTree(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  await runProgram("cp", ["--archive", "--reflink=auto", "--", `${from}/.`, to], { timeoutMs: COPY_MS });
}
const COPY_MS = 10 * 60_000;

async function readUsage(directory: string): Promise<AppliedLayer> {
  const text = await readFile(join(directory, "usage.json"), "utf8").catch(() => "");
  return text === "" ? { bytes: 0, inodes: 0 } : (JSON.parse(text) as AppliedLayer);
}
