import { isDeadline } from "./errors.js";
import { behind, ROOT, resourceOf, type Span } from "./keys.js";
import { PAGE_BYTES_MAX, PAGE_BYTES_MIN, PAGE_GROWTH, PAGE_KEYS_FIRST, PAGE_KEYS_MAX, PAGE_PATIENCE } from "./limits.js";
import type { ObjectStore } from "./store.js";
import type { Page, Stored } from "./types.js";

export interface Paging {
  /** What all keys begin with, for metrics. */
  readonly prefix?: string;
  /** The reader may not want more than these. */
  readonly keysMax?: number;
  /** Objects like those of the span, by which the first page is sized. */
  readonly like?: { readonly objects: number; readonly bytes: number };
  /** No client waits, so a single object may take longer than a call usually does. */
  readonly isPatient?: boolean;
}

/** A Range limits keys, but not bytes: the number of keys follows the sizes that were seen, and the time that the store took. */
class PageSize {
  readonly #keysMax: number;
  #bytes = PAGE_BYTES_MAX;
  #keys = PAGE_KEYS_FIRST;

  constructor({ keysMax = PAGE_KEYS_MAX, like }: Paging) {
    this.#keysMax = Math.min(keysMax, PAGE_KEYS_MAX);
    if (like !== undefined && like.objects > 0) this.#keys = this.#fitting(like.bytes / like.objects);
  }
  get keys(): number {
    return Math.min(this.#keys, this.#keysMax);
  }
  #fitting(meanBytes: number): number {
    return Math.max(1, Math.floor(this.#bytes / Math.max(1, meanBytes)));
  }
  /** The next page has more of these. */
  saw(items: readonly Stored[]): void {
    const bytes = items.reduce((sum, { value }) => sum + value.length, 0);
    this.#keys = Math.min(this.keys * PAGE_GROWTH, this.#fitting(bytes / items.length));
  }
  /** The next page has other resources, of unknown size. */
  forget(): void {
    this.#keys = Math.min(this.#keys, PAGE_KEYS_FIRST);
  }
  /** Either the objects are larger than those before, or the link is slow. One key tells their size without another timeout. */
  timedOut(): void {
    this.#bytes = Math.max(PAGE_BYTES_MIN, this.#bytes / PAGE_GROWTH);
    this.#keys = 1;
  }
}

/** All of a span at one revision (0: now), each page with the keys that it covers. `more` and `count` of a page end with its resource. */
export async function* pagesOf(
  store: ObjectStore,
  span: Span,
  at: number,
  how: Paging = {},
): AsyncGenerator<Page & { readonly span: Span }> {
  const size = new PageSize(how);
  for (let { from, to } = span, revision = at; ; ) {
    const page = await fittingPage(store, { from, to, revision }, size, how);
    const last = page.more ? page.items.at(-1) : undefined;
    const next = last === undefined ? to : `${last.key}\0`;
    yield { ...page, span: { from, to: next } };
    if (next === span.to) return;
    // Sizes differ by resource: a page that has grown on leases must not run into Secrets.
    const resource = last === undefined ? "" : resourceOf(last.key);
    if (last === undefined) size.forget();
    else size.saw(page.items.filter(({ key }) => key.startsWith(resource)));
    [from, to, revision] = [next, resource !== "" && behind(resource) < span.to ? behind(resource) : span.to, page.revision];
  }
}

async function fittingPage(store: ObjectStore, range: Span & { readonly revision: number }, size: PageSize, how: Paging): Promise<Page> {
  const read = (callMs: number): Promise<Page> => store.page(how.prefix ?? ROOT, { ...range, limit: size.keys, callMs });
  try {
    return await read(store.callMs);
  } catch (error) {
    if (!isDeadline(error)) throw error;
    size.timedOut();
    return read(how.isPatient ? store.callMs * PAGE_PATIENCE : store.callMs);
  }
}
