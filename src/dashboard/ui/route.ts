import { computed, signal } from "@preact/signals";

const address = signal(location.hash);
addEventListener("hashchange", () => {
  address.value = location.hash;
});

/** The address is the state: a page can be reloaded, sent to a colleague, and left with the browser's own keys. */
export const route = computed(() => {
  const [path = "", ...rest] = address.value.replace(/^#\/?/, "").split("?")[0]?.split("/").map(decoded) ?? [];
  return { path, rest };
});
/** What stands behind ? in it: filters, a revision. */
export const query = computed(() => new URLSearchParams(address.value.split("?")[1] ?? ""));

export const linkTo = (path: string, ...rest: readonly string[]): string => `#/${[path, ...rest.map(encodeURIComponent)].join("/")}`;
export const linkToClient = (user: string): string => `${linkTo("clients")}?${new URLSearchParams({ user })}`;
export const go = (to: string): void => {
  location.hash = to;
};
/** Changes what is behind ?, without a step in the browser's history. */
export function setQuery(changes: Readonly<Record<string, string | undefined>>): void {
  const next = new URLSearchParams(query.value);
  for (const [name, value] of Object.entries(changes)) value ? next.set(name, value) : next.delete(name);
  const path = location.hash.split("?")[0] ?? "";
  history.replaceState(null, "", next.size === 0 ? path || "#/" : `${path}?${next}`);
  address.value = location.hash;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
