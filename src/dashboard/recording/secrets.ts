import { SecretValues } from "../../kube/secrets/index.ts";
import { asBuffer, type Bytes, encodeJson, isRecord, parseJson, utf8, utf8Text } from "../../lib/base/index.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Annotations are none of them: kubectl keeps a copy of the whole object there, values included. */
const META = [
  ...["name", "namespace", "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"],
  ...["finalizers", "labels", "ownerReferences", "generation"],
];

/** The object with the names of its values, and nothing in them. Of what is no JSON, the key tells the name. */
export function withoutValues(key: Bytes, value: Bytes): Bytes {
  const { kind = "Secret", apiVersion = "v1", metadata = namedBy(key), type, data } = parsed(value) ?? {};
  const names = isRecord(data) ? Object.keys(data) : [];
  const kept = Object.fromEntries(Object.entries(isRecord(metadata) ? metadata : {}).filter(([name]) => META.includes(name)));
  return utf8(encodeJson({ kind, apiVersion, metadata: kept, type, data: Object.fromEntries(names.map((name) => [name, ""])) }));
}
function namedBy(key: Bytes): Fields {
  const [namespace, name] = utf8Text(key).split("/").slice(-2);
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

const MESSAGE_FIELDS: ReadonlySet<string> = new Set(["message", "note"]);
const NO_KNOWN_VALUES = new SecretValues();

/** Programs copy the API's errors into Events and conditions, and such an error can quote a Secret. Other objects keep their bytes. */
export function withRedactedMessages(key: Bytes, value: Bytes): Bytes {
  const mayHaveMessage = [...MESSAGE_FIELDS].some((field) => asBuffer(value).includes(`"${field}":"`));
  const object = mayHaveMessage && utf8Text(key).startsWith("/registry/") ? parsed(value) : undefined;
  if (object === undefined) return value;
  let hasChanged = false;
  const text = encodeJson(object, (field, inner) => {
    const redacted = MESSAGE_FIELDS.has(field) && typeof inner === "string" ? NO_KNOWN_VALUES.redact(inner) : inner;
    hasChanged ||= redacted !== inner;
    return redacted;
  });
  return hasChanged ? utf8(text) : value;
}
