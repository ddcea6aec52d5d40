// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { kindSchema } from "../../../../src/kube/schema/index.ts";
import { CONTAINER_FIELDS } from "./container-fields.ts";
import type { Outcome, Outcomes } from "./outcomes.ts";
import { POD_FIELDS } from "./pod-fields.ts";
import { type TypeField, typesBelow } from "./types.ts";
import { VOLUME_FIELDS } from "./volume-fields.ts";
import { WatchedNode } from "./watched-node.ts";

const OUTCOMES: Readonly<Record<string, Outcomes>> = { ...POD_FIELDS, ...CONTAINER_FIELDS, ...VOLUME_FIELDS };
const KINDS = [
  kindSchema({ group: "", version: "v1", kind: "Pod" }),
  kindSchema({ group: "storage.k8s.io", version: "v1", kind: "CSIDriver" }),
];

/** Fields that somebody has to decide on: not what is inside one that is refused, ignored or decided elsewhere. */
function fieldsOf(): readonly TypeField[] {
  const types = new Map(KINDS.flatMap((kind) => [...typesBelow(kind, "spec")]));
  const found = new Map<string, readonly TypeField[]>();
  const visit = (type: string): void => {
    if (found.has(type)) return;
    const fields = types.get(type) ?? [];
    found.set(type, fields);
    for (const { name, below } of fields) {
      const outcome = OUTCOMES[type]?.[name];
      const isWhole =
        outcome?.kind === "elsewhere" ||
        outcome?.kind === "as Kubernetes" ||
        (outcome?.kind === "refused" && outcome.why.includes("driver"));
      if (!isWhole) for (const one of below) visit(one);
    }
  };
  visit("PodSpec");
  visit("CSIDriverSpec");
  return [...found.values()].flat();
}
const FIELDS = fieldsOf();

const LOGIN = JSON.stringify({ auths: { "registry.example": { username: "u", password: "p" } } });
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const AT_ONCE = 8;
let node: WatchedNode;
beforeAll(async () => {
  const secrets = "/api/v1/namespaces/default/secrets";
  const maps = "/api/v1/namespaces/default/configmaps";
  node = await WatchedNode.open([
    { path: maps, body: { metadata: { name: "conf" }, data: { key: "value", other: "more" } } },
    { path: maps, body: { metadata: { name: "more" }, data: { key: "another" } } },
    { path: secrets, body: { metadata: { name: "hidden" }, data: { key: base64("secret") } } },
    {
      path: secrets,
      body: { metadata: { name: "login" }, type: "kubernetes.io/dockerconfigjson", data: { ".dockerconfigjson": base64(LOGIN) } },
    },
  ]);
  const specs = FIELDS.flatMap(({ type, name }) => {
    const outcome = OUTCOMES[type]?.[name];
    if (outcome?.kind === "seen") return [outcome.beside, outcome.spec];
    return outcome?.kind === "refused" ? [outcome.spec] : [];
  });
  // All at once: most of the time is spent waiting. What fails is told by the field's own test.
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < specs.length) await node.see(specs[next++] as object).catch(() => {});
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
});
afterAll(() => node.stop());

test("each field has an outcome, and no outcome is for a field that is gone", () => {
  const there = FIELDS.map(({ type, name }) => `${type}.${name}`).sort();
  const decided = Object.entries(OUTCOMES).flatMap(([type, outcomes]) => Object.keys(outcomes).map((name) => `${type}.${name}`));
  expect(decided.sort()).toEqual(there);
});

test.each(
  FIELDS.flatMap(({ type, name }) => {
    const outcome = OUTCOMES[type]?.[name];
    return outcome === undefined ? [] : [{ field: `${type}.${name}`, name, outcome }];
  }),
)("$field", async ({ name, outcome }) => check(name, outcome));

test("two pods alike are treated alike: what differs is the field's doing", async () => {
  const spec = {
    volumes: [{ name: "v", configMap: { name: "conf" } }],
    containers: [{ name: "c", image: "i", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
  };
  const [one, two] = [await node.see(spec), await node.see({ ...spec, restartPolicy: "Always", dnsPolicy: "ClusterFirst" })];
  expect(two.text).toBe(one.text);
});

async function check(name: string, outcome: Outcome): Promise<void> {
  switch (outcome.kind) {
    case "seen": {
      const [withIt, without] = await Promise.all([node.see(outcome.spec), node.see(outcome.beside)]);
      expect(withIt.text).not.toBe(without.text);
      return;
    }
    case "refused": {
      const { text, isReady } = await node.see(outcome.spec);
      expect(text).toContain(outcome.why);
      expect(isReady).toBe(false);
      return;
    }
    case "elsewhere":
    case "tested":
      expect(mentions(outcome.by, name), `${outcome.by} says ${name}`).toBe(true);
      return;
    case "as Kubernetes":
      expect(outcome.why).not.toBe("");
  }
}
function mentions(place: string, name: string): boolean {
  if (statSync(place).isFile()) return new RegExp(`\\b${name}\\b`).test(readFileSync(place, "utf8"));
  return readdirSync(place).some((inner) => mentions(join(place, inner), name));
}
