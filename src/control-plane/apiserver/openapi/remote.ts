import { encodeJson, isObject, type Json, type JsonObject, parseJson } from "../../../kube/meta/index.ts";

/** What another server says of a group-version that it serves. */
export interface RemoteDocument {
  /** As in the index of version 3: apis/GROUP/VERSION. */
  readonly name: string;
  /** Where its document of version 3 is, on this server too. */
  readonly url: string;
  /** Paths of the OpenAPI v2 document, each as JSON. */
  readonly paths: ReadonlyMap<string, string>;
  readonly definitions: ReadonlyMap<string, string>;
}
export interface RemoteDocuments {
  /** The same objects as long as they say the same. */
  documents(): readonly RemoteDocument[];
}

/** The URL of a group-version in another server's index; undefined: it has none. */
export function urlIn(index: string, name: string): string | undefined {
  const { paths } = objectIn(index);
  const found = isObject(paths) ? paths[name] : undefined;
  const url = isObject(found) ? found["serverRelativeURL"] : undefined;
  return typeof url === "string" && url.startsWith(`/openapi/v3/${name}`) ? url : undefined;
}
/** What another server's document of version 2 has of one group-version. */
export function remoteDocument(name: string, url: string, swagger: string): RemoteDocument {
  const { paths, definitions } = objectIn(swagger);
  const isOwn = (path: string): boolean => path === `/${name}/` || path.startsWith(`/${name}/`);
  return { name, url, paths: textsOf(paths, isOwn), definitions: textsOf(definitions, () => true) };
}
/** Nothing if it is cut off or no JSON: to read it again would not help. */
function objectIn(text: string): JsonObject {
  try {
    const value = parseJson(text) as Json;
    return isObject(value) ? value : {};
  } catch {
    return {};
  }
}
function textsOf(members: Json | undefined, isWanted: (key: string) => boolean): ReadonlyMap<string, string> {
  const entries = isObject(members) ? Object.entries(members) : [];
  return new Map(entries.filter(([key, value]) => isWanted(key) && isObject(value)).map(([key, value]) => [key, encodeJson(value)]));
}
