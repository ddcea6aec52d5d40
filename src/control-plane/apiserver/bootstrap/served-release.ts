import {
  decideRelease,
  formatReleaseRecord,
  type KubernetesRelease,
  LATEST_RELEASE,
  parseReleaseRecord,
  RELEASE_RECORD_KEY,
  type ReleaseRecord,
  ReleaseRefused,
  releaseOfMinor,
} from "../../../kube/meta/index.ts";
import { utf8, utf8Text } from "../../../lib/base/index.ts";
import { type Cacher, formatOf, type ObjectStore, resourceOf } from "../storage/index.ts";

export interface ReleaseChoice {
  /** The release that the user has selected. By default a cluster keeps its release, and a new one gets the newest that it can serve. */
  readonly release?: KubernetesRelease | undefined;
  /** Resolves with the newest release that all masters support. The default is the latest one. */
  readonly newestRelease?: (() => Promise<KubernetesRelease>) | undefined;
}

/** Every API server keeps a Lease, also where Kubernetes has created all namespaces. */
const WRITTEN_BY_EVERY_SERVER = ["/registry/namespaces/", "/registry/leases/"];

function requireRecord(value: Uint8Array): ReleaseRecord {
  const record = parseReleaseRecord(utf8Text(value));
  if (record === undefined)
    throw new ReleaseRefused(
      `the key ${RELEASE_RECORD_KEY} is damaged, so the cluster's release of Kubernetes is unknown: start it once with ${LATEST_RELEASE.name} as its release`,
    );
  return record;
}

/** Reads the release that the cluster serves from the store, and follows it when `finish-upgrade` or another API server raises it. */
export class ServedRelease {
  readonly #store: ObjectStore;
  readonly #cacher: Cacher;
  readonly #choice: ReleaseChoice;
  readonly #listeners = new Set<(release: KubernetesRelease) => void>();
  #current: KubernetesRelease | undefined;

  constructor(store: ObjectStore, cacher: Cacher, choice: ReleaseChoice) {
    this.#store = store;
    this.#cacher = cacher;
    this.#choice = choice;
  }

  /** It is undefined until `load` has finished. */
  get current(): KubernetesRelease | undefined {
    return this.#current;
  }

  /** Calls `listener` when the release becomes known, and whenever it rises. Returns a function that unsubscribes. */
  subscribe(listener: (release: KubernetesRelease) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Call this when the cache is filled, and before any object is created. It can be repeated if the store fails. */
  async load(): Promise<void> {
    this.#raise(await this.#agree());
    let lastSeen: Uint8Array | undefined;
    const follow = (): void => {
      const stored = this.#cacher.get(RELEASE_RECORD_KEY);
      // Without the record, the next start would take the objects for those of 0.10.0 and lower the release. If this write fails, that of
      // another API server may succeed.
      if (stored === undefined && lastSeen !== undefined) this.#store.update(RELEASE_RECORD_KEY, 0, lastSeen).catch(() => {});
      lastSeen = stored?.value ?? lastSeen;
      const record = stored && parseReleaseRecord(utf8Text(stored.value));
      if (record !== undefined) this.#raise(releaseOfMinor(record.minor));
    };
    this.#cacher.subscribe(resourceOf(RELEASE_RECORD_KEY), { change: follow, broken: follow });
    follow();
  }

  /** A write is lost only to another master's, and the record never goes back, so this loop ends after a few rounds. */
  async #agree(): Promise<KubernetesRelease> {
    const { release: chosen, newestRelease } = this.#choice;
    const newest = (await newestRelease?.()) ?? LATEST_RELEASE;
    // A new cluster's record is stored before its objects, so the cache cannot have only those.
    const hasOwnObjects = WRITTEN_BY_EVERY_SERVER.some((prefix) =>
      Iterator.from(this.#cacher.below(prefix)).some(({ value }) => formatOf(value) !== "protobuf"),
    );
    let stored: { readonly value: Uint8Array; readonly revision: number } | undefined = this.#cacher.get(RELEASE_RECORD_KEY);
    for (;;) {
      // The latest release loses nothing, so choosing it may replace a damaged record.
      const record = stored && (chosen === LATEST_RELEASE ? parseReleaseRecord(utf8Text(stored.value)) : requireRecord(stored.value));
      const { release, store } = decideRelease({ record, hasOwnObjects, chosen, newest });
      if (store === undefined) return release;
      const written = await this.#store.update(RELEASE_RECORD_KEY, stored?.revision ?? 0, utf8(formatReleaseRecord(store)));
      if (written.kind === "ok") return release;
      stored = written.current;
    }
  }

  #raise(release: KubernetesRelease): void {
    if (release.minor <= (this.#current?.minor ?? 0)) return;
    this.#current = release;
    for (const listener of this.#listeners) listener(release);
  }
}
