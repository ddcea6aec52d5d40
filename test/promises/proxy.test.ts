// Release 0.5.0 ignored the upper-case HTTPS_PROXY for a store, and 0.6.0 follows it as etcdctl does. Programs of both cannot work,
// because going around a proxy that refuses would defeat its policy. So 0.6.0 wins, and the error says how to connect as before.
// Tier change: it is cheap for its folder.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { connect } from "../../src/library/entries/kv.js";

test.each([
  ["HTTPS_PROXY", "NO_PROXY"],
  ["https_proxy", "no_proxy"],
  ["grpc_proxy", "no_grpc_proxy"],
])("a call that the proxy of %s refuses fails, and names that variable and %s", async (variable, exceptions) => {
  const tunnels = new Set<string | undefined>();
  const proxy = createServer().on("connect", (request, socket) => {
    tunnels.add(request.url);
    socket.on("error", () => {}).end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  for (const name of Object.keys(process.env).filter((each) => /_proxy$/i.test(each))) vi.stubEnv(name, undefined);
  vi.stubEnv(variable, `http://ann:secret@127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  vi.stubEnv(exceptions, "example.com");
  const store = connect({ endpoints: ["http://store.invalid:2379"] });
  onTestFinished(() => {
    store.close();
    proxy.close();
    vi.unstubAllEnvs();
  });

  const message = await store.status({}).catch((error: Error) => error.message);
  expect(message).toContain(`${variable} sends this connection through a proxy; to connect directly, add store.invalid to ${exceptions}`);
  expect(message).not.toMatch(/secret|Resolution note/);
  expect([...tunnels]).toEqual(["store.invalid:2379"]);
});
