import { type Attempt, type Call, type Change, type History, type Precondition, type Review, SETUP_MARK, type State } from "./history.ts";
import { judgeReads, stateText } from "./judge-reads.ts";

export const RULES = ["twice", "refused", "lost", "late", "precondition", "unexplained", "get", "list", "watch", "backwards"] as const;
export interface Finding {
  readonly rule: (typeof RULES)[number];
  readonly text: string;
}
/** A change with the state that it replaced. */
export interface Step extends Change {
  readonly before: State | undefined;
}
interface Author {
  readonly call: Call;
  readonly attempt: Attempt;
}

/** Returns all violations in a history of API writes, reads and watches. It has no side effects. */
export function judge(history: History): readonly Finding[] {
  const steps = stepsOf(history.changes);
  const writes = new Writes(history, steps);
  const late = [...writes.lateReviews(), ...writes.lateProposals()];
  return [...writes.storedTwice(), ...writes.forbidden(), ...writes.lost(), ...late, ...judgeReads(history, steps)];
}

const FINDINGS_TOLD = 3;
/** Formats the first few findings of each rule. */
export const findingLines = (findings: readonly Finding[]): readonly string[] =>
  RULES.flatMap((rule) => {
    const texts = findings.filter((finding) => finding.rule === rule).map(({ text }) => text);
    const more = texts.length > FINDINGS_TOLD ? [`and ${texts.length - FINDINGS_TOLD} more`] : [];
    return [...texts.slice(0, FINDINGS_TOLD), ...more].map((text) => `${rule}: ${text}`);
  });

function stepsOf(changes: readonly Change[]): readonly Step[] {
  const states = new Map<string, State | undefined>();
  return changes.map((change) => {
    const before = states.get(keyOf(change));
    states.set(keyOf(change), change.state);
    return { ...change, before };
  });
}

type Named = Pick<Change, "kind" | "name">;
const keyOf = ({ kind, name }: Named): string => `${kind}/${name}`;
const versionOf = (object: Named, revision: number): string => `${keyOf(object)}@${revision}`;
const describe = ({ call, attempt }: Author): string => `${call.verb} ${attempt.mark}`;
/** A pod is first marked as terminating and then removed. The first of the two changes is the deletion; any later write may complete it. */
const isDeletion = ({ before, state }: Step): boolean => before?.isTerminating === false && state?.isTerminating !== false;

const meets = (state: State | undefined, { revision, uid }: Precondition): boolean =>
  state !== undefined && (revision ?? state.revision) === state.revision && (uid ?? state.uid) === state.uid;

function push<T>(map: Map<string, T[]>, key: string, value: T): void {
  const existing = map.get(key);
  if (existing === undefined) map.set(key, [value]);
  else existing.push(value);
}

/** Returns the mark that a put stored, or undefined if the change is part of the setup or completes a deletion. */
function markOf({ before, state }: Step): string | undefined {
  if (state === undefined) return undefined;
  if (before === undefined) return state.mark === SETUP_MARK ? undefined : state.mark;
  if (state.statusMark !== before.statusMark) return state.statusMark;
  return before.isTerminating && state.mark === before.mark ? undefined : state.mark;
}

class Writes {
  readonly #history: History;
  readonly #authors = new Map<string, Author>();
  /** Validating reviews, by the version that they would replace. */
  readonly #reviews = new Map<string, Review[]>();
  /** The marks of all attempts that had a validating review. */
  readonly #reviewed: ReadonlySet<string>;
  /** The attempts that may have made each change: one for a put, and for a deletion all that were reviewed for it. */
  readonly #suspects = new Map<Step, readonly Author[]>();
  readonly #versions = new Map<string, Step>();
  readonly #removedUids = new Set<string>();

  constructor(history: History, steps: readonly Step[]) {
    this.#history = history;
    for (const call of history.calls) for (const attempt of call.attempts) this.#authors.set(attempt.mark, { call, attempt });
    const validations = history.reviews.filter((review) => review.phase === "validating");
    for (const review of validations) push(this.#reviews, versionOf(review, review.base), review);
    this.#reviewed = new Set(validations.map((review) => review.mark));
    for (const step of steps) {
      this.#versions.set(versionOf(step, step.revision), step);
      if (step.state === undefined && step.before !== undefined) this.#removedUids.add(step.before.uid);
      const suspects = this.#suspectsOf(step);
      if (suspects !== undefined) this.#suspects.set(step, suspects);
    }
  }
  #suspectsOf(step: Step): readonly Author[] | undefined {
    const marks = this.#marksOf(step);
    return marks && [...new Set(marks)].flatMap((mark) => this.#authors.get(mark) ?? []);
  }
  #marksOf(step: Step): readonly string[] | undefined {
    if (isDeletion(step)) return this.#reviewsOf(step).flatMap((review) => (review.isDeletion ? [review.mark] : []));
    const mark = markOf(step);
    return mark === undefined ? undefined : [mark];
  }
  #reviewsOf(step: Step): readonly Review[] {
    return this.#reviews.get(versionOf(step, step.before?.revision ?? 0)) ?? [];
  }

  /** One call stores at most once, and a deletecollection at most once for each name. */
  *storedTwice(): Iterable<Finding> {
    const stored = new Map<string, string[]>();
    for (const [step, suspects] of this.#suspects) {
      const [call, other] = new Set(suspects.map((suspect) => suspect.call));
      if (call === undefined || other !== undefined) continue;
      const what = `${call.verb} ${call.mark}${call.verb === "deletecollection" ? ` of ${step.name}` : ""}`;
      push(stored, what, versionOf(step, step.revision));
    }
    for (const [what, versions] of stored)
      if (versions.length > 1) yield { rule: "twice", text: `${what} is stored ${versions.length} times: ${versions.join(", ")}` };
  }

  /** Each change needs an attempt that was allowed to make it. */
  *forbidden(): Iterable<Finding> {
    for (const [step, suspects] of this.#suspects) {
      if (suspects.length === 0) yield { rule: "unexplained", text: `no call made ${versionOf(step, step.revision)}` };
      const objections = suspects.map((suspect) => this.#objections(step, suspect));
      if (objections.every((each) => each.length > 0)) yield* objections.flat();
    }
  }
  #objections(step: Step, author: Author): readonly Finding[] {
    const { outcome, endedMs, mark } = author.attempt;
    const made = `${describe(author)} ${isDeletion(step) ? "deleted" : "stored"} ${versionOf(step, step.revision)}`;
    const findings: Finding[] = [];
    // As in Kubernetes, a deletecollection may be refused after it has deleted a part.
    if (outcome.kind === "notStored" && (outcome.isRepeatable || author.call.verb !== "deletecollection"))
      findings.push({ rule: "refused", text: `${made}, though it was answered with ${outcome.why}` });
    const { precondition } = author.call;
    if (precondition !== undefined && !meets(step.before, precondition))
      findings.push({
        rule: "precondition",
        text: `${made}, though it required ${JSON.stringify(precondition)} of ${stateText(step.before)}`,
      });
    const reviews = this.#reviewsOf(step).filter((review) => review.mark === mark);
    if (reviews.length === 0 && this.#reviewed.has(mark))
      findings.push({ rule: "precondition", text: `${made} on top of ${stateText(step.before)}, which its webhook has not seen` });
    // Creates are exempt: their transaction requires only that the key is absent, and may predate the last deletion.
    if (step.before !== undefined && this.#bornMs(step, step.before.revision) > endedMs)
      findings.push({ rule: "late", text: `${made} on top of revision ${step.before.revision}, which is newer than its request's end` });
    else if (reviews.length > 0 && reviews.every((review) => review.answeredMs > endedMs))
      findings.push({ rule: "late", text: `${made}, though its webhook answered only after its request's end` });
    return findings;
  }
  /** A version did not exist before its request was sent and its webhook had answered. */
  #bornMs(object: Named, revision: number): number {
    const step = this.#versions.get(versionOf(object, revision));
    if (step === undefined) return 0;
    const earliest = (this.#suspects.get(step) ?? []).map(({ attempt }) => {
      const answers = this.#reviewsOf(step).flatMap((review) => (review.mark === attempt.mark ? [review.answeredMs] : []));
      return answers.length === 0 ? attempt.sentMs : Math.min(...answers);
    });
    return Math.max(step.notBeforeMs, earliest.length === 0 ? 0 : Math.min(...earliest));
  }

  /** Every write that got a 2xx response must be in the store's history, as the response showed it. */
  *lost(): Iterable<Finding> {
    for (const author of this.#authors.values()) {
      const { outcome } = author.attempt;
      for (const object of outcome.kind === "stored" ? outcome.objects : [])
        if (!this.#isStored(author, object))
          yield {
            rule: "lost",
            text: `${describe(author)} was answered with 2xx and ${object.name}@${object.revision}, which it did not store`,
          };
    }
  }
  #isStored(author: Author, { name, uid, revision, isTerminating }: State): boolean {
    const { verb, kind } = author.call;
    if (verb === "delete" || verb === "deletecollection") return this.#removedUids.has(uid);
    const step = this.#versions.get(versionOf({ kind, name }, revision));
    // An update of a terminating object removes it instead.
    if (step?.state === undefined) return isTerminating && this.#removedUids.has(uid);
    return this.#suspects.get(step)?.includes(author) === true;
  }

  /** An entry that is in a log may commit at any time, but an ended request must not get a new one. */
  *lateProposals(): Iterable<Finding> {
    for (const { base, atMs, ...change } of this.#history.proposals ?? []) {
      const before = this.#versions.get(versionOf(change, base))?.state;
      const suspects = this.#suspectsOf({ ...change, before, revision: 0, notBeforeMs: atMs }) ?? [];
      if (suspects.some(({ attempt }) => atMs <= attempt.endedMs)) continue;
      for (const suspect of suspects) {
        const lateMs = Math.round(atMs - suspect.attempt.endedMs);
        yield { rule: "late", text: `${describe(suspect)} was proposed ${lateMs} ms after its request's end` };
      }
    }
  }

  *lateReviews(): Iterable<Finding> {
    for (const review of this.#history.reviews) {
      const author = this.#authors.get(review.mark);
      if (author === undefined) continue;
      const notBeforeMs = Math.max(review.beganMs - this.#history.reviewLagMs, this.#bornMs(review, review.base));
      if (notBeforeMs > author.attempt.endedMs) {
        const lateMs = Math.round(review.beganMs - author.attempt.endedMs);
        yield { rule: "late", text: `${describe(author)} called a ${review.phase} webhook ${lateMs} ms after its request's end` };
      }
    }
  }
}
