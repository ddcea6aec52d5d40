import { isDeadlineExceeded } from "./errors.ts";
import { prefixRangeEnd, ROOT, resourceOf, type Span } from "./keys.ts";
import { PAGE_BYTES_MAX, PAGE_BYTES_MIN, PAGE_GROWTH, PAGE_KEYS_FIRST, PAGE_KEYS_MAX, PAGE_RETRY_TIMEOUT_FACTOR } from "./limits.ts";
import type { ObjectStore } from "./store.ts";
import type { Page, Stored } from "./types.ts";

// Reads a large key range from the store in pages, for example to fill the watch cache.
//
// A page with too many bytes would time out, but a Range request can limit only the number of keys. So the first page is small, and
// each further page is sized by the objects that were just read. Sizes differ widely between resources: a number of keys that suits
// Leases would be too large for Secrets. A size that was learned from one resource is therefore used only for that resource.

export interface PagingOptions {
  /** The common prefix of all keys, such as "/registry/pods/". It is used only to label metrics. */
  readonly prefix?: string;
  /** The maximum number of keys per page. Set it if the caller is likely to stop reading early. */
  readonly keysMax?: number;
  /** The count and total size of some similar objects. Their mean size determines how many keys the first page requests. */
  readonly sizeSample?: { readonly objects: number; readonly bytes: number };
  /** The items have their keys and revisions, and empty values. */
  readonly keysOnly?: boolean;
  /** No client waits for a background read, so a page that times out is retried with a longer timeout. */
  readonly isBackground?: boolean;
}

/** Chooses how many keys to request, so that a page has about `#targetBytes`. */
class PageSize {
  readonly #keysMax: number;
  #targetBytes = PAGE_BYTES_MAX;
  #keys = PAGE_KEYS_FIRST;

  constructor({ keysMax = PAGE_KEYS_MAX, sizeSample }: PagingOptions) {
    this.#keysMax = Math.min(keysMax, PAGE_KEYS_MAX);
    if (sizeSample !== undefined && sizeSample.objects > 0) this.#keys = this.#keysThatFit(sizeSample.bytes / sizeSample.objects);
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
 * `span` may include several resources. If a page ends in the middle of one, the following requests cover only the rest of that resource.
 * A page's `more` and `count` refer to the range of its own request, and not to the whole `span`.
 */
export async function* readPages(
  store: ObjectStore,
  span: Span,
  requestedRevision: number,
  paging: PagingOptions = {},
): AsyncGenerator<Page & { readonly span: Span }> {
  const size = new PageSize(paging);
  let { from, to } = span;
  let revision = requestedRevision;
  for (;;) {
    const page = await readPage(store, { from, to, revision }, size, paging);
    const lastItem = page.items.at(-1);
    const isTruncated = page.more && lastItem !== undefined;
    // Appending a zero byte gives the first possible key after the last item.
    const pageEnd = isTruncated ? `${lastItem.key}\0` : to;
    yield { ...page, span: { from, to: pageEnd } };
    if (pageEnd === span.to) return;

    from = pageEnd;
    revision = page.revision;
    if (isTruncated) {
      // Continue only to the end of the last item's resource, with a page size that suits its objects.
      const resourcePrefix = resourceOf(lastItem.key);
      size.adaptTo(page.items.filter(({ key }) => key.startsWith(resourcePrefix)));
      const resourceEndsWithinSpan = resourcePrefix !== "" && prefixRangeEnd(resourcePrefix) < span.to;
      to = resourceEndsWithinSpan ? prefixRangeEnd(resourcePrefix) : span.to;
    } else {
      // That resource is finished. Continue with the rest of the span.
      size.reset();
      to = span.to;
    }
  }
}

/** Reads one page. After a timeout it retries once, with a single key. */
async function readPage(
  store: ObjectStore,
  range: Span & { readonly revision: number },
  size: PageSize,
  paging: PagingOptions,
): Promise<Page> {
  const { prefix = ROOT, keysOnly = false } = paging;
  const read = (callTimeoutMs: number): Promise<Page> => store.page(prefix, { ...range, limit: size.keys, keysOnly, callTimeoutMs });
  try {
    return await read(store.callTimeoutMs);
  } catch (error) {
    if (!isDeadlineExceeded(error)) throw error;
    size.shrinkAfterTimeout();
    const timeoutFactor = paging.isBackground ? PAGE_RETRY_TIMEOUT_FACTOR : 1;
    return read(store.callTimeoutMs * timeoutFactor);
  }
}
