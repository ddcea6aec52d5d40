import { randomUUID } from "node:crypto";
import { internalError, type StatusError, timeout } from "../../../../kube/meta/index.ts";
import type { Clock } from "../../../../lib/host/index.ts";
import { hollowText } from "../../resources/index.ts";
import { CallError, type NamedCredentials, type Webhooks } from "../../webhooks/index.ts";
import type { AdmissionRequest } from "../types.ts";
import type { Hook, Which } from "./configurations.ts";
import { TOLD_USERS_MAX, WRITE_MS_MAX } from "./limits.ts";
import type { WebhookMetrics } from "./metrics.ts";
import { calling, denial, dryRunRefusal } from "./refusals.ts";
import { type Answer, answerOf, type Objects, reviewOf } from "./review.ts";
import type { Fitting } from "./selection.ts";

export type Outcome =
  | { readonly kind: "allowed"; readonly patch: Answer["patch"] }
  /** `isOwn`: the webhook said so, and not this server about it. */
  | { readonly kind: "refused"; readonly error: StatusError; readonly isOwn: boolean }
  /** It gave no answer that counts: its failure policy decides. */
  | { readonly kind: "failed"; readonly why: string; readonly code: number };
const ALLOWED: Outcome = { kind: "allowed", patch: [] };
const failed = (why: string, code = 503): Outcome => ({ kind: "failed", why, code });

export interface CallerParts {
  readonly webhooks: Webhooks;
  readonly clock: Clock;
  readonly metrics: WebhookMetrics;
  /** With what webhooks of each sort are asked. */
  readonly credentials?: Readonly<Partial<Record<Which, NamedCredentials>>> | undefined;
}

/** Asks webhooks of one sort about requests. */
export class Caller {
  readonly #x: CallerParts;
  readonly #which: Which;
  constructor(parts: CallerParts, which: Which) {
    this.#x = parts;
    this.#which = which;
  }

  async ask(fitting: Fitting, request: AdmissionRequest, objects: Objects): Promise<Outcome> {
    const { clock, metrics } = this.#x;
    const began = clock.monotonicMs();
    const outcome = await this.#asked(fitting, request, objects);
    metrics.observe(fitting.hook, outcome, { which: this.#which, operation: request.operation, ms: clock.monotonicMs() - began });
    return outcome;
  }

  /** What the outcome means for the request. `place`: of this call, in audit annotations. */
  refusalOf({ name, ignoresFailures }: Hook, outcome: Outcome, request: AdmissionRequest, place: string): StatusError | undefined {
    if (outcome.kind === "allowed") return undefined;
    if (outcome.kind === "refused") return outcome.error;
    if (!ignoresFailures) return internalError(calling(name, outcome.why));
    const prefix = this.#which === "mutating" ? "mutation" : "validating";
    request.annotate?.(`failed-open.${prefix}.webhook.admission.k8s.io/${place}`, name);
    // Many webhooks that fail may take all the time that the request has.
    return this.#msLeft(request) > 0 ? undefined : tooLate();
  }

  async #asked(fitting: Fitting, request: AdmissionRequest, objects: Objects): Promise<Outcome> {
    const { hook } = fitting;
    if (request.dryRun && !hook.allowsDryRun) return { kind: "refused", error: dryRunRefusal(hook.name), isOwn: false };
    if (hook.review === undefined)
      return failed("could not create admission objects: webhook does not accept known AdmissionReview versions (v1, v1beta1)", 400);
    const timeoutMs = Math.min(hook.timeoutMs, this.#msLeft(request));
    if (timeoutMs <= 0) return { kind: "refused", error: tooLate(), isOwn: false };
    request.work?.check();
    const uid = randomUUID();
    try {
      const called = await this.#x.webhooks.call(hook.client, reviewOf(uid, fitting, request, objects), {
        timeoutMs,
        signal: request.work?.signal,
        credentials: this.#x.credentials?.[this.#which],
      });
      if (called.kind === "hollow") return unasked(hook, request);
      const read = answerOf(called.body, uid, this.#which, hook.review);
      return read.kind === "error" ? failed(read.why) : heard(hook, request, read.answer);
    } catch (error) {
      if (error instanceof CallError) return failed(`failed to call webhook: ${error.message}`, error.code);
      throw error;
    }
  }
  #msLeft({ nowMs }: AdmissionRequest): number {
    return WRITE_MS_MAX - (this.#x.clock.wallMs() - nowMs);
  }
}
const tooLate = (): StatusError => timeout("request did not complete within requested timeout");

function heard({ name }: Hook, request: AdmissionRequest, { isAllowed, status, patch, warnings, annotations }: Answer): Outcome {
  for (const [key, value] of annotations) request.annotate?.(`${name}/${key}`, value);
  for (const text of warnings) request.warn(text);
  return isAllowed ? { kind: "allowed", patch } : { kind: "refused", error: denial(name, status), isOwn: true };
}

/** Each user hears once of it: hollow clusters take the manifests of every operator, and would say so at each write. */
function unasked({ name, told }: Hook, request: AdmissionRequest): Outcome {
  const user = request.user.name;
  if (!told.has(user) && told.size < TOLD_USERS_MAX) {
    told.add(user);
    request.warn(`${hollowText(`what is behind admission webhook ${JSON.stringify(name)}`)}, so it was not asked`);
  }
  return ALLOWED;
}
