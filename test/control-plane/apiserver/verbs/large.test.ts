// Tier change: it is too slow for the quick tier.
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { BODY_BYTES_MAX } from "../../../../src/control-plane/apiserver/verbs/index.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import {
  allKinds,
  createListItemEncoder,
  decodeProtobuf,
  encodeListFrame,
  encodeProtobuf,
  fieldAt,
  type KindSchema,
  kindSchema,
} from "../../../../src/kube/schema/index.ts";
import { BODY_MESSAGES_MAX } from "../../../../src/kube/schema/limits.ts";
import { YAML_TOKENS_MAX } from "../../../../src/lib/base/yaml/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { ask, client, PROTOCOLS, type Protocol } from "../../../lib/http/clients.ts";

const PATH = "/api/v1/namespaces/large/configmaps";
const PROTOBUF = "application/vnd.kubernetes.protobuf";
let at: SecureApi;
let credentials: { readonly key: string; readonly cert: string };
beforeAll(async () => {
  at = await openSecureApi();
  const { keyPem: key, certPem: cert } = at.ca.issue("root", { organizations: ["system:masters"], usages: ["client"] });
  credentials = { key, cert };
  const root = at.as("root", ["system:masters"]);
  await root.resource(RESOURCES.namespaces).create({ metadata: { name: "large" } } as never);
  const maps = root.resource(RESOURCES.configMaps, "large");
  for (let i = 0; i < 30; i++) {
    const data = { text: `${i % 2 ? "é" : "e"} []\n\n`, filler: "x".repeat(i * 700) };
    await maps.create({ metadata: { name: `map-${i}` }, data } as never);
  }
});
afterAll(() => at.stop());

function clientOf(protocol: Protocol) {
  const made = client(protocol, { ...at.trust, ...credentials });
  onTestFinished(() => made.close());
  return made;
}
/** Returns the reference bytes: lists for in-process clients are never streamed. */
async function whole(path: string, accept: string): Promise<Buffer> {
  const headers: Readonly<Record<string, string>> = { accept };
  const response = await at.api.server.handle({
    method: "GET",
    url: path,
    header: (name) => headers[name],
    headerNames: () => Object.keys(headers),
    body: async () => new Uint8Array(),
    certificate: undefined,
    remoteAddress: "127.0.0.1",
    signal: new AbortController().signal,
    identity: { name: "root", uid: "", groups: ["system:masters"], extra: new Map() },
  });
  return Buffer.concat(response.kind === "bytes" ? response.body : []);
}
/** Ages in tables move on between two requests. */
const stable = (bytes: Buffer): string => bytes.toString("latin1").replace(/\b(\d+m)?\d+s\b/g, "AGE");

const as = (kind: string): string => `;as=${kind};g=meta.k8s.io;v=v1`;
describe.each(PROTOCOLS)("a large list over %s is written in pieces, and has the same bytes", (protocol) => {
  test.each([
    ["application/json", ""],
    ["application/json", "&pretty=true"],
    ["application/yaml", ""],
    [PROTOBUF, ""],
    [`application/json${as("Table")}`, "&pretty=true"],
    [`application/yaml${as("Table")}`, ""],
    [`application/json${as("PartialObjectMetadataList")}`, ""],
    [`${PROTOBUF}${as("PartialObjectMetadataList")}`, ""],
  ])("%s%s", async (accept, query) => {
    const { metadata } = JSON.parse((await whole(`${PATH}?limit=1`, "application/json")).toString());
    const path = `${PATH}?resourceVersion=${metadata.resourceVersion}&resourceVersionMatch=Exact${query}`;
    // The second list reuses what the first has encoded.
    for (let i = 0; i < 2; i++) {
      const got = await ask(clientOf(protocol), { path, headers: { accept, "accept-encoding": "gzip" } });
      expect([got.code, got.headers["content-length"]]).toEqual([200, undefined]);
      expect(stable(gunzipSync(got.body))).toBe(stable(await whole(path, accept)));
    }
  });
});

test.each([PROTOBUF, `${PROTOBUF}${as("PartialObjectMetadataList")}`])("a repeated list as %s has the latest change", async (accept) => {
  const list = async () => (await ask(clientOf("HTTP/2"), { path: PATH, headers: { accept } })).body.toString("latin1");
  const maps = at.as("root", ["system:masters"]).resource(RESOURCES.configMaps, "large");
  const mark = `changed-${accept.length}`;
  expect(await list()).not.toContain(mark);
  await maps.patch("map-3", "merge", { metadata: { labels: { mark } } });
  expect(await list()).toContain(mark);
});

test("a watch's initial events as protobuf are not the items that a list has encoded", async () => {
  const get = async (query: string) => (await ask(clientOf("HTTP/2"), { path: PATH + query, headers: { accept: PROTOBUF } })).body;
  await get("");
  const events = await get("?watch=true&timeoutSeconds=1");
  expect(events.toString("latin1").match(/ADDED/g)).toHaveLength(30);
});

test("150,000 invalid labels are refused with the first errors", async () => {
  const labels = Object.fromEntries(Array.from({ length: 150_000 }, (_, i) => [`!${i.toString(36)}`, ""]));
  const body = JSON.stringify({ metadata: { name: "labels", labels } });
  const refused = await ask(clientOf("HTTP/2"), { method: "POST", path: PATH, headers: { "content-type": "application/json" }, body });
  expect([refused.code, JSON.parse(refused.body.toString()).reason]).toEqual([422, "Invalid"]);
});

describe("a large body", () => {
  const post = (path: string, type: string, body: string | Uint8Array) =>
    ask(clientOf("HTTP/2"), { method: "POST", path: `${path}?dryRun=All`, headers: { "content-type": type }, body });

  test("of YAML is parsed while other requests are served, and refused beyond the limit of tokens", async () => {
    const lines = Array.from({ length: 8_000 }, (_, i) => `  key-${i}: value\n`).join("");
    const created = await post(PATH, "application/yaml", `metadata: {name: long}\ndata:\n${lines}`);
    expect(Object.keys(JSON.parse(created.body.toString()).data).length).toBe(8_000);

    const other = clientOf("HTTP/2");
    let served = 0;
    let isOver = false;
    const refused = post(PATH, "application/yaml", `x: [${"1,".repeat(YAML_TOKENS_MAX / 2)}]`).finally(() => {
      isOver = true;
    });
    for (; !isOver; served++) await ask(other, { path: "/version" });
    expect((await refused).body.toString()).toContain(`more than ${YAML_TOKENS_MAX} tokens`);
    expect(served).toBeGreaterThan(15);
  });

  test("of YAML is applied to a Scale while other requests are served", async () => {
    const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
    const deployment = { metadata: { name: "web" }, spec: { selector: { matchLabels: { a: "b" } }, template } };
    const deployments = at.as("root", ["system:masters"]).resource(RESOURCES.deployments, "large");
    await deployments.create(deployment as never);
    const path = "/apis/apps/v1/namespaces/large/deployments/web/scale?fieldManager=test&force=true";
    const apply = (body: string) =>
      ask(clientOf("HTTP/2"), { method: "PATCH", path, headers: { "content-type": "application/apply-patch+yaml" }, body });
    const scaled = await apply("apiVersion: autoscaling/v1\nkind: Scale\nmetadata: {name: web}\nspec: {replicas: 3}\n");
    expect(JSON.parse(scaled.body.toString()).spec).toEqual({ replicas: 3 });

    const other = clientOf("HTTP/2");
    let [served, isOver] = [0, false];
    const refused = apply(`x: [${"1,".repeat(YAML_TOKENS_MAX / 2)}]`).finally(() => {
      isOver = true;
    });
    for (; !isOver; served++) await ask(other, { path: "/version" });
    expect((await refused).code).toBe(400);
    expect(served).toBeGreaterThan(15);
  });

  test("of protobuf is refused beyond the limit of messages", async () => {
    const pod = kindSchema({ group: "", version: "v1", kind: "Pod" }) as KindSchema;
    const body = encodeProtobuf({ spec: { imagePullSecrets: Array.from({ length: BODY_MESSAGES_MAX }, () => ({})) } }, pod);
    expect(body.length).toBeLessThan(BODY_BYTES_MAX);
    const got = await post("/api/v1/namespaces/large/pods", PROTOBUF, body);
    expect([got.code, got.body.toString()]).toEqual([400, expect.stringContaining("too many messages")]);
  });
});

test("every kind of list can be written in pieces of protobuf", () => {
  const lists = allKinds()
    .flatMap((gvk) => kindSchema(gvk) ?? [])
    .filter((kind) => kind.protobuf && kind.gvk.kind.endsWith("List") && fieldAt(kind.root, ["items"]));
  expect(lists.length).toBeGreaterThan(50);
  for (const kind of lists) {
    const list = { kind: kind.gvk.kind, apiVersion: "v1", metadata: { resourceVersion: "1" } };
    const item = createListItemEncoder(kind)({});
    const [head, tail] = encodeListFrame(list, kind, item.length);
    const inOnePiece = encodeProtobuf({ ...list, items: [{}] }, kind);
    expect(decodeProtobuf(Buffer.concat([head, item, tail]), kind)).toEqual(decodeProtobuf(inOnePiece, kind));
  }
});

test("items that share parts are encoded as if each had its own", () => {
  const kind = kindSchema({ group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinitionList" }) as KindSchema;
  // The parts occur in two fields, inside themselves, and across a growth of the writer's buffer.
  const labels = [{ a: "1" }, { a: "x".repeat(40_000) }];
  const inner = { properties: { leaf: { type: "string" } } };
  const specs = [inner, { properties: { one: inner, two: inner } }].map((openAPIV3Schema) => ({
    versions: [{ schema: { openAPIV3Schema } }],
  }));
  const items = Array.from({ length: 24 }, (_, i) => ({
    metadata: { name: `d${i}`, labels: labels[(i >> 2) % 2], annotations: labels[(i >> 3) % 2] },
    spec: specs[Math.floor(i / 3) % 2],
  }));
  const encode = createListItemEncoder(kind);
  const alone = items.map((item) => createListItemEncoder(kind)(JSON.parse(JSON.stringify(item))));
  expect(Buffer.concat(items.map(encode as (item: unknown) => Buffer)).equals(Buffer.concat(alone))).toBe(true);
});
