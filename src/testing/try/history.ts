import { type Change, type Item, idOf, isBookkeeping, type Snapshot } from "../../faults/search/index.ts";
import { utf8Text } from "../../lib/base/index.ts";
import { type EtcdApi, type KeyValue, rangeRequest, type WatchEvent } from "../../store/etcd/api/index.ts";

const REGISTRY_PREFIX = "/registry/";
/** The API server records its compactions under this key. */
const COMPACTION_KEY = "compact_rev_key";
const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

/** Returns the current map from storage key prefixes to API resource names. It grows as CRDs are created. */
type ReadResourcePrefixes = () => ReadonlyMap<string, string>;

/**
 * Mirrors the store during one run of `trimast try`, which tests a controller by injecting faults. It holds the store's current content,
 * and every change since the run began. An `Item` is an API object or, if its `resource` is empty, a plain etcd key.
 */
export class History {
  readonly changes: Change[] = [];
  revision = 0;
  readonly #items = new Map<string, Item>();
  readonly #readResources: ReadResourcePrefixes;
  /** Maps each key prefix to its resource name, including resources that have since been deleted. */
  readonly #resources = new Map<string, string>();

  private constructor(resources: ReadResourcePrefixes) {
    this.#readResources = resources;
  }

  static async read(etcd: EtcdApi, resources: ReadResourcePrefixes): Promise<History> {
    const history = new History(resources);
    const { kvs, header } = await etcd.range({}, rangeRequest(ALL_KEYS));
    for (const item of kvs.flatMap((kv) => history.#toItem(kv) ?? [])) history.#items.set(idOf(item), item);
    history.revision = header.revision;
    return history;
  }

  /** The snapshot changes with the store, so copy it to keep it. */
  get currentState(): Snapshot {
    return this.#items;
  }

  get resources(): readonly string[] {
    return [...this.#resources.values()];
  }

  /**
   * Records the events, and returns whether any of them changed something other than Events and leader-election
   * records.
   */
  add(events: readonly WatchEvent[]): boolean {
    let hasRelevantChange = false;
    for (const { type, kv } of events) {
      this.revision = kv.modRevision;
      const current = this.#toItem(kv);
      if (current === undefined) continue;
      const [id, isGone] = [idOf(current), type === "delete"];
      const previous = this.#items.get(id);
      const item = isGone ? (previous ?? current) : current;
      if (isGone) this.#items.delete(id);
      else this.#items.set(id, item);
      this.changes.push({ revision: kv.modRevision, item, isGone });
      const hasChanged = isGone || previous?.text !== item.text;
      if (hasChanged && !isBookkeeping(item)) hasRelevantChange = true;
    }
    return hasRelevantChange;
  }

  #toItem({ key: bytes, value, lease }: KeyValue): Item | undefined {
    const [key, text] = [utf8Text(bytes), utf8Text(value)];
    if (key === COMPACTION_KEY) return undefined;
    if (!key.startsWith(REGISTRY_PREFIX)) return { resource: "", name: key, text, isLeased: lease !== 0n };

    let prefix = this.#findResourcePrefix(key);
    if (prefix === undefined) {
      // The key may belong to a new CRD.
      this.#reloadResources();
      prefix = this.#findResourcePrefix(key);
    }
    // Skip the API server's internal records, such as its addresses.
    if (prefix === undefined) return undefined;
    return { resource: this.#resources.get(prefix) ?? "", name: key.slice(prefix.length), text, isLeased: false };
  }

  #reloadResources(): void {
    for (const [prefix, resource] of this.#readResources()) this.#resources.set(prefix, resource);
  }

  #findResourcePrefix(key: string): string | undefined {
    // A prefix has one segment after /registry/ ("pods/") or two ("example.com/widgets/").
    const firstSegmentEnd = key.indexOf("/", REGISTRY_PREFIX.length) + 1;
    const secondSegmentEnd = key.indexOf("/", firstSegmentEnd) + 1;
    return [key.slice(0, firstSegmentEnd), key.slice(0, secondSegmentEnd)].find((prefix) => this.#resources.has(prefix));
  }
}
