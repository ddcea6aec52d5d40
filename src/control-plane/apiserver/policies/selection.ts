import type { KubeObject } from "../../../kube/meta/index.ts";
import type { AdmissionRequest } from "../admission/index.ts";
import type { Hook, PolicyParts } from "./hooks.ts";
import { type MatchParts, matches, type Seen } from "./matching.ts";
import { type ParamSource, paramSource, paramsOf } from "./params.ts";
import { objectAt, specOf } from "./read.ts";
import { matchParts } from "./subject.ts";

/** A binding that applies to the request, with its parameters. */
export interface Bound {
  readonly kind: "bound";
  readonly policy: KubeObject;
  readonly binding: KubeObject;
  readonly seen: Seen;
  readonly params: readonly (KubeObject | undefined)[];
}
/** A policy, or one of its bindings, that is misconfigured for this request. */
export interface Misconfigured {
  readonly kind: "misconfigured";
  readonly policy: KubeObject;
  readonly binding: KubeObject | undefined;
  readonly why: string;
}
type Selected = Bound | Misconfigured;

/** Selects the policies, bindings and parameters that apply to a request. */
export class Selection {
  readonly match: MatchParts;
  readonly #request: AdmissionRequest;
  readonly #parts: PolicyParts;
  constructor(request: AdmissionRequest, parts: PolicyParts) {
    this.match = matchParts(parts.table, parts.reader);
    this.#request = request;
    this.#parts = parts;
  }

  /** Returns bindings one by one, so that each is evaluated before the next one is read. */
  async *of({ policy, bindings }: Hook): AsyncGenerator<Selected> {
    const spec = specOf(policy);
    const match = await matches(this.#request, objectAt(spec, "matchConstraints") ?? {}, this.match);
    if (match.kind === "no") return;
    if (match.kind === "error") return yield misconfigured(policy, undefined, match.why);
    const source = paramSource(spec, this.#parts.table);
    if (source.kind === "unknown") return yield misconfigured(policy, undefined, source.why);
    for (const binding of bindings) {
      const selected = await this.#binding(policy, binding, match.seen, source);
      if (selected !== undefined) yield selected;
    }
  }
  /** undefined: the binding does not mean the request. */
  async #binding(
    policy: KubeObject,
    binding: KubeObject,
    seen: Seen,
    source: Exclude<ParamSource, { kind: "unknown" }>,
  ): Promise<Selected | undefined> {
    const spec = specOf(binding);
    const resources = objectAt(spec, "matchResources");
    if (resources !== undefined) {
      const match = await matches(this.#request, resources, this.match);
      if (match.kind === "no") return undefined;
      if (match.kind === "error") return misconfigured(policy, binding, match.why);
    }
    const params = await paramsOf(source, objectAt(spec, "paramRef"), this.#request.namespace, this.#parts.reader);
    if (params.kind === "error") return misconfigured(policy, binding, params.why);
    return { kind: "bound", policy, binding, seen, params: params.params };
  }
}

function misconfigured(policy: KubeObject, binding: KubeObject | undefined, why: string): Misconfigured {
  const what = binding === undefined ? "policy" : "binding";
  return { kind: "misconfigured", policy, binding, why: `failed to configure ${what}: ${why}` };
}
