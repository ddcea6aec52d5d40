import type { KubeObject } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { AdmissionReader, AdmissionRequest } from "../admission/index.ts";
import type { Authorizer } from "../chain/index.ts";
import type { ResourceRow, ResourceTable } from "../resources/index.ts";
import { GROUP, nameOf, specOf, textAt } from "./read.ts";

export interface PolicyParts {
  readonly reader: AdmissionReader;
  readonly table: ResourceTable;
  /** All that a request is asked. */
  readonly authorizers: readonly Authorizer[];
  readonly clock: Clock;
  /** Incremented whenever a policy or a binding is written or deleted. */
  readonly changes: () => number;
}
export interface Hook {
  readonly policy: KubeObject;
  readonly bindings: readonly KubeObject[];
}

type Which = "validating" | "mutating";

/**
 * The policies that have bindings, by name. A policy applies as soon as it is visible. While no policy changes, requests without a matching
 * one are handled synchronously.
 */
export class Hooks {
  readonly #parts: PolicyParts;
  readonly #which: Which;
  #known: { readonly at: number; readonly all: readonly Hook[] } | undefined;
  constructor(parts: PolicyParts, which: Which) {
    this.#parts = parts;
    this.#which = which;
  }
  get areNone(): boolean {
    return this.#known?.all.length === 0 && this.#known.at === this.#parts.changes();
  }
  async now(): Promise<readonly Hook[]> {
    const at = this.#parts.changes();
    if (this.#known?.at !== at) this.#known = { at, all: await hooksOf(this.#parts.reader, this.#which) };
    return this.#known.all;
  }
}
async function hooksOf(reader: AdmissionReader, which: Which): Promise<readonly Hook[]> {
  const bindings = await reader.list(GROUP, `${which}admissionpolicybindings`, "");
  if (bindings.length === 0) return [];
  const byPolicy = new Map<string, KubeObject[]>();
  for (const binding of bindings) {
    const name = textAt(specOf(binding), "policyName");
    const others = byPolicy.get(name);
    if (others === undefined) byPolicy.set(name, [binding]);
    else others.push(binding);
  }
  const policies = await reader.list(GROUP, `${which}admissionpolicies`, "");
  return policies.flatMap((policy) => {
    const bound = byPolicy.get(nameOf(policy));
    return bound === undefined ? [] : [{ policy, bindings: bound }];
  });
}

/**
 * Policies do not apply to policies, so that a bad one can always be deleted. Reviews are exempt too: otherwise access decisions would
 * depend on themselves.
 */
const EXEMPT = new Set([
  `${GROUP}/validatingadmissionpolicies`,
  `${GROUP}/validatingadmissionpolicybindings`,
  `${GROUP}/mutatingadmissionpolicies`,
  `${GROUP}/mutatingadmissionpolicybindings`,
  "authentication.k8s.io/selfsubjectreviews",
  "authentication.k8s.io/tokenreviews",
  "authorization.k8s.io/localsubjectaccessreviews",
  "authorization.k8s.io/selfsubjectaccessreviews",
  "authorization.k8s.io/selfsubjectrulesreviews",
  "authorization.k8s.io/subjectaccessreviews",
]);
export const isExempt = ({ group, resource }: ResourceRow): boolean => EXEMPT.has(`${group}/${resource}`);

export const ignoresErrors = (policy: KubeObject): boolean => specOf(policy)["failurePolicy"] === "Ignore";
/** What a refusal calls the object. */
export function refusedName({ name, object }: AdmissionRequest): string {
  return name || object?.metadata.name || object?.metadata.generateName || "Unknown";
}
