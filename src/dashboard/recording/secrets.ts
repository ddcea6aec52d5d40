import { type Bytes, encodeJson, isRecord, parseJson, utf8, utf8Text } from "../../lib/base/index.js";

const SECRETS = "/registry/secrets/";
type Fields = Readonly<Record<string, unknown>>;

/** Annotations are none of them: kubectl keeps a copy of the whole object there, values included. */
const META = [
  ...["name", "namespace", "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"],
  ...["finalizers", "labels", "ownerReferences", "generation"],
];

export const isSecret = (key: Bytes): boolean => utf8Text(key.subarray(0, SECRETS.length)) === SECRETS;

/** The object with the names of its values, and nothing in them. Of what is no JSON, the key tells the name. */
export function withoutValues(key: Bytes, value: Bytes): Bytes {
  const { kind = "Secret", apiVersion = "v1", metadata = namedBy(key), type, data } = parsed(value) ?? {};
  const names = isRecord(data) ? Object.keys(data) : [];
  const kept = Object.fromEntries(Object.entries(isRecord(metadata) ? metadata : {}).filter(([name]) => META.includes(name)));
  return utf8(encodeJson({ kind, apiVersion, metadata: kept, type, data: Object.fromEntries(names.map((name) => [name, ""])) }));
}
function namedBy(key: Bytes): Fields {
  const [namespace, name] = utf8Text(key).slice(SECRETS.length).split("/");
  return { name, namespace };
}
function parsed(value: Bytes): Fields | undefined {
  try {
    const object: unknown = parseJson(utf8Text(value));
    return isRecord(object) ? object : undefined;
  } catch {
    return undefined;
  }
}
