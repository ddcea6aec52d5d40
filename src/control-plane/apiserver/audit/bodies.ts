import { type Json, parseApiVersion } from "../../../kube/meta/index.ts";
import { DecodeError, kindSchema, parseJsonText, parseYaml, readBody, withoutExact } from "../../../kube/schema/index.ts";
import { type Bytes, concatBytes, utf8Text } from "../../../lib/base/index.ts";

const JSON_TYPE = /^application\/([\w.-]+\+)?json\b/;
const YAML_TYPE = /^application\/([\w.-]+\+)?yaml\b/;
const PROTOBUF_TYPE = /^application\/vnd\.kubernetes\.protobuf\b/;

/** A body as JSON, in whatever format it went over the wire; undefined: it is empty, or none of these. */
export function readAsJson(type = "application/json", parts: readonly Bytes[]): Json | undefined {
  const bytes = parts.length === 1 ? (parts[0] as Bytes) : concatBytes(parts);
  if (bytes.length === 0) return undefined;
  try {
    if (JSON_TYPE.test(type)) return withoutExact(parseJsonText(utf8Text(bytes)).value);
    if (YAML_TYPE.test(type)) return withoutExact(parseYaml(utf8Text(bytes)).value);
    return PROTOBUF_TYPE.test(type) ? readProtobuf(bytes) : undefined;
  } catch (error) {
    // What the client sent may be broken: the request is refused for it, and recorded without it.
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
function readProtobuf(bytes: Bytes): Json | undefined {
  const body = readBody(bytes, "protobuf");
  const version = parseApiVersion(body.apiVersion);
  // Lists, options and statuses belong to meta.k8s.io, whatever version they name.
  const kind =
    version && (kindSchema({ ...version, kind: body.kind }) ?? kindSchema({ group: "meta.k8s.io", version: "v1", kind: body.kind }));
  return kind && (body.decode(kind, { fieldValidation: "ignore" }).object as unknown as Json);
}
