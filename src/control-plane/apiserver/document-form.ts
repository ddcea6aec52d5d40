import { type Json, type KubeObject, parseJson } from "../../kube/meta/index.ts";
import { encodeProtobuf, encodeYaml } from "../../kube/schema/index.ts";
import { utf8, utf8Text } from "../../lib/base/index.ts";
import { type ApiResponse, JSON_TYPE } from "./chain/index.ts";
import type { PathHandler } from "./server.ts";
import { findKindSchema, MEDIA_TYPES, negotiate } from "./verbs/index.ts";

/** Discovery documents are made as JSON. This returns them in the format that the client reads, or throws 406. */
export const inClientsFormat =
  (handler: PathHandler): PathHandler =>
  async (request, info, user) => {
    const answer = await handler(request, info, user);
    if (answer?.kind !== "bytes" || answer.code !== 200 || answer.headers.get("content-type") !== JSON_TYPE) return answer;
    const { format } = negotiate(request.header("accept"), { tables: false, metadata: false }, "value");
    return format === "json" ? answer : converted(answer, format);
  };

function converted(answer: Extract<ApiResponse, { kind: "bytes" }>, format: "yaml" | "protobuf"): ApiResponse {
  const document = parseJson(answer.body.map((bytes) => utf8Text(bytes)).join("")) as Json;
  // The list of core versions is the one document without a version of its own.
  const object = { apiVersion: "v1", ...(document as object) } as KubeObject;
  const body = format === "yaml" ? utf8(encodeYaml(document)) : encodeProtobuf(object, findKindSchema(object));
  return { ...answer, headers: new Map([...answer.headers, ["content-type", MEDIA_TYPES[format]]]), body: [body] };
}
