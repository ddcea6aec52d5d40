/** What was written in an editor and not saved. It stays while the user looks elsewhere, and the browser asks before it is lost. */
const stores: Map<string, unknown>[] = [];

export function createDraftStore<Draft>(): Map<string, Draft> {
  const store = new Map<string, Draft>();
  stores.push(store);
  return store;
}

const hasDrafts = (): boolean => stores.some((store) => store.size > 0);

/** Returns false if there are drafts, and the user wants to keep them. */
export function discardDrafts(): boolean {
  if (hasDrafts() && !confirm("Discard the changes that you have not saved?")) return false;
  for (const store of stores) store.clear();
  return true;
}

addEventListener("beforeunload", (event) => hasDrafts() && event.preventDefault());
