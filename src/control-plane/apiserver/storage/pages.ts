import { isDeadlineExceeded } from "./errors.js";
import { prefixRangeEnd, ROOT, resourceOf, type Span } from "./keys.js";
import { PAGE_BYTES_MAX, PAGE_BYTES_MIN, PAGE_GROWTH, PAGE_KEYS_FIRST, PAGE_KEYS_MAX, PAGE_RETRY_TIMEOUT_FACTOR } from "./limits.js";
import type { ObjectStore } from "./store.js";
import type { Page, Stored } from "./types.js";

// Reads a large key range from the store in pages, for example to fill the watch cache, and adapts the page size so
// that no call times out.

export interface PagingOptions {
  /** The common prefix of all keys, such as "/registry/pods/". It is used only to label metrics. */
  readonly prefix?: string;
  /** The maximum number of keys per page. Set it if the caller is likely to stop reading early. */
  readonly keysMax?: number;
  /**
   * A size hint: the count and total size of a sample of similar objects. The mean object size in the sample determines how many keys
   * the first page requests.
   */
  readonly like?: { readonly objects: number; readonly bytes: number };
  /** Set this for background reads, for which no client is waiting. A page that times out is then retried with a longer timeout. */
  readonly isPatient?: boolean;
}

/** A Range request limits keys but not bytes, so the number of keys adapts to the observed object sizes and to timeouts. */
class PageSize {
  readonly #keysMax: number;
  #targetBytes = PAGE_BYTES_MAX;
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
    return Math.max(1, Math.floor(this.#targetBytes / Math.max(1, meanBytes)));
  }
  /** Sizes the next page on the assumption that its objects have the same mean size as `items`. */
  adaptTo(items: readonly Stored[]): void {
    const bytes = items.reduce((sum, { value }) => sum + value.length, 0);
    this.#keys = Math.min(this.keys * PAGE_GROWTH, this.#keysThatFit(bytes / items.length));
  }
  /** Goes back to a small page. It is called when the next page belongs to another resource, whose object sizes are unknown. */
  reset(): void {
    this.#keys = Math.min(this.#keys, PAGE_KEYS_FIRST);
  }
  /**
   * A timeout means that the objects are larger than before, or that the network is slow. The next page has only one key, which reveals
   * the object size with the least risk of another timeout.
   */
  shrinkAfterTimeout(): void {
    this.#targetBytes = Math.max(PAGE_BYTES_MIN, this.#targetBytes / PAGE_GROWTH);
    this.#keys = 1;
  }
}

/**
 * Reads the keys in `span`, the range [from, to), at one revision (0 for the newest), and yields each page with the range that it
 * covers.
 *
 * `span` may include several resources, such as Pods and Secrets. If a page ends in the middle of a resource, the following requests
 * ask only for the rest of that resource. As in etcd's RangeResponse, a page's `more` and `count` refer to the range of the request
 * that returned it, which may be only a part of `span`.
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
    // If the limit has truncated the page, the next one begins directly after its last key.
    const truncatedAt = page.more ? page.items.at(-1) : undefined;
    const next = truncatedAt === undefined ? to : `${truncatedAt.key}\0`;
    yield { ...page, span: { from, to: next } };
    if (next === span.to) return;
    // Sizes differ by resource: a page size that was tuned for small Leases must not be used for large Secrets.
    const resourcePrefix = truncatedAt === undefined ? "" : resourceOf(truncatedAt.key);
    if (truncatedAt === undefined) size.reset();
    else size.adaptTo(page.items.filter(({ key }) => key.startsWith(resourcePrefix)));
    const stopsAtResourceEnd = resourcePrefix !== "" && prefixRangeEnd(resourcePrefix) < span.to;
    from = next;
    to = stopsAtResourceEnd ? prefixRangeEnd(resourcePrefix) : span.to;
    revision = page.revision;
  }
}

/** Reads one page. After a timeout it retries once, with a single key. */
async function readPage(
  store: ObjectStore,
  range: Span & { readonly revision: number },
  size: PageSize,
  paging: PagingOptions,
): Promise<Page> {
  // `callMs` is the timeout of one call to the store. A request can override the store's default.
  const defaultTimeoutMs = store.callMs;
  const read = (timeoutMs: number): Promise<Page> => store.page(paging.prefix ?? ROOT, { ...range, limit: size.keys, callMs: timeoutMs });
  try {
    return await read(defaultTimeoutMs);
  } catch (error) {
    if (!isDeadlineExceeded(error)) throw error;
    size.shrinkAfterTimeout();
    const timeoutFactor = paging.isPatient ? PAGE_RETRY_TIMEOUT_FACTOR : 1;
    return read(defaultTimeoutMs * timeoutFactor);
  }
}
