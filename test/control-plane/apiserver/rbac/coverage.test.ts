import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lackingRules } from "../../../../src/control-plane/apiserver/rbac/coverage.ts";
import { allowsPath, allowsResource, type PolicyRule } from "../../../../src/control-plane/apiserver/rbac/rules.ts";

const some = (...values: readonly string[]) => fc.uniqueArray(fc.constantFrom(...values), { maxLength: 3 });
const rule = fc.record({
  verbs: some("get", "list", "*"),
  apiGroups: some("", "apps", "*"),
  resources: some("pods", "pods/log", "*/log", "*"),
  resourceNames: some("a", "b"),
  nonResourceURLs: fc.constant([] as string[]),
});

/** Every combination by itself, asked as a request would be. */
function naive(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): ReadonlySet<string> {
  const lacking = new Set<string>();
  for (const w of wanted)
    for (const verb of w.verbs)
      for (const group of w.apiGroups)
        for (const resource of w.resources)
          for (const name of w.resourceNames.length === 0 ? [undefined] : w.resourceNames) {
            const [kind = "", subresource = ""] = resource.split("/");
            const fits = (h: PolicyRule) =>
              (name !== undefined || h.resourceNames.length === 0) &&
              (resource.startsWith("*") ? h.resources.includes("*") || h.resources.includes(resource) : true) &&
              allowsResource(h, { verb, group, resource: kind, subresource, name: name ?? "" });
            if (!held.some(fits)) lacking.add(JSON.stringify([verb, group, resource, name]));
          }
  return lacking;
}

test("rights are lacking exactly where a request would be refused", async () => {
  await fc.assert(
    fc.property(fc.array(rule, { maxLength: 4 }), fc.array(rule, { maxLength: 3 }), (held, wanted) => {
      const lacking = lackingRules(held, wanted).flatMap(({ verbs, apiGroups: [group], resources: [resource], resourceNames: [name] }) =>
        verbs.map((verb) => JSON.stringify([verb, group, resource, name])),
      );
      expect(new Set(lacking)).toEqual(naive(held, wanted));
    }),
  );
});

test("nonResourceURLs match exactly, by prefix or by *", () => {
  const paths = (...nonResourceURLs: string[]): PolicyRule => ({
    ...{ verbs: ["get"], apiGroups: [], resources: [], resourceNames: [] },
    nonResourceURLs,
  });
  expect(lackingRules([paths("/healthz*")], [paths("/healthz/ping")])).toEqual([]);
  expect(lackingRules([paths("/healthz*")], [paths("/healthz", "/metrics")])).toEqual([paths("/metrics")]);
  expect(allowsPath(paths("/healthz*"), "get", "/healthz/ping")).toBe(true);
});

test("a role of a billion combinations is answered, with a list that somebody can read", () => {
  const values = (prefix: string) => Array.from({ length: 1_000 }, (_, i) => `${prefix}${i}`);
  const wanted = { verbs: values("v"), apiGroups: values("g"), resources: values("r"), resourceNames: [], nonResourceURLs: [] };
  const held = { ...wanted, verbs: values("v").slice(1) };
  expect(lackingRules([wanted], [wanted])).toEqual([]);
  const lacking = lackingRules([held], [wanted]);
  expect(lacking[0]).toEqual({ verbs: ["v0"], apiGroups: ["g0"], resources: ["r0"], resourceNames: [], nonResourceURLs: [] });
  expect(JSON.stringify(lacking).length).toBeLessThan(1_000_000);
});
