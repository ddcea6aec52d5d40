import { equalJson, forbidden, type Json, type KubeObject, StatusError } from "../../../kube/meta/index.ts";
import type { KindSchema } from "../../../kube/schema/index.ts";
import { TimeSlicer } from "../../../lib/host/index.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../admission/index.ts";
import { type MutatingPolicy, type Mutation, mutatingPolicy } from "./compiled.ts";
import { conditionsMet } from "./conditions.ts";
import { Decisions } from "./decisions.ts";
import { Evaluation, type Subject } from "./evaluation.ts";
import { type Hook, Hooks, ignoresErrors, isReview, type PolicyParts, refusedName } from "./hooks.ts";
import { POLICY_COST_MAX } from "./limits.ts";
import type { Seen } from "./matching.ts";
import { patched, untyped } from "./patches.ts";
import { nameOf, specOf } from "./read.ts";
import { invocationKey, Rounds } from "./rounds.ts";
import { Selection } from "./selection.ts";
import { inVersion, matchParts, namespaceOf, putBack, schemaOf, subjectOf } from "./subject.ts";

interface Invocation {
  readonly policy: KubeObject;
  readonly binding: KubeObject;
  readonly seen: Seen;
  readonly param: KubeObject | undefined;
}
interface Problem {
  readonly policy: KubeObject;
  readonly binding: KubeObject | undefined;
  readonly why: string;
  /** The configuration is wrong, or what came of it. */
  readonly reason: "Forbidden" | "Invalid";
}

/** MutatingAdmissionPolicies. They do not apply to deletions. */
export function mutatingAdmissionPolicy(parts: PolicyParts): AdmissionPlugin {
  // By request: both rounds are about one.
  const rounds = new WeakMap<AdmissionRequest, Rounds>();
  const hooks = new Hooks(parts, "mutating");
  const mutated = async (request: AdmissionRequest): Promise<void> => {
    const bound = await hooks.applyingTo(request.row);
    if (bound.length === 0) return;
    const { invocations, problems } = await selected(request, parts, bound);
    const dispatch = new Dispatch(request, parts, rounds.get(request) ?? new Rounds());
    rounds.set(request, dispatch.rounds);
    await dispatch.run(invocations);
    refuseFor(request, [...problems, ...dispatch.problems]);
  };
  return {
    name: "MutatingAdmissionPolicy",
    concerns: ({ row }) => !isReview(row),
    admit: (request) => (request.operation === "DELETE" || hooks.areNone ? undefined : mutated(request)),
  };
}

/** All policies are selected before the first change, so that one policy's mutation does not influence the selection of the next. */
async function selected(
  request: AdmissionRequest,
  parts: PolicyParts,
  hooks: readonly Hook[],
): Promise<{ readonly invocations: readonly Invocation[]; readonly problems: readonly Problem[] }> {
  const selection = new Selection(request, parts);
  const invocations: Invocation[] = [];
  const problems: Problem[] = [];
  for (const hook of hooks)
    for await (const found of selection.of(hook)) {
      const { policy, binding } = found;
      if (found.kind === "misconfigured") problems.push({ policy, binding, why: found.why, reason: "Forbidden" });
      else for (const param of found.params) invocations.push({ policy, binding: found.binding, seen: found.seen, param });
    }
  return { invocations, problems };
}

function refuseFor(request: AdmissionRequest, problems: readonly Problem[]): void {
  const counted = problems.filter(({ policy }) => !ignoresErrors(policy));
  const [first] = counted;
  if (first === undefined) return;
  const texts = counted.map(({ policy, binding, why }) =>
    binding === undefined
      ? `policy ${JSON.stringify(nameOf(policy))} denied request: ${why}`
      : `policy '${nameOf(policy)}' with binding '${nameOf(binding)}' denied request: ${why}`,
  );
  const { group, resource } = request.row;
  const causes = texts.map((message) => ({ message }));
  const { status } = forbidden({ group, resource }, refusedName(request), "", causes);
  // The code stays that of Forbidden, whatever the reason.
  throw new StatusError({ ...status, message: texts[0] as string, reason: first.reason });
}

/** The object in one version, while policies change it. */
interface Versioned {
  readonly seen: Seen;
  readonly schema: KindSchema;
  readonly old: KubeObject | undefined;
  object: KubeObject | undefined;
  isChanged: boolean;
}

/** The chosen policies, one after the other. */
class Dispatch {
  readonly problems: Problem[] = [];
  readonly rounds: Rounds;
  readonly #request: AdmissionRequest;
  readonly #parts: PolicyParts;
  readonly #decisions: Decisions;
  readonly #turns: TimeSlicer;
  readonly #versions = new Map<string, Versioned>();
  constructor(request: AdmissionRequest, parts: PolicyParts, rounds: Rounds) {
    this.#request = request;
    this.#parts = parts;
    this.rounds = rounds;
    this.#decisions = new Decisions(parts.authorizers, request);
    this.#turns = new TimeSlicer(parts.clock);
  }

  async run(invocations: readonly Invocation[]): Promise<void> {
    if (invocations.length === 0) return;
    const { object, rounds } = this.#request;
    const isSecond = rounds?.isSecond === true;
    if (isSecond && this.rounds.isOtherThanLeft(object)) this.rounds.invokeAgain();
    const namespaceObject = await namespaceOf(this.#request, matchParts(this.#parts.table, this.#parts.reader).namespace);
    let last: Versioned | undefined;
    for (const invocation of invocations) last = (await this.#invoke(invocation, namespaceObject, isSecond)) ?? last;
    if (last?.isChanged === true) await this.#putBack(last);
    this.rounds.left(object);
  }

  /** undefined: the policy does not apply. */
  async #invoke(invocation: Invocation, namespaceObject: KubeObject | undefined, isSecond: boolean): Promise<Versioned | undefined> {
    const { policy, param } = invocation;
    const compiled = mutatingPolicy(policy);
    const at = await this.#versioned(invocation.seen);
    const subject = (): Subject => subjectOf(this.#request, at.seen, { object: at.object, old: at.old, params: param, namespaceObject });
    if (!(await this.#applies(invocation, compiled, subject()))) return undefined;
    const key = invocationKey(policy, invocation.binding, param);
    if (isSecond && !this.rounds.isInvokedAgain(key)) return undefined;
    const before = at.object;
    for (const mutation of compiled.mutations)
      if (at.object !== undefined) await this.#mutate(invocation, compiled, mutation, at, subject());
    if (before !== undefined && !equalJson(before as Json, at.object as Json)) {
      this.rounds.invokeAgain();
      this.#request.rounds?.wantSecond();
    }
    if (specOf(policy)["reinvocationPolicy"] === "IfNeeded") this.rounds.invoked(key);
    return at;
  }
  async #applies({ policy, binding }: Invocation, { conditions, variables }: MutatingPolicy, subject: Subject): Promise<boolean> {
    const { authorize } = this.#decisions;
    const ignoreErrors = ignoresErrors(policy);
    const met = await this.#decisions.settled(() =>
      conditionsMet(conditions, subject, { variables, authorize, ignoreErrors, turns: this.#turns }),
    );
    if (met.kind === "error") this.problems.push({ policy, binding, why: met.why, reason: "Invalid" });
    return met.kind === "met";
  }

  async #mutate(
    { policy, binding }: Invocation,
    { variables }: MutatingPolicy,
    { kind, expression }: Mutation,
    at: Versioned,
    subject: Subject,
  ): Promise<void> {
    const failed = (why: string): void => void this.problems.push({ policy, binding, why, reason: "Invalid" });
    if (expression.kind === "problem") return failed(expression.problem.detail);
    await this.#turns.next();
    const { authorize } = this.#decisions;
    const outcome = await this.#decisions.settled(() =>
      new Evaluation(subject, { variables, budget: POLICY_COST_MAX, authorize }).evaluate(expression),
    );
    if (outcome.kind !== "value") return failed(outcome.why);
    const { gvk } = at.schema;
    const isUntyped = kind === "applyConfiguration" && gvk.group !== at.seen.resource.group;
    const result = isUntyped ? untyped(gvk) : patched(kind, outcome.value, at.object as KubeObject, at.schema);
    if (result.kind === "error") return failed(result.why);
    at.object = result.object;
    at.isChanged = true;
  }

  async #versioned(seen: Seen): Promise<Versioned> {
    const key = `${seen.resource.resource}/${seen.kind.group}/${seen.kind.version}/${seen.kind.kind}`;
    const known = this.#versions.get(key);
    if (known !== undefined) return known;
    const { table } = this.#parts;
    const request = this.#request;
    const made: Versioned = {
      seen,
      schema: schemaOf(this.#parts.table, seen),
      object: await inVersion(table, request, seen, request.object),
      old: await inVersion(table, request, seen, request.old),
      isChanged: false,
    };
    this.#versions.set(key, made);
    return made;
  }

  /** The request's own object takes the changes. */
  async #putBack({ seen, object }: Versioned): Promise<void> {
    if (this.#request.object === undefined || object === undefined) return;
    await putBack(this.#parts.table, this.#request, seen, object);
    this.#request.rounds?.wantSecond();
    this.rounds.invokeAgain();
  }
}
