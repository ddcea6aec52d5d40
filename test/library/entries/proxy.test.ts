// A store is reached through the proxy of the environment, as with etcdctl. If that refuses, the error says how to connect directly.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { connect } from "../../../src/library/entries/kv.ts";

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
