import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { healthPaths } from "../../../src/control-plane/apiserver/health.ts";
import { httpsTransport } from "../../../src/kube/client/index.ts";
import { TestCa } from "../../kit/certificates.ts";

const ca = new TestCa();
afterAll(() => ca.remove());

/** Returns the headers of the product's own /readyz. */
async function readinessHeaders(isLeaderSilent: boolean) {
  const facts = { isReady: () => true, isStopping: () => false, storeAnswers: async () => true, isLeaderSilent: () => isLeaderSilent };
  const response = await healthPaths(facts)({} as never, { path: "/readyz", query: new URLSearchParams() } as never, {} as never);
  return Object.fromEntries(response?.headers ?? []) as Record<string, string>;
}

/** A shared address whose open connections can be frozen. They thaw when a search for a ready server has ended. */
async function startSharedAddress(isLeaderSilent: boolean) {
  const { certFile, keyFile } = ca.issue("server");
  const headers = await readinessHeaders(isLeaderSilent);
  const sockets: Socket[] = [];
  const server = createSecureServer({ cert: readFileSync(certFile), key: readFileSync(keyFile), allowHTTP1: true }, (request, response) => {
    if (request.url === "/readyz") request.socket.once("close", () => sockets.map((socket) => socket.resume()));
    response.writeHead(200, headers).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const relay = createServer((near) => {
    const far = connect((server.address() as AddressInfo).port, "127.0.0.1");
    for (const socket of [near, far]) sockets.push(socket.on("error", () => {}));
    near.on("data", (chunk) => far.write(chunk)).on("close", () => far.destroy());
    far.on("data", (chunk) => near.write(chunk));
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const transport = httpsTransport({
    server: `https://127.0.0.1:${(relay.address() as AddressInfo).port}`,
    ca: readFileSync(ca.caFile, "utf8"),
  });
  onTestFinished(() => {
    transport.close?.();
    for (const socket of sockets) socket.destroy();
    for (const each of [relay, server]) each.close();
  });
  const write = () =>
    transport.request({ method: "POST", path: "/", headers: {}, body: undefined, signal: undefined, stream: false }).then(
      ({ status }) => status,
      () => "unknown",
    );
  return { write, freeze: () => sockets.map((socket) => socket.pause()) };
}

test.each([
  [true, "unknown"],
  [false, 200],
])("a write meets a short silence; if a replaced leader is reported (%s), its outcome is %s", async (isLeaderSilent, outcome) => {
  const { write, freeze } = await startSharedAddress(isLeaderSilent);
  expect(await write()).toBe(200);
  freeze();
  expect([await write(), await write()]).toEqual([outcome, 200]);
});
