import { afterAll, beforeAll, expect, test } from "vitest";
import { statusForm } from "../../../src/control-plane/apiserver/status-form.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";

let at: SecureApi;
beforeAll(async () => {
  at = await openSecureApi();
});
afterAll(() => at.stop());
const answer = (path: string, user = "root", groups = ["system:masters"], more: object = {}): Promise<string> =>
  at
    .as(user, groups)
    .json<{ kind: string }>({ method: "GET", path, ...more })
    .then(
      ({ kind }) => kind,
      ({ status }: { status: { code: number; message: string } }) => `${status.code} ${status.message}`,
    );
const MISSING = "404 the server could not find the requested resource";

test.each([
  ["/api/v1/namespaces/default/nodes", MISSING],
  ["/apis/rbac.authorization.k8s.io/v1/namespaces/default/clusterroles/admin", MISSING],
  ["/api/v1/configmaps/x", MISSING],
  ["/apis/apps/v1/deployments/x", MISSING],
  ["/api/v2", MISSING],
  ["/api/v2/pods", MISSING],
  ["/apis/apps/v9", MISSING],
  ["/apis/apps/v9/deployments", MISSING],
  ["/apis/none.example.com/v1/cars", "404 404 page not found"],
  ["/apis/authentication.k8s.io/v1/tokenreviews/x", MISSING],
  ["//api/v1/pods", "404 404 page not found"],
  ["/api/v1/configmaps", "ConfigMapList"],
  ["/api/v1/configmaps?fieldSelector=metadata.name%3Dx", "ConfigMapList"],
  ["/api/v1/nodes", "NodeList"],
  ["/api/v1/namespaces/default", "Namespace"],
  ["/api/v1/namespaces/default/configmaps", "ConfigMapList"],
])("the scope of a kind decides which paths there are: %s", async (path, expected) => {
  expect(await answer(path)).toBe(expected);
});

test("who may grant roles learns that one does not exist", async () => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
  const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "ann" }];
  const bind = (name: string, kind: string, user: string) => ({
    metadata: { name: `${user}-${name}` },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind, name },
    subjects: subjects.map((s) => ({ ...s, name: user })),
  });
  const post = (path: string, body: object) => ({ method: "POST", path, body });
  expect(await answer("", "root", ["system:masters"], post(`${rbac}/rolebindings`, bind("admin", "ClusterRole", "ann")))).toBe(
    "RoleBinding",
  );
  const asAnn = (body: object) => answer("", "ann", ["system:authenticated"], post(`${rbac}/rolebindings`, body));
  expect(await asAnn(bind("nope", "ClusterRole", "bob"))).toBe('404 clusterrole.rbac.authorization.k8s.io "nope" not found');
  expect(await asAnn(bind("admin", "ClusterRole", "bob"))).toBe("RoleBinding");
});

test("what cannot be asked of a document is refused with a Status", async () => {
  const not = "405 the server does not allow this method on the requested resource";
  for (const [method, path] of [
    ["DELETE", "/api/v1"],
    ["POST", "/apis"],
    ["PUT", "/version"],
    ["PATCH", "/apis/apps/v1"],
  ])
    expect(await answer(path as string, "root", ["system:masters"], { method })).toBe(not);
});

test("refusals come in the form that the client reads", async () => {
  const ask = async (accept: string) => {
    const request = { method: "GET", path: "/api/v1/namespaces/default/pods/none", accept } as const;
    return at
      .as("root", ["system:masters"])
      .json(request)
      .then(String, (error: Error) => error.message);
  };
  expect(await ask("application/yaml")).toContain('message: pods "none" not found\n');
  expect(await ask("application/json;as=Table;v=v1;g=meta.k8s.io")).toBe('pods "none" not found');
  expect(await ask("application/vnd.kubernetes.protobuf")).toMatch(/^k8s\0/);
});

test("a server tells people and scrapers how it is", async () => {
  const read = (path: string) => at.as("root", ["system:masters"]).text({ method: "GET", path, accept: "text/plain" });
  expect(await read("/statusz")).toMatch(/kube-apiserver statusz.*Up: 0 hr 0\d min \d\d sec.*Binary version: 1\.37/s);
  expect(await read("/flagz")).toContain("authorization-mode=[Node,RBAC]");
  const program = (kind: string) =>
    at.as("root", ["system:masters"]).json({
      method: "GET",
      path: `/${kind.toLowerCase()}`,
      accept: `application/json;v=v1beta1;g=config.k8s.io;as=${kind}`,
    });
  expect(await program("Statusz")).toMatchObject({
    kind: "Statusz",
    apiVersion: "config.k8s.io/v1beta1",
    metadata: { name: "kube-apiserver" },
    emulationVersion: "1.37",
  });
  expect(await program("Flagz")).toMatchObject({ kind: "Flagz", flags: { "authorization-mode": "[Node,RBAC]" } });
  await read("/metrics/slis");
  const slis = await read("/metrics/slis");
  expect(slis).toContain('kubernetes_healthcheck{name="etcd",type="livez"} 1');
  expect(slis).toContain('kubernetes_healthchecks_total{name="etcd",status="success",type="livez"} 2');
});

test.each([
  { accept: undefined, form: "text" },
  { accept: "*/*", form: "text" },
  { accept: "application/json, */*", form: "text" },
  { accept: "application/yaml;v=v1alpha1;g=config.k8s.io;as=Statusz", form: "yaml config.k8s.io/v1alpha1" },
  { accept: "application/json;v=v1;g=config.k8s.io;as=Statusz, text/plain;q=0.5", form: "text" },
  { accept: "application/json", form: "only the following media types are accepted: application/json, application/yaml, text/plain" },
  {
    accept: "application/json;v=v1beta1;g=config.k8s.io;as=Flagz",
    form: "only the following media types are accepted: application/json, application/yaml, text/plain",
  },
])("/statusz for $accept: $form", ({ accept, form }) => {
  const chosen = (): string => {
    try {
      const found = statusForm(accept, "Statusz");
      return found.kind === "text" ? "text" : `${found.format} ${found.apiVersion}`;
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(chosen()).toBe(form);
});

const PODS = "/api/v1/namespaces/default/pods";
const JSON_YAML_PROTOBUF = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
const STREAMS = "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";
const THERE_ARE = "406 406: Not Acceptable\n\nAvailable representations: ";
test.each([
  [`${PODS}/x`, "text/html", `${THERE_ARE}${JSON_YAML_PROTOBUF}`],
  [PODS, "text/html", `${THERE_ARE}${JSON_YAML_PROTOBUF}, ${STREAMS}`],
  [PODS, "*/*;q=0", "PodList"],
  ["/api", "text/html", `${THERE_ARE}${JSON_YAML_PROTOBUF}`],
])("a client of %s that reads %s is told %s", async (path, accept, told) => {
  expect(await answer(path, "root", ["system:masters"], { accept })).toBe(told);
});

test("discovery documents come in the format that the client reads", async () => {
  const ask = (accept: string) => answer("/apis/apps", "root", ["system:masters"], { accept });
  expect(await ask("application/json")).toBe("APIGroup");
  // The client of this test reads JSON alone, and shows the beginning of everything else.
  const text = (accept: string): Promise<string> =>
    at
      .as("root", ["system:masters"])
      .json({ method: "GET", path: "/api", accept })
      .then(String, (error: Error) => error.message);
  expect(await text("application/yaml")).toContain("kind: APIV");
  expect(await text("application/vnd.kubernetes.protobuf")).toContain("k8s");
});

test("a refused object is named by what its name will begin with", async () => {
  const create = (metadata: object) => answer(PODS, "root", ["system:masters"], { method: "POST", body: { metadata } });
  expect(await create({ generateName: "web-" })).toContain('403 pods "web-" is forbidden');
  expect(await create({})).toContain('403 pods "Unknown" is forbidden');
});

test("an update with an empty list of managed fields resets them", async () => {
  const path = "/api/v1/namespaces/default/configmaps";
  const client = at.as("root", ["system:masters"]);
  const send = (method: "POST" | "PUT", url: string, metadata: object) =>
    client.json<{ metadata: { managedFields?: unknown } }>({
      method,
      path: url,
      body: { metadata: { name: "m", ...metadata }, data: { a: "1" } },
    });
  expect((await send("POST", path, {})).metadata.managedFields).toHaveLength(1);
  expect((await send("PUT", `${path}/m`, { managedFields: [] })).metadata.managedFields).toBeUndefined();
});
