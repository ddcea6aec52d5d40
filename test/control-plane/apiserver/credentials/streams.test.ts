import { afterAll, beforeAll, expect, test } from "vitest";
import { type FakeNode, startFakeNode } from "../../../kit/fake-node.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";
import { isOpen, type Tls, webSocket } from "../../../kit/upgrades.ts";

/** What a certificate opened at a node ends with it. */

const HOUR_MS = 3_600_000;
const clock = new MovableClock();
let at: SecureApi;
let node: FakeNode;
beforeAll(async () => {
  at = await openSecureApi({ clock });
  node = await startFakeNode(at.ca.ca.certPem);
  const root = at.as("root", ["system:masters"]);
  const addresses = [{ type: "Hostname", address: "localhost" }];
  const status = { addresses, daemonEndpoints: { kubeletEndpoint: { Port: node.endpoint } } };
  await root.json({ method: "POST", path: "/api/v1/nodes", body: { metadata: { name: "n" }, status } });
  const namespace = "/api/v1/namespaces/default";
  await root.json({ method: "POST", path: `${namespace}/serviceaccounts`, body: { metadata: { name: "default" } } });
  const spec = { nodeName: "n", containers: [{ name: "main", image: "i" }] };
  await root.json({ method: "POST", path: `${namespace}/pods`, body: { metadata: { name: "web" }, spec } });
});
afterAll(async () => {
  await node.stop();
  await at.stop();
});

// These frames have a mask of zeros, so their payload is plain.
const PING = Buffer.from([0x89, 0x82, 0, 0, 0, 0, ...Buffer.from("hi")]);
const CLOSE = Buffer.from([0x88, 0x80, 0, 0, 0, 0]);

test.each([
  ["binary.k8s.io", "utf8"],
  ["base64.binary.k8s.io", "base64"],
] as const)("a followed log of %s answers a ping, and ends at a close frame", async (protocol, encoding) => {
  const { certPem: cert, keyPem: key } = at.ca.issue("long", { organizations: ["system:masters"] });
  const url = `https://localhost:${at.trust.port}/api/v1/namespaces/default/pods/web/log?follow=true`;
  const log = await webSocket(url, { cert, key }, [protocol]);
  isOpen(log);
  const received: Buffer[] = [];
  log.socket.on("data", (bytes: Buffer) => received.push(bytes));
  const texts = () =>
    log.events.flatMap((e) => (e.kind === "message" ? Buffer.from(Buffer.from(e.bytes).toString(), encoding).toString() : []));
  await until("lines come", () => texts().length > 1);
  node.say(protocol);
  await until("it follows", () => texts().join("").includes(protocol));
  expect(texts()[0]).toBe("");
  log.socket.write(PING);
  await until("the pong comes", () => Buffer.concat(received).includes(Buffer.from([0x8a, 2, ...Buffer.from("hi")])));
  log.socket.write(CLOSE);
  await until("the server closes", () => log.socket.readableEnded);
  expect(log.events.at(-1)).toMatchObject({ kind: "close" });
});

test("a command and a log that is followed", async () => {
  const notBefore = new Date(clock.wallMs() - HOUR_MS);
  const { certPem: cert, keyPem: key } = at.ca.issue("short", { organizations: ["system:masters"], notBefore, days: 0.125 });
  const url = `https://localhost:${at.trust.port}/api/v1/namespaces/default/pods/web`;
  const shown: Tls = { cert, key };
  const command = await webSocket(`${url}/exec?container=main&stdout=1&command=hang`, shown, ["v5.channel.k8s.io"]);
  isOpen(command);
  await until("it runs", () => command.text(1) === "hanging\n" && node.running() === 1);
  const log = await webSocket(`${url}/log?follow=true`, shown, ["binary.k8s.io"]);
  isOpen(log);
  await until("lines come", () => log.events.length > 1);
  clock.advance(HOUR_MS);
  node.say("still there");
  await until("it goes on", () => log.events.some((e) => e.kind === "message" && Buffer.from(e.bytes).toString().includes("still there")));
  clock.advance(2 * HOUR_MS);
  await until("the node was left", () => node.running() === 0);
  node.say("too late");
  expect(await webSocket(`${url}/exec?container=main&stdout=1&command=hang`, shown, ["v5.channel.k8s.io"])).toMatchObject({ code: 401 });
  expect(log.events.some((e) => e.kind === "message" && Buffer.from(e.bytes).toString().includes("too late"))).toBe(false);
});
