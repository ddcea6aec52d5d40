import type { Json, KubeObject, StatusError } from "../../kube/meta/index.ts";
import { encodeProtobuf, encodeYaml } from "../../kube/schema/index.ts";
import { utf8 } from "../../lib/base/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  bytesResponse,
  errorResponse,
  type Headers,
  type RequestInfo,
  wantsPretty,
} from "./chain/index.ts";
import { findKindSchema, MEDIA_TYPES, negotiate } from "./verbs/index.ts";

/** A refusal in the form that the client reads: programs that ask for YAML parse errors as YAML too. */
export function buildErrorResponse(request: ApiRequest, info: RequestInfo, error: StatusError, headers: Headers = new Map()): ApiResponse {
  const format = formatFor(request.header("accept"));
  // A client that reads none of the formats is a browser or a person.
  const json = errorResponse(error, format === undefined || wantsPretty(request.header("user-agent"), info.query), headers);
  if (format === undefined || format === "json") return json;
  const status = error.status as unknown as KubeObject;
  const body = format === "yaml" ? utf8(encodeYaml(status as Json)) : encodeProtobuf(status, findKindSchema(status));
  return bytesResponse(json.code, MEDIA_TYPES[format], body, new Map([...json.headers, ["content-type", MEDIA_TYPES[format]]]));
}
function formatFor(accept: string | undefined): keyof typeof MEDIA_TYPES | undefined {
  try {
    return negotiate(accept, { tables: true, metadata: true }, "value").format;
  } catch {
    return undefined;
  }
}
