import { isDeadline } from "./errors.js";
import { prefixRangeEnd, ROOT, resourceOf, type Span } from "./keys.js";
import { PAGE_BYTES_MAX, PAGE_BYTES_MIN, PAGE_GROWTH, PAGE_KEYS_FIRST, PAGE_KEYS_MAX, PAGE_PATIENCE } from "./limits.js";
import type { ObjectStore } from "./store.js";
import type { Page, Stored } from "./types.js";

// Reads a large key range from the store in pages, for example to fill the watch cache, and adapts the page size so
// that no call times out.

export interface PagingOptions {
  /** The common prefix of all keys, which is used for metrics. */
  readonly prefix?: string;
  /** Limits the keys of one page, if the caller is unlikely to need more. */
  readonly keysMax?: number;
  /** The number and total size of similar objects, whose mean size determines how many keys the first page has. */
  readonly like?: { readonly objects: number; readonly bytes: number };
  /** True if no client is waiting, so that reading a single object may take longer than the usual call timeout. */
  readonly isPatient?: boolean;
}

/** A Range request limits keys but not bytes, so the number of keys adapts to the observed object sizes and to timeouts. */
class PageSize {
  readonly #keysMax: number;
  #bytes = PAGE_BYTES_MAX;
  #keys = PAGE_KEYS_FIRST;

  constructor({ keysMax = PAGE_KEYS_MAX, like: similarObjects }: PagingOptions) {
    this.#keysMax = Math.min(keysMax, PAGE_KEYS_MAX);
    if (similarObjects !== undefined && similarObjects.objects > 0)
      this.#keys = this.#keysThatFit(similarObjects.bytes / similarObjects.objects);
  }
  get keys(): number {
    return Math.min(this.#keys, this.#keysMax);
  }
  #keysThatFit(meanBytes: number): number {
    return Math.max(1, Math.floor(this.#bytes / Math.max(1, meanBytes)));
  }
  /** Sizes the next page for more objects like these. */
  adaptTo(items: readonly Stored[]): void {
    const bytes = items.reduce((sum, { value }) => sum + value.length, 0);
    this.#keys = Math.min(this.keys * PAGE_GROWTH, this.#keysThatFit(bytes / items.length));
  }
  /** Resets the size, because the next page belongs to another resource, whose object sizes are unknown. */
  reset(): void {
    this.#keys = Math.min(this.#keys, PAGE_KEYS_FIRST);
  }
  /** Either the objects are larger than before, or the link is slow. Reading one key reveals their size without another timeout. */
  shrinkAfterTimeout(): void {
    this.#bytes = Math.max(PAGE_BYTES_MIN, this.#bytes / PAGE_GROWTH);
    this.#keys = 1;
  }
}

/**
 * Reads a key range at one revision (0 for the newest), and yields each page with the range that it covers. The range
 * may span several resources. A read that continues a resource stops at its end, so a page's `more` and `count` may not
 * refer to the whole range.
 */
export async function* readPages(
  store: ObjectStore,
  span: Span,
  requestedRevision: number,
  paging: PagingOptions = {},
): AsyncGenerator<Page & { readonly span: Span }> {
  const size = new PageSize(paging);
  for (let { from, to } = span, revision = requestedRevision; ; ) {
    const page = await readPage(store, { from, to, revision }, size, paging);
    const last = page.more ? page.items.at(-1) : undefined;
    const next = last === undefined ? to : `${last.key}\0`;
    yield { ...page, span: { from, to: next } };
    if (next === span.to) return;
    // Sizes differ by resource: a page size that was tuned for small Leases must not be used for large Secrets.
    const resource = last === undefined ? "" : resourceOf(last.key);
    if (last === undefined) size.reset();
    else size.adaptTo(page.items.filter(({ key }) => key.startsWith(resource)));
    const stopsAtResourceEnd = resource !== "" && prefixRangeEnd(resource) < span.to;
    from = next;
    to = stopsAtResourceEnd ? prefixRangeEnd(resource) : span.to;
    revision = page.revision;
  }
}

async function readPage(
  store: ObjectStore,
  range: Span & { readonly revision: number },
  size: PageSize,
  paging: PagingOptions,
): Promise<Page> {
  // `callMs` is the timeout of one call to the store.
  const read = (callMs: number): Promise<Page> => store.page(paging.prefix ?? ROOT, { ...range, limit: size.keys, callMs });
  try {
    return await read(store.callMs);
  } catch (error) {
    if (!isDeadline(error)) throw error;
    size.shrinkAfterTimeout();
    return read(paging.isPatient ? store.callMs * PAGE_PATIENCE : store.callMs);
  }
}
