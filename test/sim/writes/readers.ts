import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "../weather.ts";
import { MASTERS, type Reply, repeating, type Surroundings, sleep, within } from "./client.ts";
import type { Get, KindName, List, Selector, Watch, WatchEvent } from "./history.ts";
import { type ApiObject, COLORS, KINDS, NAMED, NODES, nameOf, selectorQuery, stateOf, withQuery } from "./objects.ts";

const READ_MS_MAX = 4_000;
const PAGE_ITEMS = [2, 100] as const;
const PAGES_MAX = 8;
/** The server sends a bookmark two seconds before a watch's end. */
const WATCH_SECONDS = 3;
const WATCH_MS_MAX = (WATCH_SECONDS + 1) * 1_000;
const WATCH_PAUSE_MS = 100;
/** Lists of an exact version go back so many revisions at most. */
const EXACT_BEHIND_MAX = 20;
const ANY = Number.POSITIVE_INFINITY;

export const SELECTORS: readonly ((random: Random) => Selector)[] = [
  () => ({}),
  (random) => ({ color: pick(random, COLORS) }),
  (random) => ({ node: pick(random, NODES) }),
  (random) => ({ color: pick(random, COLORS), node: pick(random, NODES) }),
  (random) => ({ name: nameOf({ role: "named", index: random.below(NAMED) }) }),
];

interface ListRequest extends Pick<List, "kind" | "selector" | "allowed"> {
  readonly version: Readonly<Record<string, string>>;
  readonly limit?: number;
}

/** Sends and records gets, lists and watches. Each page and each resumed watch goes to a random master. */
export class Readers {
  readonly gets: Get[] = [];
  readonly lists: List[] = [];
  readonly watches: Watch[] = [];
  /** The highest revision that any client has been told. */
  newest = 0;
  readonly #around: Surroundings;

  constructor(around: Surroundings) {
    this.#around = around;
  }
  saw(revision: number): void {
    this.newest = Math.max(this.newest, revision);
  }

  async getAnyhow(random: Random, kind: KindName, name: string): Promise<void> {
    const around = this.#around;
    const resourceVersion = pick(random, [undefined, undefined, undefined, this.newest, 0]);
    const min = resourceVersion ?? this.newest;
    const path = withQuery(`${KINDS[kind].path}/${name}`, resourceVersion === undefined ? {} : { resourceVersion: `${resourceVersion}` });
    const reply = await this.#read(random, path);
    if (reply.kind !== "response" || (reply.code !== 200 && reply.code !== 404)) return around.count("get: failed");
    const state = reply.code === 200 ? stateOf(JSON.parse(reply.text)) : undefined;
    this.gets.push({ kind, name, min, state, answeredMs: around.clock.monotonicMs() });
    this.saw(state?.revision ?? 0);
    around.count(state === undefined ? "get: not found" : "get: found");
  }
  #read(random: Random, path: string): Promise<Reply> {
    const around = this.#around;
    return within(around, READ_MS_MAX, (signal) =>
      repeating(around, { random, signal }, (master) => around.send(master, { method: "GET", path, signal })),
    );
  }

  /** Does a consistent list. Resolves with undefined if it fails. */
  listCurrent(random: Random, kind: KindName, selector: Selector): Promise<ApiObject | undefined> {
    return this.#list(random, { kind, selector, version: {}, allowed: { min: this.newest, max: ANY } });
  }
  async listAnyhow(random: Random, kind: KindName): Promise<void> {
    const { newest } = this;
    const earlier = Math.max(1, newest - random.below(EXACT_BEHIND_MAX));
    const form = pick<Omit<ListRequest, "kind" | "selector">>(random, [
      { version: {}, allowed: { min: newest, max: ANY } },
      { version: {}, allowed: { min: newest, max: ANY }, limit: pick(random, PAGE_ITEMS) },
      { version: { resourceVersion: "0" }, allowed: { min: 0, max: ANY } },
      { version: { resourceVersion: String(newest), resourceVersionMatch: "NotOlderThan" }, allowed: { min: newest, max: ANY } },
      { version: { resourceVersion: String(earlier), resourceVersionMatch: "Exact" }, allowed: { min: earlier, max: earlier } },
    ]);
    await this.#list(random, { kind, selector: pick(random, SELECTORS)(random), ...form });
  }

  async #list(random: Random, { kind, selector, allowed, version, limit }: ListRequest): Promise<ApiObject | undefined> {
    const around = this.#around;
    const pages: ApiObject[] = [];
    do {
      const token = pages.at(-1)?.metadata.continue;
      const paging = limit === undefined || pages.length === PAGES_MAX ? {} : { limit: String(limit) };
      const path = withQuery(KINDS[kind].path, { ...selectorQuery(selector), ...paging, ...(token ? { continue: token } : version) });
      const reply = await this.#read(random, path);
      if (reply.kind !== "response" || reply.code !== 200) return void around.count("list: failed");
      pages.push(JSON.parse(reply.text));
    } while (pages.at(-1)?.metadata.continue);
    const revision = Number(pages[0]?.metadata.resourceVersion);
    this.lists.push({ kind, selector, allowed, revision, items: pages.flatMap(({ items = [] }) => items.map((item) => stateOf(item))) });
    this.saw(revision);
    around.count(Object.keys(selector).length === 0 ? "list: all" : "list: selected");
    if (pages.length > 1) around.count("list: in pages");
    return pages[0];
  }

  /** Lists and then watches, as a reflector does, until `isDone` with the revision that it has reached. */
  async follow(random: Random, { kind, selector }: Pick<Watch, "kind" | "selector">, isDone: (reached: number) => boolean): Promise<void> {
    for (let reached = 0; !isDone(reached); await sleep(this.#around, WATCH_PAUSE_MS)) {
      if (reached > 0) reached = await this.#watch(pick(random, MASTERS), { kind, selector, after: reached, events: [] });
      else reached = Number((await this.listCurrent(random, kind, selector))?.metadata.resourceVersion ?? 0);
    }
  }

  /** Runs one watch that begins with the existing objects, either with sendInitialEvents or by omitting the resourceVersion. */
  async watchFromState(random: Random, kind: KindName): Promise<void> {
    const { newest } = this;
    const streaming = { sendInitialEvents: "true", resourceVersionMatch: "NotOlderThan" };
    const version = pick(random, [{}, streaming, { ...streaming, resourceVersion: `${newest}` }]);
    const watch: Watch = { kind, selector: pick(random, SELECTORS)(random), after: newest, hasInitialEvents: true, events: [] };
    await this.#watch(pick(random, MASTERS), watch, version);
    if (watch.events[0]?.type === "ADDED") this.#around.count("watch: initial events");
  }

  /** Resolves with the revision to resume from; 0 after an error event. */
  async #watch(master: number, watch: Watch, version: ListRequest["version"] = { resourceVersion: `${watch.after}` }): Promise<number> {
    const around = this.#around;
    const query = { watch: "true", allowWatchBookmarks: "true", ...version, timeoutSeconds: `${WATCH_SECONDS}` };
    const path = withQuery(KINDS[watch.kind].path, { ...selectorQuery(watch.selector), ...query });
    let [rest, reached] = ["", watch.after];
    const onText = (text: string): void => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) reached = this.#hear(watch, JSON.parse(line));
    };
    await within(around, WATCH_MS_MAX, (signal) => around.send(master, { method: "GET", path, signal, onText }));
    if (watch.events.length > 0) this.watches.push(watch);
    return reached;
  }
  #hear({ events }: Watch, { type, object }: { readonly type: WatchEvent["type"] | "ERROR"; readonly object: ApiObject }): number {
    this.#around.count(`watch: ${type}`);
    if (type === "ERROR") return 0;
    const state = stateOf(object);
    const { revision } = state;
    events.push(type === "BOOKMARK" ? { type, revision } : { type, revision, state });
    this.saw(revision);
    return revision;
  }
}
