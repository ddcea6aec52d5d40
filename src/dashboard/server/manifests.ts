import { parseManifestSteps } from "../../kube/schema/index.ts";
import { type Steps, utf8Text } from "../../lib/base/index.ts";
import { type Clock, JobQueue } from "../../lib/host/index.ts";
import type { HttpResponse, IncomingRequest } from "../../lib/http/types.ts";
import { jsonAnswer, refusal } from "./answers.ts";

/** One text may take 150 MB while it is parsed. The editor sends two at a time. */
const PARSES = { runningMax: 2, waitingMax: 16 } as const;
/** This is more than the largest body gives without aliases. */
const EXPANDED_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Converts the YAML of the page's editor to JSON with the client's parser, which reads as kubectl does and cannot run in a browser.
 * Every session may call it, because it reads nothing of the cluster. It works in steps, so that the master keeps serving meanwhile.
 */
export class Manifests {
  readonly #queue: JobQueue;

  constructor(clock: Pick<Clock, "monotonicMs" | "soon">) {
    this.#queue = new JobQueue(clock, PARSES);
  }

  async parse(request: IncomingRequest): Promise<HttpResponse> {
    if (request.method !== "POST") return refusal(405, "POST the YAML to parse");
    const body = await request.body().catch((error: Error) => error);
    if (body instanceof Error) return refusal(413, body.message);
    if (this.#queue.isFull) return refusal(429, "this master is parsing too many texts: try again");
    try {
      return await this.#queue.runToCompletion(respondInSteps(utf8Text(body), request.signal));
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return refusal(422, error.message);
    }
  }
}

function* respondInSteps(text: string, signal: AbortSignal): Steps<HttpResponse> {
  const steps = parseManifestSteps(text, EXPANDED_BYTES_MAX);
  while (!signal.aborted) {
    const next = steps.next();
    if (next.done) return jsonAnswer(200, next.value);
    yield;
  }
  return refusal(400, "the client went away");
}
