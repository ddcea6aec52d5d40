import type { Json } from "../../../src/kube/meta/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "../weather.ts";
import { type Reply, type Request, repeating, retryAfterMs, type Surroundings, sleep, within } from "./client.ts";
import { type Attempt, type Call, KIND_NAMES, type KindName, type Outcome, type Precondition, type Review, type Verb } from "./history.ts";
import { type ApiObject, COLORS, KINDS, type Look, NAMED, nameOf, objectOf, stateOf, steadyLook, withQuery } from "./objects.ts";
import type { Readers } from "./readers.ts";
import { impersonating, PROBE_MARK, WEBHOOK_TIMEOUT_MS } from "./setup.ts";

/** Outlasts the loss of the quorum, so that a patient client sees the store's timeout and may repeat. */
const PATIENCE_MS = 20_000;
const IMPATIENCE_MS = [3, 30, 600, 3_000] as const;
/** This is shorter than any fault, so an impatient client gives up while the fault is active. */
const VOLLEY_LIMIT_MS = 500;
/** The last delay exceeds the webhook timeout. */
const SLOW_REVIEW_MS = [100, 700, 1_500, 3_000, WEBHOOK_TIMEOUT_MS + 200] as const;

/** The object that a call targets. */
interface Subject extends Look {
  /** The object as its client has read it, for an update. */
  readonly read?: ApiObject;
  readonly precondition?: Precondition | undefined;
}
/** The fields of a precondition are named alike in an object's metadata and in the options of a deletion. */
const fieldsOf = ({ revision, uid }: Precondition = {}) => ({ resourceVersion: revision?.toString(), uid });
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
    const labels = { ...read?.metadata.labels, color: look.color };
    const metadata = { ...read?.metadata, ...fieldsOf(look.precondition), labels, annotations: { mark } };
    return { method: "PUT", path: pathOf(look), body: { ...KINDS[look.kind].type, ...read, metadata } };
  },
  "merge patch": (look, mark) =>
    patch(pathOf(look), "merge-patch+json", {
      metadata: { ...fieldsOf(look.precondition), labels: { color: look.color }, annotations: { mark } },
    }),
  // This patch is deliberately not idempotent, so that applying it twice is visible.
  "JSON patch": (look, mark) =>
    patch(pathOf(look), "json-patch+json", [
      { op: "copy", from: "/metadata/annotations/mark", path: "/metadata/annotations/previous" },
      { op: "replace", path: "/metadata/annotations/mark", value: mark },
    ]),
  apply: (look, mark) => patch(`${pathOf(look)}?fieldManager=writer&force=true`, "apply-patch+yaml", objectOf(look, mark)),
  status: (look, mark) => patch(`${pathOf(look)}/status`, "merge-patch+json", { status: { message: mark } }),
  delete: (look) => ({
    method: "DELETE",
    path: pathOf(look),
    body: look.precondition && { kind: "DeleteOptions", apiVersion: "v1", preconditions: fieldsOf(look.precondition) },
  }),
  deletecollection: ({ kind, index, color }) => ({
    method: "DELETE",
    path: withQuery(KINDS[kind].path, { labelSelector: index === 0 ? `role!=crowd,color=${color}` : "role=generated" }),
  }),
};
export const VERBS = Object.keys(REQUESTS) as readonly Verb[];
/** Creates outnumber deletes, so that most calls find their object. */
const MIX: readonly Verb[] = [...VERBS, "create", "generate", "update", "apply", "merge patch", "JSON patch"];

/** What the webhook does to the attempts of one call. */
interface Treatment {
  readonly slowPhase: Review["phase"] | undefined;
  readonly slowMs: number;
  readonly isDenied: boolean;
}
const NO_TREATMENT: Treatment = { slowPhase: undefined, slowMs: 0, isDenied: false };
/** How the webhook and the client behave during one call. */
interface Conduct {
  readonly treatment: Treatment;
  readonly givesUp: "never" | "by disconnecting" | "by timeout";
  readonly limitMs: number;
  /** The master that gets the first attempt. By default it is random. */
  readonly first?: number;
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
  /** The key is the attempt's mark. */
  readonly #treatments = new Map<string, Treatment>();
  /** The last read of each object, by its path. */
  readonly #lastReads = new Map<string, ApiObject>();

  constructor(around: Surroundings, readers: Readers) {
    this.#around = around;
    this.#readers = readers;
  }

  async callAnyhow(random: Random): Promise<void> {
    const verb = pick(random, MIX);
    const subject = await this.#subjectOf(random, verb);
    if (subject === undefined) return;
    const slowPhase = random.chance(1, 3) ? pick<Review["phase"]>(random, ["mutating", "validating"]) : undefined;
    const treatment = { slowPhase, slowMs: pick(random, SLOW_REVIEW_MS), isDenied: random.chance(1, 12) };
    const givesUp = pick(random, ["never", "never", "by disconnecting", "by timeout"] as const);
    await this.#call(random, verb, subject, { treatment, givesUp, limitMs: 1 + random.below(pick(random, IMPATIENCE_MS)) });
    // A stale cache is most likely to be visible right after a write.
    if (random.chance(1, 2)) await this.#readers.getAnyhow(random, subject.kind, nameOf(subject));
  }

  /**
   * Sends a burst of non-idempotent writes to one master as a fault begins. They enter a log that cannot commit them, and their requests
   * end in every possible way before the outcome is known. Randomly timed calls seldom hit that moment.
   */
  async volley(random: Random, first: number): Promise<void> {
    const calls = KIND_NAMES.flatMap((kind) => [
      { kind, verb: "JSON patch", givesUp: "never" } as const,
      ...(["never", "by disconnecting", "by timeout"] as const).map((givesUp) => ({ kind, verb: "generate", givesUp }) as const),
    ]);
    const conduct = { treatment: NO_TREATMENT, limitMs: VOLLEY_LIMIT_MS, first };
    await Promise.all(
      calls.map(({ kind, verb, givesUp }, i) => this.#call(random.fork(`${i}`), verb, steadyLook(kind), { ...conduct, givesUp })),
    );
  }

  async #call(random: Random, verb: Verb, subject: Subject, { treatment, givesUp, limitMs, first }: Conduct): Promise<void> {
    const around = this.#around;
    const call: Call = { mark: `c${this.calls.length}`, verb, kind: subject.kind, precondition: subject.precondition, attempts: [] };
    this.calls.push(call);
    const query = givesUp === "by timeout" ? { timeout: `${limitMs}ms` } : {};
    const last = await within(around, givesUp === "by disconnecting" ? limitMs : PATIENCE_MS, (signal) =>
      repeating(around, { random, signal }, (any) => {
        const master = call.attempts.length === 0 ? (first ?? any) : any;
        const mark = `${call.mark}.${call.attempts.length}`;
        const request = REQUESTS[verb](subject, mark);
        this.#treatments.set(mark, treatment);
        return this.#attempt(call, { master, mark, signal }, { ...request, path: withQuery(request.path, query) });
      }),
    );
    if (call.attempts.length > 1) around.count("call: repeated");
    if (last.kind === "disconnected") around.count("gave up: by disconnecting");
    if (last.kind !== "response") return;
    if (givesUp === "by timeout" && last.code === 504) around.count("gave up: by timeout");
    if (call.precondition !== undefined && (last.code === 200 || last.code === 409)) around.count(`precondition: ${verb} ${last.code}`);
  }

  /** Resolves with undefined if the call needs an existing object and none was found. */
  async #subjectOf(random: Random, verb: Verb): Promise<Subject | undefined> {
    const look: Look = { kind: pick(random, KIND_NAMES), role: "named", index: random.below(NAMED), color: pick(random, COLORS) };
    const isConditional = verb === "update" || ((verb === "delete" || verb === "merge patch") && random.chance(2, 3));
    if (!isConditional) return look;
    const current = (await this.#readers.listCurrent(random, look.kind, { name: nameOf(look) }))?.items?.[0];
    if (current === undefined) return undefined;
    // Many preconditions must be outdated: by a write that overtakes the client, or because it acts on an earlier read.
    if (random.chance(1, 3)) await this.#call(random, "merge patch", look, { treatment: NO_TREATMENT, givesUp: "never", limitMs: 0 });
    const read = (random.chance(1, 3) ? this.#lastReads.get(pathOf(look)) : undefined) ?? current;
    this.#lastReads.set(pathOf(look), current);
    const { revision, uid } = stateOf(read);
    const forms: readonly (Precondition | undefined)[] = [
      { revision },
      ...(verb === "merge patch" ? [] : [{ revision, uid }]),
      ...(verb === "delete" ? [{ uid }] : []),
      // Only built-in kinds take an update without a version.
      ...(verb === "update" && look.kind === "pods" ? [{ uid }, undefined] : []),
    ];
    return { ...look, read, precondition: forms[random.below(forms.length)] };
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
      // Delay each attempt only once, because a write that is always slow would lose every conflict.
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

/** Classifies a reply. Any reply that makes client-go retry must guarantee that nothing was stored. */
function outcomeOf(reply: Reply): Outcome {
  if (reply.kind === "unprocessed" || reply.kind === "unreachable") return { kind: "notStored", why: reply.kind, isRepeatable: true };
  if (reply.kind !== "response") return { kind: "unknown", why: reply.kind };
  if (retryAfterMs(reply) !== undefined) return { kind: "notStored", why: `${reply.code} with Retry-After`, isRepeatable: true };
  if (reply.code >= 500) return { kind: "unknown", why: String(reply.code) };
  if (reply.code >= 400) return { kind: "notStored", why: String(reply.code), isRepeatable: false };
  const body: ApiObject = JSON.parse(reply.text);
  return { kind: "stored", objects: (body.items ?? [body]).map((object) => stateOf(object)) };
}
