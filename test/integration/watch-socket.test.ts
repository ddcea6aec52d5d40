// Tier change: it is cheap for its folder.
import { afterAll, beforeAll, expect, test } from "vitest";
import { utf8Text } from "../../src/lib/base/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { isOpen, webSocket } from "../kit/upgrades.ts";

let api: TestApi;
beforeAll(async () => {
  api = await TestApi.start(1);
});
afterAll(() => api?.stop());

function open(path: string, protocols: readonly string[] = [], headers: Readonly<Record<string, string>> = {}) {
  const { server, cert, key } = api.access;
  const tls = protocols.length > 0 ? {} : { cert: String(cert), key: String(key) };
  return webSocket(`${server}${path}`, tls, protocols, { origin: server, ...headers });
}

test("a custom resource is watched over a WebSocket until the watch's timeout", async () => {
  const schema = { openAPIV3Schema: { type: "object" } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  const spec = { group: "shop.example", scope: "Cluster", names: { plural: "carts", kind: "Cart" }, versions };
  await api.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", { metadata: { name: "carts.shop.example" }, spec });
  const path = "/apis/shop.example/v1/carts";
  const create = (name: string) => api.request("POST", path, { apiVersion: "shop.example/v1", kind: "Cart", metadata: { name } });
  await until("the kind is served", async () => (await create("a")).code === 201);
  await create("b");
  const socket = await open(`${path}?watch=true`);
  isOpen(socket);
  await create("c");
  await until("all three came", () => socket.events.length === 3);
  expect(socket.events.map((e) => e.kind === "message" && JSON.parse(utf8Text(e.bytes)).object.metadata.name)).toEqual(["a", "b", "c"]);
  socket.close();
  const short = await open(`${path}?watch=true&timeoutSeconds=1`);
  isOpen(short);
  await until("it is closed", () => short.events.at(-1)?.kind === "close");
});

test("protobuf comes in binary messages without a length", async () => {
  const socket = await open("/api/v1/namespaces?watch=true", [], { accept: "application/vnd.kubernetes.protobuf" });
  isOpen(socket);
  await until("an event came", () => socket.events.length > 0);
  const [event] = socket.events;
  expect(event?.kind === "message" && [event.isText, utf8Text(event.bytes.subarray(0, 7))]).toEqual([false, "\n\x05ADDED"]);
  socket.close();
});

test("a token in a subprotocol names the user, whose rights count", async () => {
  const accounts = "/api/v1/namespaces/default/serviceaccounts";
  await api.request("POST", accounts, { metadata: { name: "page" } });
  const { status } = (await api.request("POST", `${accounts}/page/token`, { spec: {} })).json() as { status: { token: string } };
  const protocols = [`base64url.bearer.authorization.k8s.io.${Buffer.from(status.token).toString("base64url")}`, "watch"];
  const path = "/api/v1/namespaces?watch=true";
  expect(await open(path, protocols)).toMatchObject({ code: 403, text: expect.stringContaining("system:serviceaccount:default:page") });
  await api.request("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
    metadata: { name: "page" },
    roleRef: { kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ kind: "ServiceAccount", namespace: "default", name: "page" }],
  });
  const socket = await open(path, protocols);
  isOpen(socket);
  expect(socket.protocol).toBe("watch");
  socket.close();
});
