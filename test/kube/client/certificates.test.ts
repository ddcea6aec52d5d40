import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createSecureServer, type Http2SecureServer, type Http2Session, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fromKubeconfig, type HttpsOptions, httpsTransport, type Transport } from "../../../src/kube/client/index.ts";
import { issue, makeCa } from "../../../src/lib/pki/index.ts";

const ca = makeCa({ commonName: "test" });
const own = issue(ca, { commonName: "server", ips: ["127.0.0.1"] });
const clientOf = (commonName: string) => {
  const { certPem: cert, keyPem: key } = issue(ca, { commonName, usages: ["client"] });
  return { cert, key };
};

let server: Http2SecureServer;
let sessions: Http2Session[];
let refused: string;
let transport: Transport | undefined;
let url: string;
const ends: (() => void)[] = [];
/** Says who asks, and refuses one; a stream tells it again when it is asked to. */
beforeEach(async () => {
  [sessions, refused] = [[], ""];
  server = createSecureServer({ cert: own.certPem, key: own.keyPem, ca: ca.certPem, requestCert: true });
  server.on("session", (session) => sessions.push(session));
  server.on("stream", (stream: ServerHttp2Stream, { ":path": path }) => {
    const { subject } = (stream.session as Http2Session & { readonly socket: TLSSocket }).socket.getPeerCertificate();
    stream.respond({ ":status": subject.CN === refused ? 401 : 200 });
    if (path !== "/watch") return void stream.end(subject.CN);
    stream.write("begun");
    stream.on("close", () => {});
    ends.push(() => stream.end("more"));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(async () => {
  transport?.close();
  for (const session of sessions) session.destroy();
  await new Promise((done) => server.close(done));
  ends.length = 0;
});

const GET = { method: "GET", path: "/", headers: {}, body: undefined, signal: undefined, stream: false } as const;
async function asked(by: Transport): Promise<string> {
  const answer = await by.request(GET);
  return `${answer.status} ${Buffer.from(await answer.bytes()).toString()}`;
}

describe("a client's certificate", () => {
  test("that is renewed is shown from then on, and watches that run go on", async () => {
    const options: HttpsOptions = { server: url, ca: ca.certPem, ...clientOf("old") };
    transport = httpsTransport(options);
    expect(await asked(transport)).toBe("200 old");
    const watch = (await transport.request({ ...GET, path: "/watch", stream: true })).chunks()[Symbol.asyncIterator]();
    expect(String((await watch.next()).value)).toBe("begun");
    Object.assign(options, clientOf("new"));
    expect(await Promise.all([asked(transport), asked(transport)])).toEqual(["200 new", "200 new"]);
    expect(sessions.length).toBe(2);
    for (const end of ends) end();
    expect(String((await watch.next()).value)).toBe("more");
  });

  test("in files that a kubeconfig names is read again when the server refuses it, once both belong together", async () => {
    const directory = mkdtempSync(join(tmpdir(), "trimast-client-"));
    const write = (file: string, text: string) => writeFileSync(join(directory, file), text);
    const [first, second] = [clientOf("first"), clientOf("second")];
    write("c.crt", first.cert);
    write("c.key", first.key);
    write("ca.crt", ca.certPem);
    const config = [
      "current-context: c",
      "contexts: [{name: c, context: {cluster: k, user: u}}]",
      `clusters: [{name: k, cluster: {server: "${url}", certificate-authority: ca.crt}}]`,
      "users: [{name: u, user: {client-certificate: c.crt, client-key: c.key}}]",
    ].join("\n");
    try {
      transport = httpsTransport(fromKubeconfig(config, { directory }));
      expect(await asked(transport)).toBe("200 first");
      write("c.crt", second.cert);
      refused = "first";
      expect([await asked(transport), await asked(transport)]).toEqual(["401 first", "401 first"]);
      write("c.key", second.key);
      expect(await asked(transport)).toBe("200 second");
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
