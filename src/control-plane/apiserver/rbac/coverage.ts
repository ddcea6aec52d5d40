import { listKey } from "../../../lib/base/index.ts";
import { LACKING_CHARACTERS_MAX } from "./limits.ts";
import type { PolicyRule } from "./rules.ts";

/**
 * The permissions of `wanted` that no rule of `held` grants, as rules that differ in more than their verbs. A rule stands for each
 * combination of its verbs, groups, resources and names, and each must be granted. Values that the same rules grant are checked together,
 * so the cost does not grow with the number of combinations.
 */
export function lackingRules(holds: readonly PolicyRule[], wanted: readonly PolicyRule[]): readonly PolicyRule[] {
  const held = holds.map(heldRule);
  const lacking = new Lacking();
  for (const rule of wanted) {
    const verbs = classesOf(held, rule.verbs, (h, verb) => has(h.verbs, verb));
    const urls = classesOf(held, rule.nonResourceURLs, urlFits);
    for (const url of urls) lacking.add([url], lackingVerbs([url], verbs), ([u]) => ({ ...NOTHING, nonResourceURLs: [u as string] }));
    const groups = classesOf(held, rule.apiGroups, (h, group) => has(h.apiGroups, group));
    const resources = classesOf(held, rule.resources, resourceFits);
    const names = rule.resourceNames.length === 0 ? [anyName(held)] : classesOf(held, rule.resourceNames, nameFits);
    for (const group of groups)
      for (const resource of resources)
        for (const name of names) {
          const place = [group, resource, name];
          lacking.add(place, lackingVerbs(place, verbs), ([g, r, n]) => ({
            ...NOTHING,
            apiGroups: [g as string],
            resources: [r as string],
            resourceNames: n === undefined ? [] : [n],
          }));
        }
  }
  return lacking.rules();
}

/** Looked up by each value that is wanted. */
type HeldRule = { readonly [Field in keyof PolicyRule]: ReadonlySet<string> };
const heldRule = (rule: PolicyRule): HeldRule => ({
  verbs: new Set(rule.verbs),
  apiGroups: new Set(rule.apiGroups),
  resources: new Set(rule.resources),
  resourceNames: new Set(rule.resourceNames),
  nonResourceURLs: new Set(rule.nonResourceURLs),
});

/** Values of one field that the same held rules allow. */
interface Class {
  readonly values: readonly (string | undefined)[];
  /** Numbers of those held rules. */
  readonly by: ReadonlySet<number>;
}

function classesOf(
  held: readonly HeldRule[],
  values: readonly string[],
  fits: (rule: HeldRule, value: string) => boolean,
): readonly Class[] {
  const classes = new Map<string, { readonly values: string[]; readonly by: ReadonlySet<number> }>();
  for (const value of new Set(values)) {
    const by = held.flatMap((rule, i) => (fits(rule, value) ? [i] : []));
    const key = by.join();
    const known = classes.get(key);
    if (known) known.values.push(value);
    else classes.set(key, { values: [value], by: new Set(by) });
  }
  return [...classes.values()];
}
/** A rule without names is about all of them: only rules without names give that. */
const anyName = (held: readonly HeldRule[]): Class => ({
  values: [undefined],
  by: new Set(held.flatMap((rule, i) => (rule.resourceNames.size === 0 ? [i] : []))),
});

const has = (list: ReadonlySet<string>, value: string): boolean => list.has("*") || list.has(value);
const resourceFits = (rule: HeldRule, resource: string): boolean =>
  has(rule.resources, resource) || (resource.includes("/") && rule.resources.has(`*/${resource.split("/")[1]}`));
const nameFits = (rule: HeldRule, name: string): boolean => rule.resourceNames.size === 0 || rule.resourceNames.has(name);
const urlFits = (rule: HeldRule, url: string): boolean =>
  [...rule.nonResourceURLs].some((h) => h === "*" || h === url || (h.endsWith("*") && url.startsWith(h.slice(0, -1))));

function lackingVerbs(place: readonly Class[], verbs: readonly Class[]): readonly string[] {
  const [first, ...rest] = place as [Class, ...Class[]];
  const by = [...first.by].filter((i) => rest.every((c) => c.by.has(i)));
  return verbs.flatMap((c) => (by.some((i) => c.by.has(i)) ? [] : (c.values as readonly string[])));
}

const NOTHING: PolicyRule = { verbs: [], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: [] };

/** Rules that differ in their verbs alone are one. */
class Lacking {
  readonly #rules = new Map<string, { readonly rule: PolicyRule; readonly verbs: Set<string> }>();
  #characters = 0;

  add(place: readonly Class[], verbs: readonly string[], ruleOf: (values: readonly (string | undefined)[]) => PolicyRule): void {
    if (verbs.length === 0) return;
    for (const values of combinations(place.map((c) => c.values))) {
      if (this.#characters > LACKING_CHARACTERS_MAX) return;
      const rule = ruleOf(values);
      const key = listKey([rule.apiGroups, rule.resources, rule.resourceNames, rule.nonResourceURLs].map(listKey));
      const known = this.#rules.get(key) ?? { rule, verbs: new Set() };
      this.#rules.set(key, known);
      for (const verb of verbs) known.verbs.add(verb);
      this.#characters += key.length + verbs.reduce((sum, verb) => sum + verb.length, 0);
    }
  }
  rules(): readonly PolicyRule[] {
    return [...this.#rules.values()].map(({ rule, verbs }) => ({ ...rule, verbs: [...verbs] }));
  }
}

/** One value of each list, in order, one combination at a time. */
function* combinations(lists: readonly (readonly (string | undefined)[])[]): Generator<readonly (string | undefined)[]> {
  const [first, ...rest] = lists;
  if (first === undefined) return void (yield []);
  for (const value of first) for (const more of combinations(rest)) yield [value, ...more];
}
