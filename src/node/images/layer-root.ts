import { chownSync, existsSync, lstatSync, mkdirSync, readdirSync, readlinkSync, type Stats, unlinkSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { fileName, ImageFormatError, type LayerPath, nameText } from "./format/index.ts";

const LINKS_MAX = 40;
/** Parts of a path and of the links in it. The kernel takes no path with more than 2048. */
const PARTS_MAX = 8192;
/**
 * What a layer may spend on following paths: each part costs its depth, as it does the kernel. Directories are remembered, so ordinary layers need a
 * few for an entry. One with paths of 2000 parts between links that come and go would need seconds for each.
 */
const WALK_MAX = 5_000_000;
const WALK_PER_ENTRY = 50;
const DIRECTORY_MODE = 0o755;

/**
 * A directory that is treated as `/`: symbolic links in paths are followed inside of it, and `..` of it is itself. Nothing else may change it
 * meanwhile.
 */
export class LayerRoot {
  readonly #root: string;
  /** Directories that were resolved, by their path as written. */
  readonly #resolved = new Map<string, string>();
  /** What this layer made, and the directories above it: a removal concerns lower layers only. */
  readonly #made = new Set<string>();
  /** Directories in which nothing of lower layers is left. */
  readonly #emptied = new Set<string>();
  #walkLeft = WALK_MAX;

  constructor(root: string) {
    this.#root = root;
  }

  /** Where an entry lies. Directories above it that are missing are made. */
  locate(path: LayerPath): string {
    this.#walkLeft += WALK_PER_ENTRY;
    const name = path.at(-1);
    return name === undefined ? this.#root : join(this.#directory(path.slice(0, -1)), name);
  }
  /** Makes room for an entry of this layer. Only a directory over a directory keeps what was there. */
  async clear(real: string, options: { readonly forDirectory: boolean }): Promise<"kept" | "free"> {
    const existing = statOf(real);
    if (existing === undefined) return "free";
    if (options.forDirectory && existing.isDirectory()) return "kept";
    if (real === this.#root) throw new ImageFormatError("layer: its root is not a directory");
    await this.#remove(real);
    return "free";
  }
  markMade(real: string): void {
    for (let path = real; path.length > this.#root.length && !this.#made.has(path); path = path.slice(0, path.lastIndexOf("/")))
      this.#made.add(path);
  }

  /** Removes what lower layers have here. */
  async removeLower(path: LayerPath): Promise<void> {
    const real = this.locate(path);
    if (this.#made.has(real)) await this.#emptyLower(real);
    else await this.#remove(real);
  }
  emptyLower(path: LayerPath): Promise<void> {
    return this.#emptyLower(this.#directory(path));
  }
  async #emptyLower(directory: string): Promise<void> {
    if (this.#emptied.has(directory) || statOf(directory)?.isDirectory() !== true) return;
    // What comes from now on is of this layer, so no directory is read twice.
    this.#emptied.add(directory);
    for (const name of readdirSync(fileName(directory), "buffer")) {
      const child = join(directory, nameText(name));
      if (this.#made.has(child)) await this.#emptyLower(child);
      else await this.#remove(child);
    }
  }
  async #remove(real: string): Promise<void> {
    const existing = statOf(real);
    if (existing === undefined) return;
    // Paths lead through these alone.
    if (existing.isDirectory() || existing.isSymbolicLink()) this.#resolved.clear();
    // A directory may hold millions of files.
    if (existing.isDirectory()) await rm(fileName(real), { recursive: true, force: true });
    else unlinkSync(fileName(real));
  }

  #directory(path: LayerPath): string {
    const key = path.join("/");
    const known = this.#resolved.get(key);
    if (known !== undefined) return known;
    const real = this.#follow(path);
    this.#resolved.set(key, real);
    return real;
  }
  #follow(path: LayerPath): string {
    const real = followLinks(this.#root, path, {
      onMissing: (missing) => mkdirSync(fileName(missing), { mode: DIRECTORY_MODE }),
      onPart: (depth) => {
        this.#walkLeft -= depth;
        if (this.#walkLeft < 0) throw new ImageFormatError("layer: its paths are too long and change too often");
      },
    });
    if (statOf(real)?.isDirectory() !== true) throw new ImageFormatError(`layer: ${JSON.stringify(path.join("/"))} is below a file`);
    return real;
  }
}

/** The real path of a file below `root`, which may be hostile; undefined if there is none. Links are followed as if `root` were `/`. */
export function findInRoot(root: string, path: string): string | undefined {
  const real = followLinks(root, path.split("/"));
  return existsSync(real) ? real : undefined;
}

/** The same for a directory, which is made if it is missing, and then belongs to `owner`. */
export function makeInRoot(root: string, path: string, owner: number): string {
  return followLinks(root, path.split("/"), {
    ...UNCHANGED,
    onMissing: (missing) => {
      mkdirSync(missing, { mode: DIRECTORY_MODE });
      chownSync(missing, owner, owner);
    },
  });
}

interface Steps {
  /** May make a directory that the path needs. */
  onMissing(path: string): void;
  onPart(depth: number): void;
}
const UNCHANGED: Steps = { onMissing: () => {}, onPart: () => {} };
function followLinks(root: string, path: LayerPath, { onMissing, onPart }: Steps = UNCHANGED): string {
  const ahead = [...path].reverse();
  const parts: string[] = [];
  let [links, count] = [0, 0];
  for (let part = ahead.pop(); part !== undefined; part = ahead.pop()) {
    if (++count > PARTS_MAX) throw new ImageFormatError(`the links in ${JSON.stringify(path.join("/"))} are too long`);
    if (part === "" || part === ".") continue;
    onPart(parts.length + 1);
    if (part === "..") {
      parts.pop();
      continue;
    }
    const real = join(root, ...parts, part);
    const existing = statOf(real);
    if (existing?.isSymbolicLink() === true) {
      if (++links > LINKS_MAX) throw new ImageFormatError(`too many links in ${JSON.stringify(path.join("/"))}`);
      const target = nameText(readlinkSync(fileName(real), "buffer"));
      if (target.startsWith("/")) parts.length = 0;
      ahead.push(...target.split("/").reverse());
      continue;
    }
    if (existing === undefined) onMissing(real);
    else if (!existing.isDirectory() && ahead.length > 0) throw new ImageFormatError(`${JSON.stringify(path.join("/"))} is below a file`);
    parts.push(part);
  }
  return join(root, ...parts);
}

/** undefined: there is nothing. */
export const statOf = (path: string): Stats | undefined => lstatSync(fileName(path), { throwIfNoEntry: false });
