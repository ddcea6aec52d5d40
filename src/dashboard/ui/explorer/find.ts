import { fetchJson } from "../api.ts";
import { type KindResult, readEachKind } from "../parts/each-kind.ts";
import { discover, type Kind, kinds, pathOf } from "../parts/kinds.ts";
import { fieldIs, type Listed, withQuery } from "../parts/live.ts";
import { REFRESH_MS, type Read } from "../parts/read.ts";
import { linkTo } from "../route.ts";
import { menuOf, titleOf } from "./menu.ts";

/** Finds kinds, namespaces and objects by a part of their name, for the palette. */

export interface Found {
  readonly title: string;
  readonly about: string;
  readonly href: string;
}

/** Objects of kinds that come and go by themselves are found through what owns them. */
const PASSED_OVER = new Set(["events", "replicasets.apps", "endpoints", "endpointslices.discovery.k8s.io", "leases.coordination.k8s.io"]);
const METADATA = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
const PIECE = 500;
/** Objects of one kind that are searched. Later ones are found by their whole name. */
const LOOKED_AT_MAX = 5_000;
/** The names of one list serve the letters that are typed right after it. */
const FRESH_MS = REFRESH_MS.fast;

interface Named {
  readonly name: string;
  readonly namespace: string;
}
interface MetadataList extends Listed {
  readonly items?: readonly { readonly metadata: { readonly name: string; readonly namespace?: string } }[];
}
const known = new Map<string, { readonly atMs: number; readonly objects: readonly Named[]; readonly isCut: boolean }>();

export async function findKinds(): Promise<readonly Found[]> {
  return menuOf(await discover()).flatMap((section) =>
    section.kinds.map((kind) => ({
      title: titleOf(kind),
      about: [kind.id, ...kind.shortNames].join(" "),
      href: linkTo("objects", kind.id),
    })),
  );
}

/** Returns the objects in the order of the menu. */
export function findObjects(text: string, signal: AbortSignal): Promise<Read<readonly Found[]>> {
  const searched = menuOf(kinds.value).flatMap((section) => section.kinds.filter(({ id }) => !PASSED_OVER.has(id)));
  return readEachKind(searched, async (kind) => {
    const { items, ...rest } = await named(kind, text, signal);
    return { ...rest, items: items.filter(({ name }) => name.includes(text)).map((object) => foundOf(kind, object)) };
  });
}

const foundOf = (kind: Kind, { name, namespace }: Named): Found => ({
  title: name,
  about: namespace === "" ? kind.kind : `${kind.kind} in ${namespace}`,
  href:
    kind.id === "namespaces"
      ? `${linkTo("objects", "pods")}?${new URLSearchParams({ ns: name })}`
      : linkTo("objects", kind.id, namespace || "-", name),
});

async function named(kind: Kind, text: string, signal: AbortSignal): Promise<KindResult<Named>> {
  const old = known.get(kind.id);
  const all = old !== undefined && performance.now() - old.atMs < FRESH_MS ? old : await list(kind, signal);
  known.set(kind.id, all);
  if (!all.isCut) return { items: all.objects };
  const exact = withQuery(pathOf(kind), { fieldSelector: fieldIs("metadata.name", text), pretty: "false" });
  const later = namesIn(await fetchJson<MetadataList>(exact, { accept: METADATA, signal }));
  return { items: [...all.objects.filter(({ name }) => name !== text), ...later], isCut: true };
}

async function list(kind: Kind, signal: AbortSignal) {
  const objects: Named[] = [];
  let next: string | undefined;
  do {
    const url = withQuery(pathOf(kind), { limit: String(PIECE), continue: next, pretty: "false" });
    const piece = await fetchJson<MetadataList>(url, { accept: METADATA, signal });
    objects.push(...namesIn(piece));
    next = piece.metadata?.continue || undefined;
  } while (next !== undefined && objects.length < LOOKED_AT_MAX);
  return { atMs: performance.now(), objects, isCut: next !== undefined };
}
const namesIn = ({ items = [] }: MetadataList): readonly Named[] =>
  items.map(({ metadata: { name, namespace = "" } }) => ({ name, namespace }));
