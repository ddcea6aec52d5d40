import { ROOT, type Span } from "./keys.js";
import { FILL_PAGE_KEYS } from "./limits.js";
import type { ObjectStore } from "./store.js";
import type { Page } from "./types.js";

/** All of a span at one revision (0: now), each page with the keys that it covers. */
export async function* pagesOf(store: ObjectStore, { from: first, to }: Span, at: number): AsyncGenerator<Page & { readonly span: Span }> {
  for (let from = first, revision = at; ; ) {
    const page = await store.page(ROOT, { from, to, revision, limit: FILL_PAGE_KEYS });
    const last = page.more ? page.items.at(-1) : undefined;
    const next = last === undefined ? to : `${last.key}\0`;
    yield { ...page, span: { from, to: next } };
    if (last === undefined) return;
    [from, revision] = [next, page.revision];
  }
}
