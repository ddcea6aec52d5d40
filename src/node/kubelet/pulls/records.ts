import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { encodeJson, parseJson } from "../../../lib/base/index.ts";
import { ignoreFullDisk } from "../../../lib/host/folders/index.ts";
import type { Log } from "../../../lib/host/index.ts";
import type { CriApi } from "../../cri/api/index.ts";
import { addAccess, decideUse, type ImageAccess, type PulledImage, type PullSecret, repositoryOf } from "./access.ts";

/** In the node's folder. */
const FILE = "image-pulls.json";
interface Content {
  readonly formatVersion: 1;
  /** Names of images whose pulls have begun and not ended. */
  readonly pulling: readonly string[];
  /** By the ids of images. */
  readonly pulled: Readonly<Record<string, PulledImage>>;
}

/** Remembers how images came to the node, so that a private one is not there for every pod. */
export class PullRecords {
  readonly #path: string;
  readonly #log: Log;
  readonly #pulled: Map<string, PulledImage>;
  /** How many pulls of a name are under way. 0: it was one of an earlier process. */
  readonly #pulling: Map<string, number>;
  #saving: Promise<void> = Promise.resolve();
  private constructor({ path, log }: { readonly path: string; readonly log: Log }, { pulled, pulling }: Content) {
    this.#path = path;
    this.#log = log;
    this.#pulled = new Map(Object.entries(pulled));
    this.#pulling = new Map(pulling.map((name) => [name, 0]));
  }

  static async open({ root, cri, log }: { readonly root: string; readonly cri: CriApi; readonly log: Log }): Promise<PullRecords> {
    const path = join(root, FILE);
    const content = await readContent(path);
    if (content !== undefined) {
      const records = new PullRecords({ path, log }, content);
      await records.#finishPulls(cri);
      return records;
    }
    // Any image may be a private one.
    log.warn("cannot read the records of pulled images: pods need credentials for all images", { path });
    const pulled = Object.fromEntries((await cri.listImages()).map(({ id }) => [id, {}]));
    const records = new PullRecords({ path, log }, { formatVersion: 1, pulling: [], pulled });
    await records.#save();
    return records;
  }

  /** Whether a pod may use an image that is there without a question to its registry. */
  async mayUse(name: string, id: string, readSecrets: () => Promise<readonly PullSecret[]>): Promise<boolean> {
    const repository = repositoryOf(name);
    const image = { repository, pulled: this.#pulled.get(id), wasAskedFor: this.#pulling.has(name) };
    const decision = await decideUse(image, readSecrets);
    if (decision.kind === "use" && decision.learnt !== undefined)
      await this.#add(id, repository, { kind: "secrets", secrets: [decision.learnt] });
    return decision.kind === "use";
  }
  /** Pulls an image. It counts as pulled from the start: this process may end before the runtime has it. */
  async pull<T extends { readonly id: string; readonly access: ImageAccess }>(name: string, work: () => Promise<T>): Promise<T> {
    const count = this.#pulling.get(name);
    this.#pulling.set(name, (count ?? 0) + 1);
    if (count === undefined) await this.#save();
    let ended: () => Promise<void> = () => this.#save();
    try {
      const result = await work();
      ended = () => this.#add(result.id, repositoryOf(name), result.access);
      return result;
    } finally {
      const left = (this.#pulling.get(name) ?? 1) - 1;
      if (left > 0) this.#pulling.set(name, left);
      else this.#pulling.delete(name);
      // The image is there all the same. On the disk its pull goes on, so that the next process asks for a login.
      await ended().catch((error: Error) => this.#log.warn("cannot record the pull of an image", { image: name, why: error.message }));
    }
  }
  /** Forgets images that are gone: they may come back in another way, for all pods. */
  async forgetGone(listImages: () => Promise<readonly { readonly id: string }[]>): Promise<void> {
    const before = [...this.#pulled];
    const present = new Set((await listImages()).map(({ id }) => id));
    // One that was pulled meanwhile has another record by now.
    const gone = before.filter(([id, image]) => !present.has(id) && this.#pulled.get(id) === image);
    for (const [id] of gone) this.#pulled.delete(id);
    if (gone.length > 0) await this.#save().catch(ignoreFullDisk);
  }

  /** Which login a pull used is unknown if it ended without this process. */
  async #finishPulls(cri: CriApi): Promise<void> {
    for (const name of [...this.#pulling.keys()]) {
      const image = await cri.imageStatus(name).catch(() => undefined);
      if (image === undefined) continue;
      this.#pulling.delete(name);
      this.#pulled.set(image.id, this.#pulled.get(image.id) ?? {});
      await this.#save().catch(ignoreFullDisk);
    }
  }
  #add(id: string, repository: string, access: ImageAccess): Promise<void> {
    this.#pulled.set(id, addAccess(this.#pulled.get(id) ?? {}, repository, access));
    return this.#save();
  }
  /** One after the other, each with the records of its moment. */
  #save(): Promise<void> {
    const write = async (): Promise<void> => {
      const content: Content = { formatVersion: 1, pulling: [...this.#pulling.keys()], pulled: Object.fromEntries(this.#pulled) };
      await writeFile(`${this.#path}.new`, `${encodeJson(content)}\n`, { flush: true, mode: 0o600 });
      await rename(`${this.#path}.new`, this.#path);
    };
    const saving = this.#saving.then(write, write);
    this.#saving = saving.catch(() => {});
    return saving;
  }
}

/** undefined: there is a file, but not one of ours. */
async function readContent(path: string): Promise<Content | undefined> {
  try {
    const content = parseJson(await readFile(path, "utf8")) as Partial<Content> | null;
    return content?.formatVersion === 1 ? (content as Content) : undefined;
  } catch (error) {
    // Images that are older than these records count as preloaded.
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? { formatVersion: 1, pulling: [], pulled: {} } : undefined;
  }
}
