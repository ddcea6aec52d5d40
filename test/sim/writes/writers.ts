import type { Json } from "../../../src/kube/meta/index.js";
import type { Random } from "../../../src/lib/base/index.js";
import { pick } from "../weather.js";
import { type Reply, type Request, repeating, retryAfterMs, type Surroundings, sleep, within } from "./client.js";
import { type Attempt, type Call, KIND_NAMES, type KindName, type Outcome, type Review, type Verb } from "./history.js";
import { type ApiObject, COLORS, KINDS, type Look, NAMED, nameOf, objectOf, stateOf, withQuery } from "./objects.js";
import type { Readers } from "./readers.js";
import { impersonating, PROBE_MARK, WEBHOOK_TIMEOUT_MS } from "./setup.js";

/** Outlasts the loss of the quorum, so that a patient client sees the store's timeout and may repeat. */
const PATIENCE_MS = 20_000;
const IMPATIENCE_MS = [3, 30, 600, 3_000] as const;
/** The last one is too slow for the server. */
const SLOW_REVIEW_MS = [100, 700, 1_500, 3_000, WEBHOOK_TIMEOUT_MS + 200] as const;

/** What a call is about. `read`: the object as its client has just read it, for an update. */
interface Subject extends Look {
  readonly read: ApiObject | undefined;
}
const pathOf = (look: Look): string => `${KINDS[look.kind].path}/${nameOf(look)}`;
const patch = (path: string, type: string, body: unknown): Request => ({
  method: "PATCH",
  path,
  headers: { "content-type": `application/${type}` },
  body,
});

const REQUESTS: Readonly<Record<Verb, (subject: Subject, mark: string) => Request>> = {
  create: (look, mark) => ({ method: "POST", path: KINDS[look.kind].path, body: objectOf(look, mark) }),
  generate: (look, mark) => ({ method: "POST", path: KINDS[look.kind].path, body: objectOf({ ...look, role: "generated" }, mark) }),
  update: ({ read, ...look }, mark) => {
    const metadata = { ...read?.metadata, labels: { ...read?.metadata.labels, color: look.color }, annotations: { mark } };
    return { method: "PUT", path: pathOf(look), body: { ...KINDS[look.kind].type, ...read, metadata } };
  },
  "merge patch": (look, mark) =>
    patch(pathOf(look), "merge-patch+json", { metadata: { labels: { color: look.color }, annotations: { mark } } }),
  // Not idempotent: applied again, it changes the object again.
  "JSON patch": (look, mark) =>
    patch(pathOf(look), "json-patch+json", [
      { op: "copy", from: "/metadata/annotations/mark", path: "/metadata/annotations/previous" },
      { op: "replace", path: "/metadata/annotations/mark", value: mark },
    ]),
  apply: (look, mark) => patch(`${pathOf(look)}?fieldManager=writer&force=true`, "apply-patch+yaml", objectOf(look, mark)),
  status: (look, mark) => patch(`${pathOf(look)}/status`, "merge-patch+json", { status: { message: mark } }),
  delete: (look) => ({ method: "DELETE", path: pathOf(look) }),
  deletecollection: ({ kind, index, color }) => ({
    method: "DELETE",
    path: withQuery(KINDS[kind].path, { labelSelector: index === 0 ? `role!=crowd,color=${color}` : "role=generated" }),
  }),
};
export const VERBS = Object.keys(REQUESTS) as readonly Verb[];
/** More creates than deletes, so that most calls find their object. */
const MIX: readonly Verb[] = [...VERBS, "create", "generate", "update", "apply", "merge patch", "JSON patch"];

/** What the webhook does to the attempts of one call. */
interface Treatment {
  readonly slowPhase: Review["phase"] | undefined;
  readonly slowMs: number;
  readonly isDenied: boolean;
}
interface AdmissionReview {
  readonly request: {
    readonly uid: string;
    readonly operation: string;
    readonly resource: { readonly resource: KindName };
    readonly userInfo: { readonly username: string };
    readonly object?: ApiObject | null;
    readonly oldObject?: ApiObject | null;
  };
}

/** The clients that write, and the admission webhook that they meet. */
export class Writers {
  readonly calls: Call[] = [];
  readonly reviews: Review[] = [];
  readonly #around: Surroundings;
  readonly #readers: Readers;
  /** By the attempt's mark. */
  readonly #treatments = new Map<string, Treatment>();

  constructor(around: Surroundings, readers: Readers) {
    this.#around = around;
    this.#readers = readers;
  }

  async callAnyhow(random: Random): Promise<void> {
    const around = this.#around;
    const verb = pick(random, MIX);
    const subject = await this.#subjectOf(random, verb);
    if (subject === undefined) return;
    const call: Call = { mark: `c${this.calls.length}`, verb, kind: subject.kind, attempts: [] };
    this.calls.push(call);
    const slowPhase = random.chance(1, 3) ? pick<Review["phase"]>(random, ["mutating", "validating"]) : undefined;
    const treatment = { slowPhase, slowMs: pick(random, SLOW_REVIEW_MS), isDenied: random.chance(1, 12) };
    const givesUp = pick(random, ["never", "never", "by disconnecting", "by timeout"] as const);
    const limitMs = 1 + random.below(pick(random, IMPATIENCE_MS));
    const query = givesUp === "by timeout" ? { timeout: `${limitMs}ms` } : {};
    const last = await within(around, givesUp === "by disconnecting" ? limitMs : PATIENCE_MS, (signal) =>
      repeating(around, { random, signal }, (master) => {
        const mark = `${call.mark}.${call.attempts.length}`;
        const request = REQUESTS[verb](subject, mark);
        this.#treatments.set(mark, treatment);
        return this.#attempt(call, { master, mark, signal }, { ...request, path: withQuery(request.path, query) });
      }),
    );
    if (call.attempts.length > 1) around.count("call: repeated");
    if (last.kind === "disconnected") around.count("gave up: by disconnecting");
    if (givesUp === "by timeout" && last.kind === "response" && last.code === 504) around.count("gave up: by timeout");
  }

  /** undefined: there is nothing to update. */
  async #subjectOf(random: Random, verb: Verb): Promise<Subject | undefined> {
    const look: Look = { kind: pick(random, KIND_NAMES), role: "named", index: random.below(NAMED), color: pick(random, COLORS) };
    if (verb !== "update") return { ...look, read: undefined };
    const read = (await this.#readers.listCurrent(random, look.kind, { name: nameOf(look) }))?.items?.[0];
    if (read === undefined) return undefined;
    // Only built-in kinds take an update without a precondition.
    const { resourceVersion: _version, uid: _uid, ...metadata } = read.metadata;
    return { ...look, read: look.kind === "pods" && random.chance(1, 2) ? { ...read, metadata } : read };
  }

  async #attempt(
    call: Call,
    { master, mark, signal }: { readonly master: number; readonly mark: string; readonly signal: AbortSignal },
    request: Request,
  ): Promise<Reply> {
    const around = this.#around;
    const { clock } = around;
    const outcome = { kind: "unknown", why: "no reply" } as const;
    const attempt: Attempt = { mark, sentMs: clock.monotonicMs(), outcome, endedMs: Number.POSITIVE_INFINITY };
    call.attempts.push(attempt);
    const onEnded = (): void => {
      attempt.endedMs = Math.min(attempt.endedMs, clock.monotonicMs());
    };
    around.note(`${mark} to m${master + 1}: ${call.verb} ${request.path}`);
    const reply = await around.send(master, { ...request, headers: { ...request.headers, ...impersonating(mark) }, signal, onEnded });
    attempt.outcome = outcomeOf(reply);
    if (attempt.outcome.kind === "stored") for (const { revision } of attempt.outcome.objects) this.#readers.saw(revision);
    const label = attempt.outcome.kind === "stored" ? `stored: ${call.verb}` : `${attempt.outcome.kind}: ${attempt.outcome.why}`;
    around.count(label);
    around.note(`${mark} ${label}`);
    return reply;
  }

  /** Answers an AdmissionReview that was posted to `path`. */
  async review(path: string, body: Json): Promise<Json> {
    const around = this.#around;
    const { uid, operation, resource, userInfo, object, oldObject } = (body as unknown as AdmissionReview).request;
    const review: Review = {
      mark: userInfo.username,
      phase: path.includes("/mutating") ? "mutating" : "validating",
      isDeletion: operation === "DELETE",
      kind: resource.resource,
      name: (oldObject ?? object)?.metadata.name ?? "",
      base: Number(oldObject?.metadata.resourceVersion ?? 0),
      beganMs: around.clock.monotonicMs(),
      answeredMs: Number.POSITIVE_INFINITY,
    };
    this.reviews.push(review);
    const treatment = this.#treatments.get(review.mark);
    if (treatment?.slowPhase === review.phase) {
      // Only once: a write that is always slow would never win against the others.
      this.#treatments.set(review.mark, { ...treatment, slowPhase: undefined });
      around.count("webhook: slow");
      await sleep(around, treatment.slowMs);
    }
    review.answeredMs = around.clock.monotonicMs();
    // Half of the names pass, so a deletecollection is denied in part.
    const isDenied =
      review.mark === PROBE_MARK || (treatment?.isDenied === true && review.name.charCodeAt(review.name.length - 1) % 2 === 1);
    const allowed = review.phase === "mutating" || !isDenied;
    return { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response: { uid, allowed } };
  }
}

/** What a reply promises. Whatever makes client-go repeat a request is a promise that it stored nothing. */
function outcomeOf(reply: Reply): Outcome {
  if (reply.kind === "unprocessed" || reply.kind === "unreachable") return { kind: "notStored", why: reply.kind, isRepeatable: true };
  if (reply.kind !== "response") return { kind: "unknown", why: reply.kind };
  if (retryAfterMs(reply) !== undefined) return { kind: "notStored", why: `${reply.code} with Retry-After`, isRepeatable: true };
  if (reply.code >= 500) return { kind: "unknown", why: String(reply.code) };
  if (reply.code >= 400) return { kind: "notStored", why: String(reply.code), isRepeatable: false };
  const body: ApiObject = JSON.parse(reply.text);
  return { kind: "stored", objects: (body.items ?? [body]).map((object) => stateOf(object)) };
}
