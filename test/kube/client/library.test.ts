// Tests the public API of `trimast/client`. `npm run check` verifies the lines that must not compile.
// Tier change: it is too slow for the quick tier.
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, expectTypeOf, test, vi } from "vitest";
import {
  type ApiObject,
  type ConfigMap,
  connectCluster,
  type Deployment,
  defineResource,
  definitionOf,
  findCluster,
  httpsTransport,
  type Input,
  isConflict,
  isNotFound,
  KubeconfigError,
  type kinds,
  type PodSpec,
  RESOURCES,
  type ResourceClient,
  RestClient,
  type Sendable,
  StatusError,
} from "../../../src/library/entries/client.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { folderFor } from "../../kit/folder.ts";

const folder = folderFor("trimast-library-");
function write(name: string, content: string | object): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
  return path;
}

describe("against a cluster", () => {
  let cluster: TestCluster;
  let client: RestClient;
  beforeAll(async () => {
    cluster = await startCluster();
    client = cluster.client;
  });
  afterAll(() => cluster.stop());
  const map = (name: string, more: object = {}) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, ...more });

  test("objects that are declared as Sendable or Input can be written, and a missing name is an error", async () => {
    const deployments = client.resource(RESOURCES.deployments, "default");
    const labels = { app: "declared" };
    const spec = {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } },
    };
    const sendable: Sendable<Deployment> = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "sendable", labels: null },
      spec,
    };
    const input: Input<Deployment> = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "input" }, spec };
    const written = [
      [await deployments.create(sendable), await deployments.create(input)],
      [await deployments.update(sendable), await deployments.update(input)],
      [await deployments.updateStatus(sendable), await deployments.updateStatus(input)],
      [await client.apply(sendable), await client.apply(input)],
      await client.apply([sendable, input]),
    ];
    for (const pair of written) expect(pair.map(({ metadata }) => metadata.name)).toEqual(["sendable", "input"]);
    const nameless: Sendable<Deployment> = { spec };
    await expect(deployments.update(nameless)).rejects.toThrow("a Deployment needs metadata.name");
    // @ts-expect-error: the compiler sees that this one has no name
    await expect(deployments.update({ metadata: { labels }, spec })).rejects.toThrow("needs metadata.name");
    // @ts-expect-error: nor has this one a kind
    await expect(client.apply({ apiVersion: "v1", metadata: { name: "a" } })).rejects.toThrow("needs kind");
  });

  test("a resource gives the type, and the compiler and the server refuse the same mistakes", async () => {
    const maps = client.resource(RESOURCES.configMaps, "default");
    const deployments = client.resource(RESOURCES.deployments).in("default");
    expectTypeOf(deployments.get).returns.resolves.toEqualTypeOf<Deployment>();
    expectTypeOf(client.resource(RESOURCES.leases).get).returns.resolves.toEqualTypeOf<kinds.Lease>();
    expectTypeOf(maps).toExtend<ResourceClient<ConfigMap>>();
    type Own = ApiObject & { readonly own: number };
    expectTypeOf(client.resource<Own>(RESOURCES.deployments)).toEqualTypeOf<ResourceClient<Own>>();
    const strict = { fieldValidation: "Strict" } as const;
    // @ts-expect-error: a misspelt field
    await expect(maps.create({ metadata: { name: "a" }, dat: {} }, strict)).rejects.toThrow('unknown field "dat"');
    // @ts-expect-error: a misspelt field, further down
    await expect(deployments.create({ metadata: { name: "a" }, spec: { replikas: 3 } }, strict)).rejects.toThrow("spec.replikas");
    // @ts-expect-error: a wrong type
    await expect(deployments.create({ metadata: { name: "a" }, spec: { replicas: "three" } })).rejects.toThrow(StatusError);
    const created = await maps.create({ metadata: { name: "typed" }, data: { a: "1" } });
    // @ts-expect-error: a misspelt field of an update
    await expect(maps.update({ ...created, dat: {} }, strict)).rejects.toThrow('unknown field "dat"');
    await expect(maps.patch("typed", "merge", { dat: {} }, strict)).rejects.toThrow('unknown field "dat"');
  });

  test("the compiler and the server take numbers as quantities, null, a Date, a bigint and an untyped part", async () => {
    const templates = client.resource(RESOURCES.podTemplates, "default");
    const pod: Sendable<PodSpec> = {
      containers: [{ name: "c", image: "nginx", resources: { requests: { cpu: 0.5 } } }],
      securityContext: { runAsUser: 1000n },
      volumes: null,
    };
    const typed = await templates.create({ metadata: { name: "a" }, template: { metadata: { creationTimestamp: null }, spec: pod } });
    const again: Sendable<typeof typed> & { metadata: { name: string } } = { metadata: { name: "a" }, template: { spec: pod } };
    expect((await templates.update(again)).template.spec).toEqual(typed.template.spec);
    expect(typed.template.spec).toMatchObject({
      containers: [{ resources: { requests: { cpu: "500m" } } }],
      securityContext: { runAsUser: 1000 },
    });
    const spec: unknown = pod;
    expect((await templates.create({ metadata: { name: "b" }, template: { spec } })).template.spec).toEqual(typed.template.spec);
    const event = { metadata: { name: "a" }, involvedObject: { namespace: "default" }, lastTimestamp: new Date(86_400_000) };
    expect((await client.resource(RESOURCES.events, "default").create(event)).lastTimestamp).toBe("1970-01-02T00:00:00Z");
  });

  test("a client without a namespace uses the object's, or says that it needs one", async () => {
    const maps = client.resource(RESOURCES.configMaps);
    const created = await maps.create({ metadata: { name: "own", namespace: "kube-public" } });
    expect((await maps.update({ ...created, data: { a: "1" } })).metadata.namespace).toBe("kube-public");
    for (const call of [() => maps.create({ metadata: { name: "x" } }), () => maps.get("own"), () => maps.delete("own")])
      await expect(call()).rejects.toThrow("a ConfigMap needs a namespace");
    await expect(maps.create({ metadata: { name: "x", namespace: "absent" } })).rejects.toThrow('namespaces "absent" not found');
  });

  test("apply takes documents, lists and a CRD with its first object", async () => {
    const gateways = defineResource<{ port: number }>({ group: "example.com", version: "v1", kind: "Gateway" });
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: [map("listed")] });
    const gateway = "apiVersion: example.com/v1\nkind: Gateway\nmetadata: {name: g}\nspec:\n  port: 80 # plain\n";
    const applied = await client.apply(`# first\n---\n${JSON.stringify(definitionOf(gateways))}\n---\n---\n${gateway}---\n${list}\n`);
    expect(applied.map((object) => object.kind)).toEqual(["CustomResourceDefinition", "Gateway", "ConfigMap"]);
    expect((await client.resource(gateways, "default").get("g")).spec.port).toBe(80);
  });

  test("apply looks up each custom kind once", async () => {
    const kinds = ["Bolt", "Nut"];
    await client.apply(kinds.map((kind) => definitionOf(defineResource({ group: "parts.example.com", version: "v1", kind }))));
    using requests = vi.spyOn(client, "json");
    const parts = [...kinds, ...kinds].map((kind, i) => ({ apiVersion: "parts.example.com/v1", kind, metadata: { name: `p${i}` } }));
    expect((await client.apply(parts)).map(({ kind }) => kind)).toEqual([...kinds, ...kinds]);
    expect(requests.mock.calls.filter(([{ method }]) => method === "GET")).toHaveLength(kinds.length);
  });

  test("apply respects other managers unless forced", async () => {
    await client.apply(map("shared", { data: { a: "1" } }), { fieldManager: "other" });
    await expect(client.apply(map("shared", { data: { a: "2" } }))).rejects.toSatisfy(isConflict);
    expect(await client.apply(map("shared", { data: { a: "2" } }), { force: true })).toMatchObject({ data: { a: "2" } });
  });

  test.each<[string, unknown, object?]>([
    [".dat", map("never", { dat: {} })],
    ["object 2 needs kind", [map("never"), { apiVersion: "v1" }]],
    ["invalid YAML in line", `${JSON.stringify(map("never"))}\n---\na: [`],
    ["To apply a file, pass its contents", "manifest.yaml"],
    ['no kind "Nothing" in example.org/v1', { ...map("never"), apiVersion: "example.org/v1", kind: "Nothing" }],
    ['not "default"', { ...map(""), metadata: { name: "never", namespace: "other" } }, { namespace: "default" }],
    ['has no field "dryrun"', map("never"), { dryrun: true }],
  ])("apply refuses: %s", async (message, input, options) => {
    await expect(client.apply(input as string, options)).rejects.toThrow(message);
    await expect(client.resource(RESOURCES.configMaps, "default").get("never")).rejects.toSatisfy(isNotFound);
  });

  test("a client without a CA reaches it only if it skips verification", async () => {
    const { server } = await cluster.https();
    const readVersion = async (insecureSkipTlsVerify: boolean) => {
      using remote = new RestClient({ transport: httpsTransport({ server, insecureSkipTlsVerify }), userAgent: "test" });
      return await remote.json({ method: "GET", path: "/version" });
    };
    await expect(readVersion(true)).resolves.toHaveProperty("gitVersion");
    await expect(readVersion(false)).rejects.toThrow("certificate");
  });

  test("connectCluster reaches it by a kubeconfig", async () => {
    using remote = await connectCluster({ kubeconfig: write("real", (await cluster.https()).kubeconfig) });
    expect((await remote.apply(map("remote"))).metadata).toMatchObject({ name: "remote", namespace: "default" });
    await expect(connectCluster({ kubeConfig: "x" } as never)).rejects.toThrow('has no field "kubeConfig"');
  });
});

describe("client-go's loading rules", () => {
  const configOf = (name: string, more: object = {}) => ({
    clusters: [{ name: "c", cluster: { server: `https://${name}.invalid`, "certificate-authority": "ca" } }],
    contexts: [{ name, context: { cluster: "c", user: "u", ...(name === "two" ? { namespace: "second" } : {}) } }],
    ...more,
  });
  const users = [{ name: "u", user: { tokenFile: "token" } }];
  const one = write("one/config", configOf("one"));
  const two = write("two/config", configOf("two", { "current-context": "two", users }));
  write("home/.kube/config", configOf("home", { "current-context": "home", users }));
  for (const place of ["one", "two", "home/.kube", "pod"]) for (const file of ["ca", "ca.crt", "token"]) write(`${place}/${file}`, place);
  write("pod/namespace", "own\n");
  const pod = { KUBERNETES_SERVICE_HOST: "pod.invalid", KUBERNETES_SERVICE_PORT: "443" };
  const home = { HOME: join(folder, "home") };
  const list = (...paths: string[]) => ({ KUBECONFIG: paths.join(delimiter) });
  const find = (env: object, more: object = {}) =>
    findCluster({ env: { HOME: folder, ...env }, serviceAccount: join(folder, "pod"), ...more });

  test.each([
    ["the home file, before the pod's account", { ...home, ...pod }, {}, "home.invalid home/.kube home/.kube own"],
    ["KUBECONFIG, before the home file", { ...home, ...list(two) }, {}, "two.invalid two two second"],
    ["the first file with a name wins, and paths are relative to it", list(one, "", "absent", two), {}, "one.invalid one two second"],
    ["a context, before the current one", list(two, one), { context: "one" }, "two.invalid two two default"],
    ["an explicit file alone", list(one), { kubeconfig: two }, "two.invalid two two second"],
    ["the pod's account, if no file names a context", { ...pod, ...list(one) }, {}, "pod.invalid:443 pod pod own"],
    ["POD_NAMESPACE, before the account's", { ...pod, POD_NAMESPACE: "set" }, {}, "pod.invalid:443 pod pod set"],
  ])("%s", (_, env, more, expected) => {
    const { https, namespace } = find(env, more);
    expect([https.server, https.ca, https.token?.(), namespace].join(" ")).toBe(`https://${expected}`);
  });

  test.each([
    ["no cluster is configured", {}, {}],
    ["no cluster is configured", { ...home, ...list("absent") }, {}],
    ["no current-context", list(one), {}],
    ["cannot load the kubeconfig absent", pod, { kubeconfig: "absent" }],
    ["not a YAML mapping", list(two, write("text", "text")), {}],
    ['context "other" does not exist', { ...pod, ...list(two) }, { context: "other" }],
  ])("refuses: %s", (message, env, more) => {
    expect(() => find(env, more)).toThrow(KubeconfigError);
    expect(() => find(env, more)).toThrow(message);
  });
});
