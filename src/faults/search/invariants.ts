import { type Activation, compile, DYN_DECL, environment, evaluate, fromJson, type Program } from "../../kube/cel/index.ts";
import type { Json } from "../../kube/meta/index.ts";
import { parseItem } from "./fields.ts";
import { type Change, type Finding, type Item, idOf, type Snapshot } from "./types.ts";

// Checks the user's invariants in `trimast try`, which tests a controller by injecting faults. An invariant is a CEL
// expression over the cluster's objects and keys that must be true at every revision.

/** This CEL variable maps the plain etcd keys, which are not API objects, to their values. */
const KEYS_VARIABLE = "keys";
/** An `Item` is either an API object or a plain etcd key. A plain key has this value as its `resource`. */
const PLAIN_KEY_RESOURCE = "";

export interface Invariants {
  readonly programs: readonly Program[];
  /** Maps each variable to its resource. */
  readonly variables: ReadonlyMap<string, string>;
}

/**
 * Compiles the expressions, or returns the compiler's error message. Each resource is a list variable with two names: for example,
 * "deployments.apps" is available as `deployments` and as `deployments_apps`.
 */
export function compileInvariants(expressions: readonly string[], resources: readonly string[]): Invariants | string {
  const names = resources.flatMap((resource) =>
    [resource.split(".")[0] ?? "", resource].map((name) => [name.replace(/[.-]/g, "_"), resource] as const),
  );
  // If two resources have the same plural, the first one gets it. The list is reversed because a Map keeps the last duplicate.
  const variables = new Map([...names.toReversed(), [KEYS_VARIABLE, PLAIN_KEY_RESOURCE]]);
  const celEnvironment = environment({ variables: Object.fromEntries([...variables.keys()].map((name) => [name, DYN_DECL])) });
  const compiled = expressions.map((expression) => compile(expression, celEnvironment));
  const failed = compiled.find((one) => one.kind === "errors");
  return failed?.text ?? { programs: compiled.flatMap((one) => (one.kind === "program" ? [one.program] : [])), variables };
}

/** Follows the history, and evaluates the invariants after each revision that changed what they read. */
export class InvariantChecker {
  readonly #invariants: Invariants;
  readonly #items: Map<string, Item>;
  readonly #parsedItems = new WeakMap<Item, Json>();

  constructor(invariants: Invariants, start: Snapshot) {
    this.#invariants = invariants;
    this.#items = new Map(start);
  }

  /** Returns the first violation. `changes` must consist of whole revisions, in order. */
  check(changes: readonly Change[]): Finding | undefined {
    const { programs, variables } = this.#invariants;
    const changedResources = new Set<string>();
    const readsChangedResource = ({ references }: Program): boolean =>
      [...references].some((variable) => changedResources.has(variables.get(variable) ?? variable));

    for (const [i, { revision, item, isGone }] of changes.entries()) {
      if (isGone) this.#items.delete(idOf(item));
      else this.#items.set(idOf(item), item);
      changedResources.add(item.resource);

      const isLastOfRevision = changes[i + 1]?.revision !== revision;
      if (!isLastOfRevision) continue;
      for (const program of programs.filter(readsChangedResource)) {
        const problem = this.#findViolation(program);
        if (problem !== undefined)
          return {
            kind: "invariant",
            text: `${program.expression} ${problem} at revision ${revision}, a change of ${idOf(item)}`,
            differences: [],
          };
      }
      changedResources.clear();
    }
    return undefined;
  }

  #findViolation(program: Program): string | undefined {
    const activation: Activation = Object.fromEntries(
      [...program.references].map((name) => [name, () => fromJson(this.#resolveVariable(name))]),
    );
    const result = evaluate(program, activation);
    if (result.kind === "error") return `cannot be evaluated (${result.message})`;
    if (result.value === true) return undefined;
    return result.value === false ? "is false" : "is not a boolean";
  }
  #resolveVariable(variable: string): Json {
    const resource = this.#invariants.variables.get(variable);
    const items = [...this.#items.values()].filter((item) => item.resource === resource);
    if (variable === KEYS_VARIABLE) return Object.fromEntries(items.map(({ name, text }) => [name, text]));
    return items.map((item) => {
      const value = this.#parsedItems.get(item) ?? (parseItem(item) as Json);
      this.#parsedItems.set(item, value);
      return value;
    });
  }
}
