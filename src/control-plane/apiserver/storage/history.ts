import type { CachedObject } from "./cached-object.ts";
import { ChangeIndex } from "./change-index.ts";
import type { FieldMatch } from "./indexed-fields.ts";
import { HISTORY_BYTES_MAX, HISTORY_CHANGES_MAX, HISTORY_INDEXES_MAX, NEWS_CHANGES_MAX, NEWS_MS_MIN } from "./limits.ts";
import { Packer } from "./packed.ts";

/** A change as watchers get it. */
export interface CacheChange {
  readonly key: string;
  readonly revision: number;
  /** undefined: deleted. */
  readonly object: CachedObject | undefined;
  readonly previous: CachedObject | undefined;
}

interface News {
  readonly change: CacheChange;
  readonly line: ResourceHistory;
  readonly sinceMs: number;
}

/**
 * The newest changes, oldest first, for watches that begin a little in the past. Room is shared by all resources, and the one that fills most of it
 * gives way first: a busy one does not cost the watchers of others their place.
 */
export class History {
  readonly #lines = new Map<string, ResourceHistory>();
  /** The newest changes of all, in a ring. */
  readonly #news: (News | undefined)[] = [];
  #next = 0;
  #count = 0;
  #bytes = 0;
  /** Nothing is known of changes up to this revision. */
  #begin: number;

  readonly #nowMs: () => number;

  constructor(since: number, nowMs: () => number) {
    this.#begin = since;
    this.#nowMs = nowMs;
  }

  /** `resource`: the part of the key that all objects of the resource share. */
  push(change: CacheChange, resource: string): void {
    const line = this.#lines.get(resource) ?? new ResourceHistory(this.#begin);
    this.#lines.set(resource, line);
    this.#setNews({ change, line, sinceMs: this.#nowMs() });
    line.push(change);
    this.#count++;
    this.#bytes += sizeOf(change);
    while (this.#count > HISTORY_CHANGES_MAX) this.#dropFrom(this.#largest((l) => l.length));
    while (this.#bytes > HISTORY_BYTES_MAX) this.#dropFrom(this.#largest((l) => l.bytes));
  }
  #largest(size: (line: ResourceHistory) => number): ResourceHistory {
    let found: ResourceHistory | undefined;
    for (const line of this.#lines.values()) if (found === undefined || size(line) > size(found)) found = line;
    return found as ResourceHistory;
  }
  #dropFrom(line: ResourceHistory): void {
    const oldest = line.dropOldest();
    this.#count--;
    this.#bytes -= sizeOf(oldest);
    markRecent(oldest, false);
    // The ring would keep large objects alive beyond the limit; small ones are not worth the search.
    if (sizeOf(oldest) <= HISTORY_BYTES_MAX / NEWS_CHANGES_MAX) return;
    const at = this.#news.findIndex((news) => news?.change === oldest);
    if (at >= 0) this.#news[at] = undefined;
  }
  #setNews(news: News): void {
    markRecent(news.change, true);
    const old = this.#news[this.#next];
    if (old !== undefined) {
      markRecent(old.change, false);
      // While changes follow each other fast, so do their ends: to pack them would only take time.
      if (news.sinceMs - old.sinceMs > NEWS_MS_MIN) old.change.previous?.supersede(old.line.packer);
    }
    this.#news[this.#next] = news;
    this.#next = (this.#next + 1) % NEWS_CHANGES_MAX;
  }

  /** Every change of the resource after this revision is here. */
  since(resource: string): number {
    return this.#lines.get(resource)?.since ?? this.#begin;
  }
  /**
   * Returns the changes of keys below `prefix` after `revision`, or undefined if some are gone. With a term, changes of objects that
   * neither had nor have its value may be left out.
   */
  after(revision: number, prefix: string, resource: string, term?: FieldMatch): readonly CacheChange[] | undefined {
    if (revision < this.since(resource)) return undefined;
    const changes = this.#lines.get(resource)?.after(revision, term) ?? [];
    return prefix === resource ? changes : changes.filter((c) => c.key.startsWith(prefix));
  }

  /** Changes of the resource up to `revision` are unknown from now on. */
  forget(resource: string, revision: number): void {
    const line = this.#lines.get(resource);
    for (let left = line?.length ?? 0; left > 0; left--) this.#dropFrom(line as ResourceHistory);
    this.#lines.set(resource, new ResourceHistory(Math.max(revision, this.since(resource))));
  }
  /** Empties the history after the cache was filled again: changes before `revision` are unknown. */
  reset(revision: number): void {
    this.#lines.clear();
    this.#news.length = 0;
    this.#next = 0;
    this.#count = 0;
    this.#bytes = 0;
    this.#begin = revision;
  }
}

/** The changes of one resource. */
class ResourceHistory {
  readonly #changes: (CacheChange | undefined)[] = [];
  /** For versions that were replaced: they say nearly the same. */
  readonly packer = new Packer();
  /** The keys are the ids of fields. The indexes hold positions in `#changes`, so they are dropped when that array is cut. */
  readonly #indexes = new Map<string, ChangeIndex>();
  #dropped = 0;
  bytes = 0;
  since: number;
  constructor(since: number) {
    this.since = since;
  }
  get length(): number {
    return this.#changes.length - this.#dropped;
  }
  push(change: CacheChange): void {
    this.#changes.push(change);
    this.bytes += sizeOf(change);
  }
  /** The changes of a transaction share one revision: a watch from it must get all of them, or an error that it is too old. */
  dropOldest(): CacheChange {
    const oldest = this.#changes[this.#dropped] as CacheChange;
    // The array is cut from time to time; the change itself is released at once.
    this.#changes[this.#dropped++] = undefined;
    this.bytes -= sizeOf(oldest);
    this.since = Math.max(this.since, oldest.revision);
    if (this.#dropped > this.#changes.length / 2) {
      this.#changes.splice(0, this.#dropped);
      this.#dropped = 0;
      this.#indexes.clear();
    }
    return oldest;
  }
  after(revision: number, term: FieldMatch | undefined): readonly CacheChange[] {
    let [low, high] = [this.#dropped, this.#changes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#changes[middle] as CacheChange).revision <= revision) low = middle + 1;
      else high = middle;
    }
    if (term === undefined || low === this.#changes.length) return this.#changes.slice(low) as CacheChange[];
    return this.#indexFor(term, low).select(this.#changes, term.value, low);
  }
  /** A new index begins where its first watcher does. If another watcher is further behind, it is built again for the whole history. */
  #indexFor({ field }: FieldMatch, from: number): ChangeIndex {
    const existing = this.#indexes.get(field.id);
    if (existing !== undefined && existing.start <= from) return existing;
    if (existing === undefined && this.#indexes.size >= HISTORY_INDEXES_MAX) this.#indexes.clear();
    const index = new ChangeIndex(field, existing === undefined ? from : this.#dropped);
    this.#indexes.set(field.id, index);
    return index;
  }
}

function markRecent(change: CacheChange, isRecent: boolean): void {
  if (change.object) change.object.isRecent = isRecent;
  if (change.previous) change.previous.isRecent = isRecent;
}
/** A replaced or deleted object is kept alive by its change alone. Adding both sizes would count most versions twice. */
const sizeOf = (c: CacheChange): number => Math.max(c.object?.size ?? 0, c.previous?.size ?? 0) + c.key.length;
