import { existsSync, readlinkSync } from "node:fs";
import { lstat, mkdir, readlink, rename, rm, rmdir, symlink } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Log } from "../../../lib/host/index.ts";
import { moveInto, namesIn } from "./move.ts";
import { type LogChoices, type LogPlaces, logPlaces, ownLinks, ownLogs } from "./places.ts";

/** The names that tell a pod from all others. */
export interface PodNames {
  readonly name: string;
  readonly namespace?: string;
  readonly uid: string;
}
/** A container that was started, by the names in its log's path. */
export interface LoggedRun {
  readonly pod: PodNames;
  readonly container: string;
  readonly id: string;
  readonly attempt: number;
}
/** Neither namespaces nor names have the sign between them. */
const folderName = ({ namespace, name, uid }: PodNames): string => `${namespace}_${name}_${uid}`;
/** Path of a run's log file below the pod's folder of logs. */
export const logName = (container: string, attempt: number): string => `${container}/${attempt}.log`;

const SUFFIX = ".log";
/** Of a file's name on Linux; a longer one is cut. Source: the kubelet. */
const NAME_BYTES_MAX = 255;
const linkName = ({ pod, container, id }: Omit<LoggedRun, "attempt">): string =>
  `${`${pod.name}_${pod.namespace}_${container}-${id}`.slice(0, NAME_BYTES_MAX - SUFFIX.length)}${SUFFIX}`;
/** Holds a pod's logs while they move. */
const heldOf = (root: string, name: string): string => join(ownLogs(root), `.${name.split("_").at(-1)}`);

/** The logs of a node's pods, where its machine's collectors find them. */
export class LogFolders {
  readonly #root: string;
  readonly #places: LogPlaces;
  readonly #log: Log;
  private constructor(root: string, places: LogPlaces, log: Log) {
    this.#root = root;
    this.#places = places;
    this.#log = log;
  }

  /** `root`: the node's folder. Rejects where a folder that was asked for cannot be made. */
  static async open(root: string, choices: LogChoices, log: Log): Promise<LogFolders> {
    const places = logPlaces(root, choices);
    const usable = await makePlaces(places).then(
      () => places,
      (error: Error) => {
        if ((choices.podLogsDir ?? choices.containerLogsDir) !== undefined) throw error;
        log.warn("logs stay in the node's folder", { why: error.message });
        return logPlaces(root, {});
      },
    );
    await recordLinks(root, usable.containers);
    return new LogFolders(root, usable, log);
  }

  get podLogsDir(): string {
    return this.#places.pods;
  }
  /** Where the runtime writes a pod's logs. */
  pathOf(pod: PodNames): string {
    const own = this.#ownOf(pod);
    try {
      return readlinkSync(own);
    } catch {
      return own;
    }
  }
  /** Makes a pod's folder where this node has them now. Nothing of the pod may run. */
  async prepare(pod: PodNames): Promise<void> {
    const own = this.#ownOf(pod);
    const place = join(this.#places.pods, folderName(pod));
    await finishMove(this.#root, folderName(pod));
    const present = this.pathOf(pod);
    if (present !== place) {
      if (this.#places.containers !== undefined) await removeLinks(this.#places.containers, new Set([present]));
      if (present !== own) await bringHome(this.#root, folderName(pod));
      if (place !== own) await this.#sendOut(pod, place);
    }
    await mkdir(this.pathOf(pod), { recursive: true, mode: 0o755 });
  }
  async #sendOut(pod: PodNames, place: string): Promise<void> {
    if (existsSync(place)) return this.#log.warn("logs stay in the node's folder: another node has their place", { place });
    const own = this.#ownOf(pod);
    await rename(own, heldOf(this.#root, folderName(pod))).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
    // First the record: a folder without one would be another node's for good.
    await symlink(place, own);
    await finishMove(this.#root, folderName(pod));
  }
  #ownOf(pod: PodNames): string {
    return join(ownLogs(this.#root), folderName(pod));
  }

  /** Shows the log of a container that has started. */
  async link(run: LoggedRun): Promise<void> {
    const { containers } = this.#places;
    const target = join(this.pathOf(run.pod), logName(run.container, run.attempt));
    if (containers === undefined || !existsSync(target)) return;
    // A data directory may be moved, or be mounted elsewhere.
    const path = containers === ownLinks(this.#root) && target.startsWith(ownLogs(this.#root)) ? relative(containers, target) : target;
    await symlink(path, join(containers, linkName(run))).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "EEXIST") this.#log.warn("cannot link a container's log", { container: run.container, why: error.message });
    });
  }
  async unlink(run: Omit<LoggedRun, "attempt">): Promise<void> {
    if (this.#places.containers !== undefined) await rm(join(this.#places.containers, linkName(run)), { force: true });
  }
  /**
   * Updates the links when the node starts: it creates those of `toLink`, and removes all that are not in `toKeep`. Pass the runs of
   * stopped pods in `toKeep` only, because their logs may be about to move, and a new link would then dangle.
   */
  async relink(toLink: readonly LoggedRun[], toKeep: readonly LoggedRun[] = toLink): Promise<void> {
    const { containers } = this.#places;
    if (containers === undefined) return;
    const names = new Set(toKeep.map(linkName));
    await removeLinks(containers, await foldersOf(this.#root), (name) => !names.has(name));
    for (const run of toLink) await this.link(run);
  }

  /** When nothing of the pod is left. */
  async remove(pod: PodNames): Promise<void> {
    const { containers } = this.#places;
    if (containers !== undefined) await removeLinks(containers, new Set([this.pathOf(pod)]));
    await removeLogs(this.#root, folderName(pod));
  }
  /** All pods of the node have ended, and may begin again: what they wrote waits in the node's folder. */
  async comeHome(): Promise<void> {
    const { containers } = this.#places;
    if (containers !== undefined) await removeLinks(containers, await foldersOf(this.#root));
    for (const name of await podsOf(this.#root)) await bringHome(this.#root, name);
  }
}

/** Removes what a node whose process ended without doing so has outside of its folder. */
export async function removeLogFolders(root: string): Promise<void> {
  const links = await linksOf(root);
  if (links !== undefined) await removeLinks(links, await foldersOf(root));
  for (const name of await podsOf(root)) await rm((await placeOf(root, name)) ?? heldOf(root, name), { recursive: true, force: true });
}

/** Modes are those of a kubelet's. */
async function makePlaces({ pods, containers }: LogPlaces): Promise<void> {
  await mkdir(pods, { recursive: true, mode: 0o750 });
  if (containers !== undefined) await mkdir(containers, { recursive: true, mode: 0o755 });
}
/** Removes the links of an earlier start that had another place for them. */
async function recordLinks(root: string, links: string | undefined): Promise<void> {
  const former = await linksOf(root);
  if (former === links) return;
  const record = ownLinks(root);
  if (former !== undefined) await removeLinks(former, await foldersOf(root));
  // People's files in a folder of this name stay.
  if (former !== undefined) await (former === record ? rmdir(record).catch(() => {}) : rm(record));
  if (links === undefined || existsSync(record)) return;
  await mkdir(links === record ? record : ownLogs(root), { recursive: true, mode: 0o755 });
  if (links !== record) await symlink(links, record);
}

/** Entries that name pods; people may have put others beside. */
const podsOf = async (root: string): Promise<readonly string[]> =>
  (await namesIn(ownLogs(root))).filter((name) => /^[^_]+_[^_]+_[0-9a-f-]+$/.test(name));
/** The path that an entry of ours leads to; undefined: the logs are at home. */
async function placeOf(root: string, name: string): Promise<string | undefined> {
  const place = await readlink(join(ownLogs(root), name)).catch(() => undefined);
  return place !== undefined && basename(place) === name ? place : undefined;
}
async function foldersOf(root: string): Promise<ReadonlySet<string>> {
  const names = await podsOf(root);
  return new Set(await Promise.all(names.map(async (name) => (await placeOf(root, name)) ?? join(ownLogs(root), name))));
}
/** Where the node's last start put links. */
async function linksOf(root: string): Promise<string | undefined> {
  const record = ownLinks(root);
  const found = await lstat(record).catch(() => undefined);
  return found?.isSymbolicLink() ? readlink(record) : found === undefined ? undefined : record;
}
/** Those that lead into `folders`. */
async function removeLinks(links: string, folders: ReadonlySet<string>, isMeant = (_name: string): boolean => true): Promise<void> {
  for (const name of await namesIn(links)) {
    if (!name.endsWith(SUFFIX) || !isMeant(name)) continue;
    const target = await readlink(join(links, name)).catch(() => undefined);
    if (target !== undefined && folders.has(dirname(dirname(resolve(links, target))))) await rm(join(links, name), { force: true });
  }
}

async function removeLogs(root: string, name: string): Promise<void> {
  const place = await placeOf(root, name);
  if (place !== undefined) await rm(place, { recursive: true, force: true });
  await rm(heldOf(root, name), { recursive: true, force: true });
  await rm(join(ownLogs(root), name), { recursive: true, force: true });
}
async function bringHome(root: string, name: string): Promise<void> {
  await finishMove(root, name);
  const place = await placeOf(root, name);
  if (place === undefined) return;
  await moveInto(place, heldOf(root, name));
  await rm(join(ownLogs(root), name));
  await finishMove(root, name);
}
/** What was on its way, perhaps when the process ended, arrives where the pod's entry says. */
async function finishMove(root: string, name: string): Promise<void> {
  const held = heldOf(root, name);
  if (!existsSync(held)) return;
  await moveInto(held, (await placeOf(root, name)) ?? join(ownLogs(root), name));
}
