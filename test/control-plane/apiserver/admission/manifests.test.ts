import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { readAdmissionConfig } from "../../../../src/master/process/api/admission.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { serveWebhook } from "../../../kit/webhook.ts";
import { answering, patching, rule } from "./webhooks/kit.ts";

const apiVersion = "admissionregistration.k8s.io/v1";
const NAME = "guard.static.k8s.io";
const POLICIES = "ValidatingAdmissionPolicy";
const policy = (spec: object = {}, name = NAME) => ({
  apiVersion,
  kind: POLICIES,
  metadata: { name },
  spec: {
    matchConstraints: { resourceRules: [rule("configmaps"), rule("validatingadmissionpolicybindings")] },
    validations: [{ expression: "!object.metadata.name.startsWith('bad')", message: "no bad names" }],
    ...spec,
  },
});
const binding = (spec: object = {}, name = NAME) => ({
  apiVersion,
  kind: `${POLICIES}Binding`,
  metadata: { name },
  spec: { policyName: NAME, validationActions: ["Deny"], ...spec },
});
const webhooks = (clientConfig: object, name = NAME, rules = [rule("configmaps"), rule("validatingwebhookconfigurations")]) => ({
  apiVersion,
  kind: "MutatingWebhookConfiguration",
  metadata: { name },
  webhooks: [{ name: "a.example.com", clientConfig, rules, admissionReviewVersions: ["v1"], sideEffects: "None" }],
});
const documents = (...objects: readonly object[]): string => objects.map((object) => JSON.stringify(object)).join("\n---\n");

function configure(plugin: string, files: Record<string, string>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), "manifests-"));
  onTestFinished(() => folder.remove());
  const staticManifestsDir = join(folder.path, "static");
  mkdirSync(join(staticManifestsDir, "folder.yaml"), { recursive: true });
  const write = (name: string, text: string) => writeFileSync(join(staticManifestsDir, name), text);
  for (const [name, text] of Object.entries(files)) write(name, text);
  const admissionConfig = join(folder.path, "admission.json");
  const plugins = [{ name: plugin, configuration: { staticManifestsDir } }];
  writeFileSync(admissionConfig, JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "AdmissionConfiguration", plugins }));
  return { admission: readAdmissionConfig({ admissionConfig }), write };
}

async function open(options: Parameters<typeof openSecureApi>[0]) {
  const server = await openSecureApi(options);
  onTestFinished(() => server.stop());
  return server.as("admin", ["system:masters"]);
}

test("a policy from a file guards objects and the API's own policies, and a wrong change leaves it in force", async () => {
  const list = { apiVersion: "v1", kind: "List", items: [binding()] };
  const files = {
    "a.YAML": `\uFEFF# The policy.\r\n${documents(policy())}\r\n---\r\n`,
    "b.json": documents(list),
    "c.txt": "?",
    "d.yml": "",
  };
  const { admission, write } = configure(POLICIES, files);
  const client = await open({ admission });
  const create = (name: string) => client.resource(RESOURCES.configMaps, "default").create({ metadata: { name } });
  await create("good");
  await expect(create("bad")).rejects.toThrow(`'${NAME}' with binding '${NAME}' denied request: no bad names`);
  await expect(client.apply(binding({ policyName: "other" }, "bad"))).rejects.toThrow("no bad names");
  await expect(client.apply(policy())).rejects.toThrow("reserved for static manifest-based configurations");

  const [directory] = admission.manifests ?? [];
  write("a.YAML", "");
  expect(() => directory?.use(directory.read())).toThrow("which is not in this folder");
  await expect(create("bad")).rejects.toThrow("no bad names");
  write("b.json", "");
  directory?.use(directory.read());
  await create("bad");
});

test("a webhook from a file comes first, and alone sees the API's configurations", async () => {
  const signing = (label: string) =>
    serveWebhook((asked) => answering(asked, patching({ op: "add", path: "/metadata/labels", value: { last: label } })));
  const [fromFile, fromApi] = await Promise.all([signing("file"), signing("api")]);
  for (const webhook of [fromFile, fromApi]) onTestFinished(() => webhook.stop());
  const reach = ({ url, caBundle }: typeof fromFile) => ({ url, caBundle });
  const client = await open(configure("MutatingAdmissionWebhook", { "a.yaml": documents(webhooks(reach(fromFile))) }));
  await client.apply(webhooks(reach(fromApi), "a"));

  const map = await client.resource(RESOURCES.configMaps, "default").create({ metadata: { name: "m" } });
  const configuration = await client.resource(RESOURCES.validatingWebhookConfigurations).create({ metadata: { name: "v" } });
  expect([map.metadata.labels, configuration.metadata.labels]).toEqual([{ last: "api" }, { last: "file" }]);
});

test("no webhook is asked about a review", async () => {
  const client = await open({});
  await client.apply(webhooks({ url: "https://127.0.0.1:1" }, "all", [rule("*", { operations: ["CREATE"], scope: "Cluster" })]));
  await expect(client.resource(RESOURCES.namespaces).create({ metadata: { name: "n" } })).rejects.toThrow("failed calling webhook");
  const path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
  expect(await client.json({ method: "POST", path, body: {} })).toMatchObject({ status: { userInfo: { username: "admin" } } });
});

test.each<[string, string, string]>([
  [POLICIES, documents(policy({}, "guard")), 'must have a name that ends with ".static.k8s.io"'],
  [POLICIES, documents(policy(), policy()), "a.yaml already"],
  [POLICIES, documents(binding()), "which is not in this folder"],
  [POLICIES, documents(policy({ paramKind: { apiVersion: "v1", kind: "ConfigMap" } })), "spec.paramKind is not supported"],
  [POLICIES, documents(policy(), binding({ paramRef: { name: "p", parameterNotFoundAction: "Deny" } })), "spec.paramRef is not supported"],
  [POLICIES, documents(policy({ validations: [{ expression: "1 +" }] })), "compilation failed"],
  [POLICIES, documents(policy({ validation: [] })), 'unknown field "spec.validation"'],
  [POLICIES, documents(webhooks({ url: "https://example.com" })), "this folder takes only"],
  [POLICIES, "a: [", "invalid YAML"],
  [POLICIES, "text", "must be an object"],
  ["MutatingAdmissionWebhook", documents(webhooks({ service: { namespace: "a", name: "b" } })), "clientConfig.service is not supported"],
])("%s refuses a folder, case %#", (plugin, text, why) => {
  expect(() => configure(plugin, { "a.yaml": text })).toThrow(why);
});
