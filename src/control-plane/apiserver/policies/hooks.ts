import type { KubeObject } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { AdmissionReader, AdmissionRequest } from "../admission/index.ts";
import type { Authorizer } from "../chain/index.ts";
import type { ResourceRow, ResourceTable } from "../resources/index.ts";
import { REVIEW_RESOURCES } from "../validation/index.ts";
import { GROUP, nameOf, specOf, textAt } from "./read.ts";

export interface PolicyParts {
  readonly reader: AdmissionReader;
  readonly table: ResourceTable;
  /** All that a request is asked. */
  readonly authorizers: readonly Authorizer[];
  readonly clock: Clock;
  /** Incremented whenever a policy or a binding is written or deleted. */
  readonly changes: () => number;
  readonly staticObjects?: StaticObjects | undefined;
}
/** Returns the objects of one kind that come from files, sorted by name. */
export type StaticObjects = (kind: string) => readonly KubeObject[];

export interface Hook {
  readonly policy: KubeObject;
  readonly bindings: readonly KubeObject[];
  readonly isStatic: boolean;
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
  /** Policies of the API do not apply to policies, so that a bad one can always be deleted. Those from files do, and come first. */
  async applyingTo({ group, resource }: ResourceRow): Promise<readonly Hook[]> {
    const at = this.#parts.changes();
    if (this.#known?.at !== at) this.#known = { at, all: await listHooks(this.#parts, this.#which) };
    const { all } = this.#known;
    return group === GROUP && !resource.endsWith("webhookconfigurations") ? all.filter(({ isStatic }) => isStatic) : all;
  }
}

async function listHooks({ reader, staticObjects = () => [] }: PolicyParts, which: Which): Promise<readonly Hook[]> {
  const kind = which === "mutating" ? "MutatingAdmissionPolicy" : "ValidatingAdmissionPolicy";
  const fromFiles = bindPolicies(staticObjects(kind), staticObjects(`${kind}Binding`), true);
  const bindings = await reader.list(GROUP, `${which}admissionpolicybindings`, "");
  const policies = bindings.length === 0 ? [] : await reader.list(GROUP, `${which}admissionpolicies`, "");
  return [...fromFiles, ...bindPolicies(policies, bindings, false)];
}

function bindPolicies(policies: readonly KubeObject[], bindings: readonly KubeObject[], isStatic: boolean): readonly Hook[] {
  const byPolicy = Map.groupBy(bindings, (binding) => textAt(specOf(binding), "policyName"));
  return policies.flatMap((policy) => {
    const bound = byPolicy.get(nameOf(policy));
    return bound === undefined ? [] : [{ policy, bindings: bound, isStatic }];
  });
}

export const isReview = ({ group, resource }: ResourceRow): boolean => REVIEW_RESOURCES.has(`${resource}.${group}`);

export const ignoresErrors = (policy: KubeObject): boolean => specOf(policy)["failurePolicy"] === "Ignore";
/** What a refusal calls the object. */
export function refusedName({ name, object }: AdmissionRequest): string {
  return name || object?.metadata.name || object?.metadata.generateName || "Unknown";
}
