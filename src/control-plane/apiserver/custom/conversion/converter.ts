import { randomUUID } from "node:crypto";
import { encodeJson, type JsonObject, type KubeObject, StatusError } from "../../../../kube/meta/index.ts";
import { pushAll } from "../../../../lib/base/index.ts";
import type { AskConverter } from "../../resources/index.ts";
import { withoutRevision } from "../../storage/index.ts";
import { CallError, type ClientConfig, type Webhooks } from "../../webhooks/index.ts";
import { child, specOf, text, texts } from "../read.ts";
import { CONVERSION_MS_MAX, QUESTION_BYTES_MAX } from "./limits.ts";
import { AnswerError, answeredObjects, kindText, type Question, REVIEW_VERSIONS, reviewOf } from "./review.ts";

/** What converts the objects of a definition; undefined: in all versions they have the same fields. */
export type ConverterOf = (crd: KubeObject) => AskConverter | undefined;

/** Asks the webhook that a definition names, with `spec.conversion.strategy: Webhook`. */
export const webhookConverters =
  (webhooks: Webhooks): ConverterOf =>
  (crd) => {
    const conversion = child(specOf(crd), "conversion");
    if (text(conversion, "strategy") !== "Webhook") return undefined;
    const webhook = child(conversion, "webhook");
    const config = (child(webhook, "clientConfig") ?? {}) as ClientConfig;
    // The first one that both sides know, in the webhook's order.
    const version = texts(webhook, "conversionReviewVersions")
      .map((name) => REVIEW_VERSIONS.find((known) => known === name))
      .find((known) => known !== undefined);
    return async (objects, apiVersion, work) => {
      if (version === undefined) throw refusal("no supported conversion review versions");
      const converted: KubeObject[] = [];
      for (const part of questions(objects)) {
        const question: Question = { version, uid: randomUUID(), desiredAPIVersion: apiVersion, objects: part };
        const answer = await ask(webhooks, config, question, work?.signal);
        if (answer === undefined) return undefined;
        pushAll(converted, answer);
      }
      return converted;
    };
  };

async function ask(
  webhooks: Webhooks,
  config: ClientConfig,
  question: Question,
  signal: AbortSignal | undefined,
): Promise<readonly KubeObject[] | undefined> {
  signal?.throwIfAborted();
  // The revision is the store's own, and its object has none yet.
  const sent: Question = { ...question, objects: question.objects.map(withoutRevision) };
  try {
    const called = await webhooks.call(config, reviewOf(sent), { timeoutMs: CONVERSION_MS_MAX, signal });
    return called.kind === "hollow" ? undefined : answeredObjects(question, called.body);
  } catch (error) {
    const about = `conversion webhook for ${kindText(question.objects[0] as JsonObject)}`;
    if (error instanceof AnswerError) throw refusal(`${about} ${error.message}`);
    if (error instanceof CallError) throw refusal(`${about} failed: ${error.message}`);
    throw error;
  }
}

/** Kubernetes gives it no reason, so clients print the message alone. */
const refusal = (message: string): StatusError =>
  new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });

/** Objects in their order, in parts of a limited size. */
function* questions(objects: readonly KubeObject[]): Generator<readonly KubeObject[]> {
  let part: KubeObject[] = [];
  let bytes = 0;
  for (const object of objects) {
    const own = objects.length === 1 ? 0 : encodeJson(object).length;
    if (part.length > 0 && bytes + own > QUESTION_BYTES_MAX) {
      yield part;
      [part, bytes] = [[], 0];
    }
    part.push(object);
    bytes += own;
  }
  yield part;
}
