import {
  encodeJson,
  forbidden,
  type JsonObject,
  type KubeObject,
  STATUS_CODES,
  StatusError,
  type StatusReason,
} from "../../../kube/meta/index.ts";
import { TimeSlicer } from "../../../lib/host/index.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../admission/index.ts";
import { validatingPolicy } from "./compiled.ts";
import { Decisions } from "./decisions.ts";
import type { Subject } from "./evaluation.ts";
import { type Hook, Hooks, ignoresErrors, isReview, type PolicyParts, refusedName } from "./hooks.ts";
import { ANNOTATION_BYTES_MAX, AUDITED_FAILURES_MAX } from "./limits.ts";
import { nameOf, specOf, textsAt } from "./read.ts";
import { type Bound, type Misconfigured, Selection } from "./selection.ts";
import { exposedNamespace, inVersion, namespaceOf, subjectOf } from "./subject.ts";
import { type Decision, type Verdict, validate } from "./validate.ts";

interface Denial {
  readonly policy: KubeObject;
  readonly binding: KubeObject | undefined;
  readonly message: string;
  readonly reason: string;
}

/** ValidatingAdmissionPolicies: all are evaluated, and the first refusal is returned. */
export function validatingAdmissionPolicy(parts: PolicyParts): AdmissionPlugin {
  const hooks = new Hooks(parts, "validating");
  return {
    name: "ValidatingAdmissionPolicy",
    concerns: ({ row }) => !isReview(row),
    validate: (request) => (hooks.areNone ? undefined : asked(request, parts, hooks)),
  };
}
async function asked(request: AdmissionRequest, parts: PolicyParts, hooks: Hooks): Promise<void> {
  const dispatch = new Dispatch(request, parts);
  for (const hook of await hooks.applyingTo(request.row)) await dispatch.hook(hook);
  if (dispatch.audited.length > 0) request.annotate?.(FAILURE_KEY, encodeJson(dispatch.audited.slice(0, AUDITED_FAILURES_MAX)));
  const [first] = dispatch.denials;
  if (first !== undefined) throw refusal(request, first);
}

function refusal(request: AdmissionRequest, { policy, binding, message, reason }: Denial): StatusError {
  const bound = binding === undefined ? "" : ` with binding '${nameOf(binding)}'`;
  const text = `ValidatingAdmissionPolicy '${nameOf(policy)}'${bound} denied request: ${message}`;
  const { group, resource } = request.row;
  const { status } = forbidden({ group, resource }, refusedName(request), text, [{ message: text }]);
  const named = (reason === "" ? "Invalid" : reason) as StatusReason;
  return new StatusError({ ...status, reason: named, code: STATUS_CODES[named] ?? STATUS_CODES.Invalid });
}

/** One request on its way through the policies. */
class Dispatch {
  readonly denials: Denial[] = [];
  readonly audited: JsonObject[] = [];
  readonly #request: AdmissionRequest;
  readonly #parts: PolicyParts;
  readonly #selection: Selection;
  readonly #decisions: Decisions;
  readonly #turns: TimeSlicer;
  constructor(request: AdmissionRequest, parts: PolicyParts) {
    this.#request = request;
    this.#parts = parts;
    this.#selection = new Selection(request, parts);
    this.#decisions = new Decisions(parts.authorizers, request);
    this.#turns = new TimeSlicer(parts.clock);
  }

  async hook(hook: Hook): Promise<void> {
    const published = new Annotations(nameOf(hook.policy));
    for await (const found of this.#selection.of(hook)) {
      if (found.kind === "misconfigured") this.#misconfigured(found);
      else await this.#bound(found, published);
    }
    published.publish(this.#request);
  }

  async #bound(bound: Bound, published: Annotations): Promise<void> {
    const { policy, seen, params } = bound;
    if (params.length === 0) return;
    const { table } = this.#parts;
    const object = await inVersion(table, this.#request, seen, this.#request.object);
    const old = await inVersion(table, this.#request, seen, this.#request.old);
    const namespaceObject = exposedNamespace(await namespaceOf(this.#request, this.#selection.match.namespace));
    for (const param of params) {
      const subject = subjectOf(this.#request, seen, { object, old, params: param, namespaceObject });
      this.#apply(bound, await this.#verdict(policy, subject), published);
    }
  }
  #verdict(policy: KubeObject, subject: Subject): Promise<Verdict> {
    const { authorize } = this.#decisions;
    const compiled = validatingPolicy(policy);
    return this.#decisions.settled(() =>
      validate(compiled, subject, { authorize, ignoreErrors: ignoresErrors(policy), turns: this.#turns }),
    );
  }

  #apply({ policy, binding }: Bound, { decisions, annotations }: Verdict, published: Annotations): void {
    const actions = textsAt(specOf(binding), "validationActions");
    for (const [i, decision] of decisions.entries()) {
      if (decision.kind === "deny") for (const action of actions) this.#act(action, { policy, binding, decision, i });
    }
    for (const outcome of annotations) {
      if (outcome.kind === "publish") published.add(outcome.key, outcome.value);
      else if (outcome.kind === "error") this.denials.push({ policy, binding, message: outcome.why, reason: "" });
    }
  }
  #act(action: string, { policy, binding, decision, i }: Denied): void {
    const { message, reason } = decision;
    if (action === "Deny") this.denials.push({ policy, binding, message, reason });
    const names = `ValidatingAdmissionPolicy '${nameOf(policy)}' with binding '${nameOf(binding)}'`;
    if (action === "Warn") this.#request.warn(`Validation failed for ${names}: ${message}`);
    if (action === "Audit") this.audited.push(describeFailure(policy, binding, message, i));
  }

  #misconfigured({ policy, binding, why }: Misconfigured): void {
    if (!ignoresErrors(policy)) this.denials.push({ policy, binding, message: why, reason: "" });
  }
}
interface Denied extends Pick<Bound, "policy" | "binding"> {
  readonly decision: Extract<Decision, { kind: "deny" }>;
  readonly i: number;
}

const FAILURE_KEY = "validation.policy.admission.k8s.io/validation_failure";
function describeFailure(policy: KubeObject, binding: KubeObject, message: string, expressionIndex: number): JsonObject {
  const validationActions = [...textsAt(specOf(binding), "validationActions")];
  return { message, policy: nameOf(policy), binding: nameOf(binding), expressionIndex, validationActions };
}

/** Values of several bindings and parameters under one key are joined, without duplicates. */
class Annotations {
  readonly #policy: string;
  readonly #values = new Map<string, Set<string>>();
  constructor(policy: string) {
    this.#policy = policy;
  }
  add(key: string, value: string): void {
    const values = this.#values.get(key) ?? new Set();
    values.add(Buffer.from(value).subarray(0, ANNOTATION_BYTES_MAX).toString());
    this.#values.set(key, values);
  }
  publish(request: AdmissionRequest): void {
    for (const [key, values] of this.#values) request.annotate?.(`${this.#policy}/${key}`, [...values].join(", "));
  }
}
