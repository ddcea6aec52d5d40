import { expect, test } from "vitest";
import { stringify } from "yaml";
import { parseEncryption } from "../../../../src/control-plane/apiserver/encryption/index.ts";

const SECRET = Buffer.alloc(32, 7).toString("base64");
const IDENTITY = { identity: {} };
const rule = (resources: unknown, ...providers: readonly unknown[]) => ({ resources, providers });
const keyed = (kind: string, key: unknown) => rule(["secrets"], { [kind]: { keys: [key] } });
const kms = (more: object) => rule(["secrets"], { kms: { apiVersion: "v2", name: "k", endpoint: "unix:///run/kms.sock", ...more } });
const parse = (...resources: readonly unknown[]) =>
  parseEncryption(stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration", resources }), "enc.yaml");

test("resources, groups and all of them are named as in Kubernetes", () => {
  const rules = parse(rule(["secrets", "deployments.apps"], IDENTITY), rule(["*.apps", "*."], IDENTITY), rule(["*.*"], IDENTITY));
  expect(rules.flatMap(({ resources }) => resources.map(({ group, resource }) => `${resource}|${group}`))).toEqual([
    "secrets|",
    "deployments|apps",
    "*|apps",
    "*|",
    "*|*",
  ]);
});
test("a KMS provider waits three seconds unless it says otherwise", () => {
  expect(parse(kms({}))[0]?.providers).toEqual([{ kind: "kms", name: "k", socketPath: "/run/kms.sock", timeoutMs: 3_000 }]);
  expect(parse(kms({ timeout: "1.5s" }))[0]?.providers).toMatchObject([{ timeoutMs: 1_500 }]);
});

const AT = "enc.yaml: resources[0]";
test.each<[string, readonly unknown[], string]>([
  ["no rule", [], "enc.yaml: resources: name at least one"],
  ["an unknown key", [{ ...rule(["secrets"], IDENTITY), provider: 1 }], `${AT}: unknown key provider; known are resources, providers`],
  ["no resource", [rule([], IDENTITY)], `${AT}.resources: name at least one`],
  ["no provider", [rule(["secrets"])], `${AT}.providers: name at least one: a provider: identity, aesgcm`],
  ["a star alone", [rule(["*"], IDENTITY)], `${AT}.resources[0]: * is not clear: write *.* for all`],
  ["a kind", [rule(["Secret"], IDENTITY)], `${AT}.resources[0]: Secret: write it in lower case`],
  ["the other events", [rule(["events.events.k8s.io"], IDENTITY)], "write events"],
  ["a resource of all groups", [rule(["pods.*"], IDENTITY)], "one resource of all groups cannot be named"],
  ["a resource twice", [rule(["secrets", "secrets"], IDENTITY)], `${AT}.resources: secrets stands there twice`],
  ["a resource beside its group", [rule(["secrets", "*."], IDENTITY)], `${AT}.resources: secrets and *. overlap`],
  ["anything beside all", [rule(["*.*", "secrets"], IDENTITY)], "*.* and secrets overlap"],
  [
    "a rule behind a wider one",
    [rule(["*.apps"], IDENTITY), rule(["deployments.apps"], IDENTITY)],
    "enc.yaml: resources[1].resources[0]: deployments.apps is in *.apps of an earlier rule: move this rule",
  ],
  ["two providers in one", [rule(["secrets"], { ...IDENTITY, aesgcm: { keys: [] } })], "identity and aesgcm are two providers"],
  ["an empty provider", [rule(["secrets"], {})], `${AT}.providers[0]: write one of identity`],
  ["a key without a name", [keyed("aesgcm", { secret: SECRET })], "aesgcm.keys[0].name: give the key a name"],
  ["a key without text", [keyed("aescbc", { name: "a" })], "aescbc.keys[0].secret: write the key in base64: head -c 32"],
  ["a key in plain text", [keyed("aesgcm", { name: "a", secret: "secret words!" })], "secret: is not base64"],
  ["a short key", [keyed("secretbox", { name: "a", secret: "AAAA" })], "secret: has 3 bytes instead of 32"],
  ["KMS v1", [kms({ apiVersion: "v1" })], "kms.apiVersion: write v2"],
  ["a KMS over the network", [kms({ endpoint: "https://kms.example.com" })], "kms.endpoint: write the plugin's socket"],
  ["a KMS with a colon", [kms({ name: "a:b" })], 'kms.name: a:b must not contain ":"'],
  ["two KMS with one name", [kms({}), rule(["pods"], kms({}).providers[0])], "k is the name of another provider too"],
  ["a KMS that never waits", [kms({ timeout: "0s" })], "kms.timeout: write a duration above zero"],
])("refuses %s, and says what to write", (_, resources, message) => {
  expect(() => parse(...resources)).toThrow(message);
});
test("a refusal never shows a key", () => {
  expect(() => parse(keyed("aesgcm", { name: "a", secret: "c2VjcmV0" }))).toThrow(/^(?!.*c2VjcmV0).*has 6 bytes/);
});
test("a key that stands twice is refused: one of its values would be dropped", () => {
  const text = "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: []\nresources: []";
  expect(() => parseEncryption(text, "enc.yaml")).toThrow('enc.yaml: yaml: line 4: key "resources" already set in map: remove one');
});
