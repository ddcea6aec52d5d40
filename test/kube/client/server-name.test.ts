import { once } from "node:events";
import { createSecureServer } from "node:http2";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import { describe, expect, onTestFinished, test } from "vitest";
import { httpsTransport } from "../../../src/kube/client/index.ts";
import { issue, makeCa } from "../../../src/lib/pki/index.ts";

const ca = makeCa({ commonName: "test-ca", days: 2 });
const { certPem: cert, keyPem: key } = issue(ca, { commonName: "server", dnsNames: ["localhost", "api.test"], ips: ["192.0.2.1"] });
const nameOf = (socket: object): string => (socket as TLSSocket).servername || "none";

describe.each([
  ["HTTP/2", () => createSecureServer({ cert, key }, (request, response) => response.end(nameOf(request.socket)))],
  ["HTTP/1.1", () => createServer({ cert, key }, (request, response) => response.end(nameOf(request.socket)))],
])("the server name over %s", (_, create) => {
  async function sendName(host: string, tlsServerName?: string) {
    const server = create();
    await once(server.listen(0, host), "listening");
    const transport = httpsTransport({
      server: `https://${host}:${(server.address() as AddressInfo).port}`,
      ca: ca.certPem,
      ...(tlsServerName && { tlsServerName }),
    });
    onTestFinished(() => {
      transport.close();
      server.close();
    });
    const response = await transport.request({ method: "GET", path: "/", headers: {}, body: undefined, signal: undefined, stream: false });
    return Buffer.from(await response.bytes()).toString();
  }

  test("is the host's name", async () => expect(await sendName("localhost")).toBe("localhost"));
  test("is tls-server-name if there is one", async () => expect(await sendName("127.0.0.1", "api.test")).toBe("api.test"));
  test("has no trailing dot", async () => expect(await sendName("127.0.0.1", "api.test.")).toBe("api.test"));
  test("is not sent if it is an address", async () => expect(await sendName("127.0.0.1", "192.0.2.1")).toBe("none"));
  test.each([undefined, "192.0.2.2", "other.test"])("must be in the certificate: %s", (name) =>
    expect(sendName("127.0.0.1", name)).rejects.toThrow("does not match certificate"),
  );
});
