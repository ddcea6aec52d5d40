import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { textResponse } from "../../../src/control-plane/apiserver/chain/index.ts";
import { withMasterNames } from "../../../src/control-plane/apiserver/master-names.ts";
import { ApiServers, httpsTransport } from "../../../src/kube/client/index.ts";
import { TestCa } from "../../kit/certificates.ts";

const ca = new TestCa();
afterAll(() => ca.remove());

/** A shared address whose open connections can be frozen. They thaw when a search for a ready server has ended. */
async function startSharedAddress(silentLeader: string | undefined) {
  const { certFile, keyFile } = ca.issue("server");
  const sockets: Socket[] = [];
  const server = createSecureServer(
    { cert: readFileSync(certFile), key: readFileSync(keyFile), allowHTTP1: true },
    async (request, response) => {
      if (request.url === "/readyz") request.socket.once("close", () => sockets.map((socket) => socket.resume()));
      const asked = { header: (name: string) => request.headers[name] } as never;
      const { headers } = await withMasterNames(asked, Promise.resolve(textResponse(200, "")), () => ({ own: "m1", silentLeader }));
      response.writeHead(200, Object.fromEntries(headers ?? []) as Record<string, string>).end();
    },
  );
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
  ["m1", "unknown"],
  ["m2", 200],
  [undefined, 200],
])("a write to m1 meets a short silence; if the replaced leader is %s, its outcome is %s", async (silentLeader, outcome) => {
  const { write, freeze } = await startSharedAddress(silentLeader);
  expect(await write()).toBe(200);
  freeze();
  expect([await write(), await write()]).toEqual([outcome, 200]);
});

test("a server that steps aside during a needless search is still left", async () => {
  const servers = new ApiServers("a", ["b"]);
  void servers.doubt("a", "silent", async () => ({ ready: undefined, unready: [], silent: [] }));
  await servers.doubt("a", "aside", async () => ({ ready: "b", unready: [], silent: [] }));
  expect(servers.current).toBe("b");
});
