import { computed } from "@preact/signals";
import { kinds } from "../parts/kinds.ts";
import { linkTo, query, route } from "../route.ts";

/** `#/objects/KIND/NAMESPACE/NAME/TAB?ns=&labels=&text=`: what is shown is in the address, and nowhere else. */

export const TABS = ["overview", "yaml", "logs", "terminal"] as const;
export type Tab = (typeof TABS)[number];

/** In place of the namespace of objects that have none. */
const NO_NAMESPACE = "-";
/** In place of a namespace and a name: objects that are not there yet. */
const NEW = "+";

export interface ObjectPlace {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

export const kindShown = computed(() => {
  const id = route.value.rest[0] ?? "pods";
  return kinds.value.find((kind) => kind.id === id);
});
export const objectShown = computed((): ObjectPlace | undefined => {
  const [kind = "pods", namespace = "", name = ""] = route.value.rest;
  return name === "" ? undefined : { kind, namespace: namespace === NO_NAMESPACE ? "" : namespace, name };
});
export const isNewShown = computed(() => route.value.rest[1] === NEW);
export const linkToNew = (): string =>
  linkTo("objects", route.value.rest[0] ?? "pods", NEW) + kept(["ns", "labels", "text", "sort", "wide"]);
export const tabShown = computed((): Tab => TABS.find((tab) => tab === route.value.rest[3]) ?? "overview");
export const filters = computed(() => ({
  namespace: query.value.get("ns") ?? "",
  labels: query.value.get("labels") ?? "",
  text: query.value.get("text") ?? "",
}));

/** Keeps the filters, so that the list beside the object stays as it is. */
export function linkToObject({ kind, namespace, name }: ObjectPlace, tab: Tab = "overview"): string {
  const place = [kind, namespace || NO_NAMESPACE, name, ...(tab === "overview" ? [] : [tab])];
  const isSameList = kind === (route.value.rest[0] ?? "pods");
  return linkTo("objects", ...place) + kept(isSameList ? ["ns", "labels", "text", "sort", "wide"] : ["ns", "wide"]);
}
export const linkToKind = (id: string): string => linkTo("objects", id) + kept(["ns"]);
export const linkToList = (): string => linkTo("objects", route.value.rest[0] ?? "pods") + kept(["ns", "labels", "text", "sort"]);
export function linkToSelected(kind: string, namespace: string, labels: string): string {
  return `${linkTo("objects", kind)}?${new URLSearchParams({ ...(namespace && { ns: namespace }), ...(labels && { labels }) })}`;
}

function kept(names: readonly string[]): string {
  if (route.value.path !== "objects") return "";
  const next = new URLSearchParams([...query.value].filter(([name]) => names.includes(name)));
  return next.size === 0 ? "" : `?${next}`;
}
