import { signal } from "@preact/signals";
import { encodeJson } from "../../../lib/base/json/index.ts";
import { fetchJson } from "../api.ts";
import { followList } from "./live.ts";
import { failedRead, known, LOADING, type Read } from "./read.ts";

/** A kind that the API can list, as discovery tells of it. */
export interface Kind {
  /** As kubectl names it: pods, deployments.apps. */
  readonly id: string;
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
  readonly verbs: ReadonlySet<string>;
  readonly subresources: ReadonlySet<string>;
  readonly shortNames: readonly string[];
}
/** Kinds of all groups, in the preferred version of each. */
export const kinds = signal<readonly Kind[]>([]);
/** Says whether `kinds` is current. */
export const discovery = signal<Read<readonly Kind[]>>(LOADING);

interface Discovered {
  readonly items: readonly {
    readonly metadata: { readonly name?: string };
    readonly versions: readonly { readonly version: string; readonly resources?: readonly Resource[] }[];
  }[];
}
interface Resource {
  readonly resource: string;
  readonly responseKind: { readonly kind: string };
  readonly scope: "Namespaced" | "Cluster";
  readonly verbs: readonly string[];
  readonly shortNames?: readonly string[];
  readonly subresources?: readonly { readonly subresource: string }[];
}
const DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
const METADATA = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
/** A chart brings many definitions at once. */
const DISCOVER_AGAIN_MS = 500;

/** Reads the kinds again, and rejects if that fails. */
export async function discover(): Promise<readonly Kind[]> {
  try {
    const answers = await Promise.all(
      ["/api", "/apis"].map((path) => fetchJson<Discovered>(`${path}?pretty=false`, { accept: DISCOVERY })),
    );
    const before = new Map(kinds.value.map((kind) => [textOf(kind), kind]));
    // A kind that is as it was stays the same object, so that nothing that shows it begins anew.
    kinds.value = answers.flatMap(kindsIn).map((kind) => before.get(textOf(kind)) ?? kind);
    discovery.value = known(kinds.value);
    return kinds.value;
  } catch (error) {
    discovery.value = failedRead(error as Error, discovery.value);
    throw error;
  }
}

function kindsIn({ items }: Discovered): readonly Kind[] {
  const found = new Map<string, Kind>();
  for (const { metadata, versions } of items)
    for (const { version, resources = [] } of versions)
      for (const resource of resources) {
        const kind = kindOf(metadata.name ?? "", version, resource);
        if (kind.verbs.has("list") && !found.has(kind.id)) found.set(kind.id, kind);
      }
  return [...found.values()];
}
const textOf = (kind: Kind): string => encodeJson({ ...kind, verbs: [...kind.verbs], subresources: [...kind.subresources] });
const kindOf = (group: string, version: string, of: Resource): Kind => ({
  id: group === "" ? of.resource : `${of.resource}.${group}`,
  group,
  version,
  plural: of.resource,
  kind: of.responseKind.kind,
  isNamespaced: of.scope === "Namespaced",
  verbs: new Set(of.verbs),
  subresources: new Set(of.subresources?.map((s) => s.subresource)),
  shortNames: of.shortNames ?? [],
});

/** Knows the kinds, and new ones as soon as somebody defines them. What it returns ends that. */
export function followKinds(): () => void {
  let timer = 0;
  const soon = (): void => {
    clearTimeout(timer);
    timer = window.setTimeout(refresh, DISCOVER_AGAIN_MS);
  };
  // The signal `discovery` reports a failure, and the list of definitions is tried again until a master answers.
  const refresh = (): void => void discover().catch(() => {});
  refresh();
  const unfollow = followList(DEFINITIONS, { accept: METADATA }, { listed: soon, changed: soon, failed: soon });
  return () => {
    clearTimeout(timer);
    unfollow();
  };
}

/** Where objects of a kind are: all, those of a namespace, or one. */
export function pathOf(
  { group, version, plural, isNamespaced }: Pick<Kind, "group" | "version" | "plural" | "isNamespaced">,
  namespace = "",
  name = "",
): string {
  const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  const inside = isNamespaced && namespace !== "" ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  return `${root}${inside}/${plural}${name === "" ? "" : `/${encodeURIComponent(name)}`}`;
}
export const kindNamed = (group: string, kind: string): Kind | undefined => kinds.value.find((k) => k.group === group && k.kind === kind);
export const apiVersionOf = ({ group, version }: Kind): string => (group === "" ? version : `${group}/${version}`);
export const groupOf = (apiVersion: string): string => (apiVersion.includes("/") ? (apiVersion.split("/")[0] as string) : "");
