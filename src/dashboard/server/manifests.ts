import { parseManifestDocuments } from "../../kube/schema/index.ts";
import { utf8Text } from "../../lib/base/index.ts";
import type { HttpResponse, IncomingRequest } from "../../lib/http/types.ts";
import { jsonAnswer, refusal } from "./answers.ts";

/** Converts the YAML of the page's editor to JSON with the client's parser, which reads as kubectl does and cannot run in a browser. */
export async function parseManifests(request: IncomingRequest): Promise<HttpResponse> {
  if (request.method !== "POST") return refusal(405, "POST the YAML to parse");
  const text = utf8Text(await request.body());
  try {
    return jsonAnswer(200, parseManifestDocuments(text));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return refusal(422, error.message);
  }
}
