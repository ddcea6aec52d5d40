import type { Family } from "../../../lib/base/index.ts";
import type { ResourceRow } from "../resources/index.ts";
import { AdmissionTimes } from "./times.ts";
import type { AdmissionPlugin, AdmissionRequest, WriteKind } from "./types.ts";

type Admitting = Required<Pick<AdmissionPlugin, "admit">>;
type Validating = Required<Pick<AdmissionPlugin, "validate">>;
/** The plugins that handle one kind of write, in their order. */
interface Concerned {
  readonly admitting: readonly Admitting[];
  readonly validating: readonly Validating[];
}

interface Writes {
  readonly operations?: readonly AdmissionRequest["operation"][];
  readonly subresources?: readonly string[];
}
/**
 * Builds a plugin's `concerns`: resources as "group/resource", and their operations and subresources. The default is the creation of
 * objects.
 */
export const matchResources =
  (resources: readonly string[], { operations = ["CREATE"], subresources = [""] }: Writes = {}) =>
  ({ row: { group, resource }, subresource, operation }: WriteKind): boolean =>
    resources.includes(`${group}/${resource}`) && subresources.includes(subresource) && operations.includes(operation);

/**
 * All plugins in their order. Most handle only a few kinds, so the chain selects the plugins once per kind of write, not for each request.
 */
export class AdmissionChain {
  readonly #plugins: readonly AdmissionPlugin[];
  /** A custom kind's row is another one when its definition changes. */
  readonly #byRow = new WeakMap<ResourceRow, Map<string, Concerned>>();
  readonly #times: AdmissionTimes;
  constructor(plugins: readonly AdmissionPlugin[], nowMs: () => number) {
    this.#plugins = plugins;
    this.#times = new AdmissionTimes(nowMs);
  }
  families(): readonly Family[] {
    return [this.#times.family()];
  }

  about(writes: WriteKind): Concerned {
    const { row, subresource, operation } = writes;
    const ofRow = this.#byRow.get(row) ?? new Map<string, Concerned>();
    this.#byRow.set(row, ofRow);
    const key = subresource === "" ? operation : `${operation}/${subresource}`;
    const known = ofRow.get(key);
    if (known !== undefined) return known;
    const all = this.#plugins.filter((plugin) => plugin.concerns?.(writes) ?? true);
    const made = {
      admitting: all.flatMap((plugin) => {
        const { name, admit } = plugin;
        return admit === undefined ? [] : [{ admit: this.#times.timed(name, "admit", operation, admit.bind(plugin)) }];
      }),
      validating: all.flatMap((plugin) => {
        const { name, validate } = plugin;
        return validate === undefined ? [] : [{ validate: this.#times.timed(name, "validate", operation, validate.bind(plugin)) }];
      }),
    };
    ofRow.set(key, made);
    return made;
  }
}
