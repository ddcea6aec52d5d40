// Tier change: it is too slow for the quick tier.
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type TLSSocket } from "node:tls";
import { expect, test, vi } from "vitest";
import { ensurePki, readPki } from "../../../src/cluster/pki/index.ts";
import { createNodeClock, createNodeLog } from "../../../src/lib/host/node/index.ts";
import { listen } from "../../../src/lib/http/index.ts";
import { ActiveKeys, reloadCertificatesPeriodically } from "../../../src/master/process/api/active-keys.ts";
import { until } from "../../kit/until.ts";
import { ERRORS, LIMITS, textResponse } from "../../lib/http/field.ts";

const DAY_MS = 86_400_000;
const WANTS = { server: "https://127.0.0.1:6443", ips: [] };

test("an API has certificates that were renewed on disk for new connections, and open ones go on", async () => {
  const clusterDir = mkdtempSync(join(tmpdir(), "trimast-renewed-"));
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() - 340 * DAY_MS });
  const pki = ensurePki(clusterDir, WANTS);
  vi.useRealTimers();
  const used = new ActiveKeys(pki);
  const { tls, kubeletClient: nodeClient, frontProxy } = used;
  const clock = createNodeClock();
  const listeners = await listen({ tls, clock, limits: LIMITS, errors: ERRORS, handle: async () => textResponse(200, "here") }, [
    { host: "127.0.0.1", port: 0 },
  ]);
  const sockets: TLSSocket[] = [];
  const opened = async (): Promise<string> => {
    const socket = connect({ host: "127.0.0.1", port: listeners[0]?.port, ca: pki.ca, servername: "localhost" });
    sockets.push(socket);
    await new Promise((done, fail) => socket.once("secureConnect", done).once("error", fail));
    return (socket.getPeerX509Certificate() as X509Certificate).toString();
  };
  const following = reloadCertificatesPeriodically({
    readPki: () => readPki(clusterDir),
    keys: used,
    api: { listeners, useKeys: () => {} },
    host: { clock, log: createNodeLog({}) },
    intervalMs: 10,
  });
  try {
    expect(await opened()).toBe(new X509Certificate(pki.serverCert).toString());
    const next = ensurePki(clusterDir, WANTS);
    expect(next.serverCert).not.toBe(pki.serverCert);
    await until(
      "new connections have the new certificate",
      async () => (await opened()) === new X509Certificate(next.serverCert).toString(),
    );
    expect([nodeClient, frontProxy]).toEqual([{ ...next.kubeletClient, ca: next.ca }, next.frontProxy]);
    const [first] = sockets as [TLSSocket];
    first.write("GET / HTTP/1.1\r\nhost: localhost\r\n\r\n");
    expect(String(await new Promise((done) => first.once("data", done)))).toContain("200 OK");
  } finally {
    following.stop();
    for (const socket of sockets) socket.destroy();
    await Promise.all(listeners.map((one) => one.close()));
    rmSync(clusterDir, { recursive: true });
  }
});
