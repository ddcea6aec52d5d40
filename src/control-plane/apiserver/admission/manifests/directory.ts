import { encodeJson, type KubeObject, parseJson } from "../../../../kube/meta/index.ts";
import { loadManifests, type ManifestFile, type ManifestPlugin } from "./load.ts";

/** Holds the objects in the `staticManifestsDir` of one admission plugin. */
export class ManifestDirectory {
  readonly plugin: ManifestPlugin;
  readonly path: string;
  readonly #readFiles: () => readonly ManifestFile[];
  #contents = "";
  #objects: readonly KubeObject[] = [];
  #generation = 0;

  /** Reads the folder at once, and throws if something in it is wrong. */
  constructor(plugin: ManifestPlugin, path: string, readFiles: () => readonly ManifestFile[]) {
    this.plugin = plugin;
    this.path = path;
    this.#readFiles = readFiles;
    this.use(this.read());
  }

  /** The objects were loaded from this result of `read`. */
  get contents(): string {
    return this.#contents;
  }
  /** It grows whenever the objects change. */
  get generation(): number {
    return this.#generation;
  }
  /** The objects are sorted by name. */
  get objects(): readonly KubeObject[] {
    return this.#objects;
  }

  /** Returns all files as one text, so that the folder can be followed like a single file. */
  read(): string {
    return encodeJson(this.#readFiles());
  }
  /** Replaces the objects with those in a result of `read`. If it throws, the former objects stay. */
  use(contents: string): void {
    this.#objects = loadManifests(this.plugin, parseJson(contents) as readonly ManifestFile[]);
    this.#contents = contents;
    this.#generation++;
  }
}
