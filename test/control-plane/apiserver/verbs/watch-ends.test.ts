// Tier change: it is too slow for the quick tier.
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RESOURCES, resource } from "../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { utf8Text } from "../../../../src/lib/base/index.ts";
import { selfSigned } from "../../../../src/lib/pki/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";
import { isOpen, webSocket } from "../../../kit/upgrades.ts";
import { answerTo, Converter, definition } from "../custom/conversion/converter.ts";

const API_SERVICES = resource("apiregistration.k8s.io", "v1", "apiservices", "APIService", false);
const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
const V1 = { name: "v1", served: true, storage: true, schema };
const V2 = { name: "v2", served: true, storage: false, schema };

let at: SecureApi;
let client: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
});
afterAll(() => at.stop());

const definitions = () => client.resource(RESOURCES.customResourceDefinitions);
const isGone = (name: string) => async () => !(await definitions().listAll()).items.some(({ metadata }) => metadata.name === name);

/** Creates a CRD in the given group, and a custom resource named "a". */
async function define(group: string) {
  const name = `saws.${group}`;
  const spec = { group, scope: "Cluster", names: { plural: "saws", kind: "Saw" }, versions: [V1, V2] };
  await definitions().create({ metadata: { name }, spec } as never);
  const saws = client.resource(resource(group, "v1", "saws", "Saw", false));
  await until("the kind is served", () => saws.create({ metadata: { name: "a" } }));
  return { name, saws, path: `/apis/${group}/v2/saws` };
}
const summary = (line: string): string => `${JSON.parse(line).type} ${JSON.parse(line).object.metadata.name}`;

/** Collects events from now on; `ended` resolves with all of them when the server has ended the watch. */
async function watch(path: string) {
  const stream = await client.stream({ method: "GET", path, query: { watch: true } });
  let [text, isOver] = ["", false];
  const read = async (): Promise<void> => {
    for await (const bytes of stream) text += utf8Text(bytes);
    isOver = true;
  };
  read().catch(() => {});
  const seen = (): string[] => text.split("\n").slice(0, -1).map(summary);
  return { seen, ended: () => until("the watch ends", () => isOver).then(seen) };
}

describe("a watch of a custom kind", () => {
  test("goes on while the definition is terminating, and ends with it", async () => {
    const { name, saws, path } = await define("deleted.example");
    await saws.patch("a", "merge", { metadata: { finalizers: ["example.com/hold"] } });
    const before = await watch(path);
    await definitions().delete(name);
    await until("its object is being deleted", () => before.seen().includes("MODIFIED a"));
    const during = await watch(path);
    await saws.patch("a", "merge", { metadata: { finalizers: null } });
    expect(await before.ended()).toEqual(["ADDED a", "MODIFIED a", "DELETED a"]);
    expect(await during.ended()).toEqual(["ADDED a", "DELETED a"]);
  });

  test("over a WebSocket ends with it too", async () => {
    const { name, path } = await define("socket.example");
    const { keyPem: key, certPem: cert } = at.ca.issue("root", { organizations: ["system:masters"], usages: ["client"] });
    const origin = `https://127.0.0.1:${at.trust.port}`;
    const socket = await webSocket(`${origin}${path}?watch=1`, { key, cert }, [], { origin });
    isOpen(socket);
    await definitions().delete(name);
    await until("the socket is closed", () => socket.events.at(-1)?.kind === "close");
    const messages = socket.events.flatMap((event) => (event.kind === "message" ? summary(utf8Text(event.bytes)) : []));
    expect(messages).toEqual(["ADDED a", "DELETED a"]);
    socket.close();
  });

  test.each([
    ["its version is no longer served", "unserved.example", { versions: [V1, { ...V2, served: false }] }],
    ["no version is served", "none.example", { versions: [V1, V2].map((version) => ({ ...version, served: false })) }],
    ["its schema changes", "schema.example", { versions: [V1, { ...V2, schema: { openAPIV3Schema: { type: "object" } } }] }],
    ["its names change", "names.example", { names: { shortNames: ["sw"] } }],
  ])("outlasts a label on the definition, and ends when %s", async (_name, group, spec) => {
    const { name, saws, path } = await define(group);
    const events = await watch(path);
    await definitions().patch(name, "merge", { metadata: { labels: { a: "b" } } });
    await saws.create({ metadata: { name: "b" } });
    await definitions().patch(name, "merge", { spec });
    expect(await events.ended()).toEqual(["ADDED a", "ADDED b"]);
  });
});

test("a watch resumes across a label on its definition, but not across another spec", async () => {
  const { name, saws } = await define("resumed.example");
  const { resourceVersion } = await saws.listAll();
  const first = async () => {
    const stream = await client.stream({ method: "GET", path: "/apis/resumed.example/v1/saws", query: { watch: true, resourceVersion } });
    for await (const bytes of stream) return JSON.parse(utf8Text(bytes).split("\n")[0] ?? "");
  };
  await definitions().patch(name, "merge", { metadata: { labels: { a: "b" } } });
  await saws.create({ metadata: { name: "b" } });
  expect(await first()).toMatchObject({ type: "ADDED", object: { metadata: { name: "b" } } });
  await definitions().patch(name, "merge", { spec: { versions: [V1] } });
  await saws.listAll();
  expect(await first()).toMatchObject({ type: "ERROR", object: { code: 410 } });
});

describe("a watch that waits for a conversion webhook while its definition is deleted", () => {
  const PATH = "/apis/ex.dev/v2/namespaces/default/doors";
  let webhook: Converter;
  beforeAll(async () => {
    webhook = await Converter.start();
  });
  afterAll(() => webhook.stop());

  /** Deletes the definition while the webhook holds back its answer about the door "a". */
  async function deletedMeanwhile<T>(begin: (create: () => Promise<unknown>) => Promise<T>): Promise<T> {
    await definitions().create(definition(webhook.clientConfig) as never);
    const doors = client.resource(resource("ex.dev", "v1", "doors", "Door", true), "default");
    await until("doors are served", () => doors.listAll());
    let release = (): void => {};
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    webhook.takeCounts();
    webhook.answer = (review) => held.then(() => answerTo(review));
    const begun = begin(() => doors.create({ metadata: { name: "a" }, spec: { hostPort: "a.dev:1" } } as never));
    await until("the webhook is asked", () => webhook.asked.length > 0);
    await definitions().delete("doors.ex.dev");
    await until("the definition is gone", isGone("doors.ex.dev"));
    release();
    return begun;
  }

  test("delivers what it is behind with before it ends", async () => {
    const events = await deletedMeanwhile(async (create) => {
      const begun = await watch(PATH);
      await create();
      return begun;
    });
    expect(await events.ended()).toEqual(["ADDED a", "DELETED a"]);
  });
  test("ends at once if it had not begun", async () => {
    const events = await deletedMeanwhile((create) => create().then(() => watch(PATH)));
    expect(await events.ended()).toEqual([]);
  });
});

test("a watch ends when an APIService takes its group over, and when that goes", async () => {
  const { certPem: cert, keyPem: key } = selfSigned({ commonName: "other", dnsNames: ["other"], usages: ["server"] });
  const server = createServer({ key, cert }, ({ url }, response) => {
    if (url?.includes("watch=")) response.write(`${JSON.stringify({ type: "ADDED", object: { metadata: { name: "remote" } } })}\n`);
    else response.end("{}");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  try {
    const { saws, path } = await define("moved.example");
    const [local, otherVersion] = [await watch(path), await watch("/apis/moved.example/v1/saws")];
    const external = { type: "ExternalName", externalName: "localhost" };
    await client.resource(RESOURCES.services, "default").create({ metadata: { name: "other" }, spec: external });
    const service = { namespace: "default", name: "other", port: (server.address() as AddressInfo).port };
    const takeOver = { metadata: { labels: null }, spec: { service, insecureSkipTLSVerify: true } };
    await until("it is taken over", () => client.resource(API_SERVICES).patch("v2.moved.example", "merge", takeOver));
    expect(await local.ended()).toEqual(["ADDED a"]);

    const remote = await until("the other server is available", () => watch(path));
    await until("its event arrives", () => remote.seen().length > 0);
    await client.resource(API_SERVICES).delete("v2.moved.example");
    expect(await remote.ended()).toEqual(["ADDED remote"]);

    await saws.create({ metadata: { name: "b" } });
    await until("the watch of the other version has gone on", () => otherVersion.seen().includes("ADDED b"));
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

test("a watch of the core group goes on, since no APIService moves that", async () => {
  const maps = client.resource(RESOURCES.configMaps, "default");
  const events = await watch("/api/v1/namespaces/default/configmaps");
  const services = client.resource(API_SERVICES);
  const service = { namespace: "default", name: "none" };
  await services.patch("v1.", "merge", { metadata: { labels: null }, spec: { service, insecureSkipTLSVerify: true } });
  try {
    await until("it was checked", async () => JSON.stringify(await services.get("v1.")).includes("ServiceNotFound"));
    await maps.create({ metadata: { name: "later" } });
    await until("the event arrives", () => events.seen().includes("ADDED later"));
  } finally {
    await services.delete("v1.");
  }
});
