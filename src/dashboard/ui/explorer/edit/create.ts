import { encodeJson } from "../../../../lib/base/json/index.ts";
import { type Fields, isFields, isList } from "../../../server/history/index.ts";
import { fetchJson, Refused } from "../../api.ts";
import { groupOf, pathOf } from "../../parts/kinds.ts";
import { sleep } from "../../parts/sleep.ts";
import { type Place, type Problem, parseObjects, problemsIn } from "./problems.ts";

// Creates the objects that a text describes, one after the other, as `kubectl create -f` does.

/** The API serves a new kind a moment after its CRD was created. */
const NEW_KIND = { tries: 40, pauseMs: 250 } as const;

export interface Created {
  /** Kinds with names. */
  readonly done: readonly string[];
  readonly problems: readonly Problem[];
}
/** Maps the body of each object that was created to its path. */
export type Sent = Map<string, string>;

/** Stops at the first object that is refused. Those that an earlier call has put into `sent` are skipped if they still exist. */
export async function create(text: string, namespace: string, sent: Sent): Promise<Created> {
  const done: string[] = [];
  const earlier = new Map(sent);
  let place: Place | undefined;
  try {
    const manifests = (await parseObjects(text)).flatMap((object, index) => flatten(object, { index, prefix: "" }));
    if (manifests.length === 0) throw new Error("The text has no object to create.");
    let hasCrd = false;
    for (const manifest of manifests) {
      const { object } = manifest;
      place = manifest.place;
      const path = await findCollection(object, namespace, hasCrd ? NEW_KIND.tries : 1);
      hasCrd ||= object["kind"] === "CustomResourceDefinition";
      const body = encodeJson(withoutVersion(object));
      const earlierPath = earlier.get(body);
      if (earlierPath?.startsWith(`${path}/`) && (await readIfThere(earlierPath)) !== undefined) continue;
      const { metadata } = await fetchJson<{ readonly metadata?: { readonly name?: string } }>(`${path}?fieldValidation=Strict`, {
        method: "POST",
        body,
      });
      if (metadata?.name) sent.set(body, `${path}/${encodeURIComponent(metadata.name)}`);
      done.push(`${object["kind"]} ${metadata?.name ?? ""}`.trim());
    }
    return { done, problems: [] };
  } catch (error) {
    return { done, problems: problemsIn(error as Error, text, place) };
  }
}

/** A List stands for its items. In a typed one, such as a ConfigMapList, they need not repeat their kind. */
function flatten(object: Fields, place: Place): readonly { readonly object: Fields; readonly place: Place }[] {
  const { apiVersion = null, kind, items } = object;
  if (typeof kind !== "string" || !kind.endsWith("List") || !isList(items) || !items.every(isFields)) return [{ object, place }];
  const inherited = kind === "List" ? {} : { apiVersion, kind: kind.slice(0, -"List".length) };
  return items.flatMap((item, i) => flatten({ ...inherited, ...item }, { ...place, prefix: `${place.prefix}items[${i}].` }));
}

/** kubectl drops this field too, so that the output of `kubectl get` can be created again. */
function withoutVersion(object: Fields): Fields {
  if (!isFields(object["metadata"])) return object;
  const { resourceVersion, ...metadata } = object["metadata"];
  return { ...object, metadata };
}

const readIfThere = <T>(path: string): Promise<T | undefined> =>
  fetchJson<T>(path).catch((error: Error) => (error instanceof Refused && error.code === 404 ? undefined : Promise.reject(error)));

interface Discovery {
  readonly resources?: readonly { readonly name: string; readonly kind: string; readonly namespaced: boolean }[];
}

/** Asks the discovery of the object's own version, because the page knows only the preferred versions of kinds that can be listed. */
async function findCollection({ apiVersion, kind, metadata }: Fields, fallback: string, triesMax: number): Promise<string> {
  if (typeof apiVersion !== "string" || typeof kind !== "string" || !/^(?:[\w-][\w.-]*\/)?\w+$/.test(apiVersion))
    throw new Error("apiVersion: and kind: say what it is, like v1 and ConfigMap.");
  const [group, version] = [groupOf(apiVersion), apiVersion.slice(apiVersion.indexOf("/") + 1)];
  const own = isFields(metadata) ? metadata["namespace"] : undefined;
  const namespace = typeof own === "string" && own !== "" ? own : fallback;
  for (let tries = 1; ; tries++) {
    const discovery = await readIfThere<Discovery>(`/${group === "" ? "api" : "apis"}/${apiVersion}`);
    const resource = discovery?.resources?.find((each) => each.kind === kind && !each.name.includes("/"));
    if (resource !== undefined) return pathOf({ group, version, plural: resource.name, isNamespaced: resource.namespaced }, namespace);
    if (tries >= triesMax) throw new Error(`The cluster knows no ${kind} of ${apiVersion}.`);
    await sleep(NEW_KIND.pauseMs);
  }
}
