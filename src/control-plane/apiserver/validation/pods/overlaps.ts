import type { JsonObject } from "../../../../kube/meta/index.ts";
import { pushAll, trimEndOf } from "../../../../lib/base/index.ts";
import { certificateProjectionFiles } from "../certificates/projections.ts";
import { child, has, objects, text } from "../shared/read.ts";

/** An answer has room for some 4,000 characters of warnings. */
const OVERLAPS_MAX = 200;

interface Place {
  readonly path: string;
  readonly source: string;
}
const placeText = (p: Place): string => (p.source === "" ? `"${p.path}"` : `"${p.path}" (${p.source})`);

/** Files of a volume of which one would lie where another is, or below it. */
export const overlapWarnings = (volumes: readonly JsonObject[]): readonly string[] =>
  volumes.flatMap((v) => {
    const name = text(v, "name");
    const of = (what: string, places: readonly Place[]): readonly string[] =>
      collisions(places).map((body) => `volume "${name}" (${what}): overlapping paths: ${body}`);
    const [map, secret, downward] = [child(v, "configMap"), child(v, "secret"), child(v, "downwardAPI")];
    return [
      ...of(`ConfigMap "${text(map, "name")}"`, placesOf(map, "")),
      ...of(`Secret "${text(secret, "secretName")}"`, placesOf(secret, "")),
      ...of("DownwardAPI", placesOf(downward, "")),
      ...(has(v, "projected") ? projected(child(v, "projected") ?? {}, name) : []),
    ];
  });
const placesOf = (holder: JsonObject | undefined, source: string): readonly Place[] =>
  objects(holder, "items").map((item) => ({ path: text(item, "path"), source }));

function projected(volume: JsonObject, name: string): readonly string[] {
  const empty: string[] = [];
  const places = objects(volume, "sources").flatMap((source) => {
    if (Object.keys(source).length === 0) empty.push(`volume "${name}" (Projected) has no sources provided`);
    return sourcePlaces(source);
  });
  return [...empty, ...collisions(places).map((body) => `volume "${name}" (Projected): overlapping paths: ${body}`)];
}
function sourcePlaces(source: JsonObject): readonly Place[] {
  const [map, secret, downward, token] = ["configMap", "secret", "downwardAPI", "serviceAccountToken"].map((f) => child(source, f));
  if (has(map, "items")) return placesOf(map, `ConfigMap "${text(map, "name")}"`);
  if (has(secret, "items")) return placesOf(secret, `Secret "${text(secret, "name")}"`);
  if (has(downward, "items")) return placesOf(downward, "DownwardAPI");
  return token === undefined ? certificateProjectionFiles(source) : [{ path: text(token, "path"), source: "ServiceAccountToken" }];
}
/** Earlier places that a later one lies in, or has below it, or shares. Each is kept with every folder above it, so that nothing is compared
 *  with all others. */
function collisions(places: readonly Place[]): readonly string[] {
  const root: Folder = { at: [], below: [], inside: new Map() };
  const found: string[] = [];
  for (const [number, given] of places.entries()) {
    const place = { ...given, path: trimEndOf(given.path, "/"), number };
    if (place.path === "") continue;
    const hits = addPlace(root, place).sort((a, b) => a.number - b.number);
    pushAll(
      found,
      hits.map((b) => `${placeText(place)} with ${placeText(b)}`),
    );
    if (found.length > OVERLAPS_MAX) break;
  }
  return found;
}
interface Numbered extends Place {
  readonly number: number;
}
interface Folder {
  /** Places that are this folder. */
  readonly at: Numbered[];
  /** Places somewhere in it. */
  readonly below: Numbered[];
  readonly inside: Map<string, Folder>;
}
function addPlace(root: Folder, place: Numbered): Numbered[] {
  const hits: Numbered[] = [];
  let folder = root;
  for (const name of place.path.split("/")) {
    const next = folder.inside.get(name) ?? { at: [], below: [], inside: new Map() };
    folder.inside.set(name, next);
    if (folder !== root) folder.below.push(place);
    folder = next;
    pushAll(hits, folder.at.slice(0, OVERLAPS_MAX));
  }
  pushAll(hits, folder.below.slice(0, OVERLAPS_MAX));
  folder.at.push(place);
  return hits;
}
