// Tier change: it is too slow for the quick tier.
import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createSecureServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { tlsOf } from "../../../src/kube/client/https-options.ts";
import type { Log } from "../../../src/lib/host/index.ts";
import { Credentials, secureAcceptor } from "../../../src/lib/host/node/tls/index.ts";
import { connect as connectTo, dialTcp } from "../../../src/lib/http/connect.ts";
import { subjectOf, writeCertificate, writeName } from "../../../src/lib/pki/certificate.ts";
import { basicConstraints, subjectKeyId, usageExtensions } from "../../../src/lib/pki/extensions.ts";
import { authorityIds, type Issued, issue, keyPemOf, type LeafRequest, newKeyPair, selfSigned } from "../../../src/lib/pki/index.ts";
import { createGrpcClient } from "../../../src/store/etcd/rpc/client/channel.ts";
import { CHAIN_CASES, make, user } from "../pki/chain-cases.ts";
import { ask, client, PROTOCOLS } from "./clients.ts";
import { Field, textResponse } from "./field.ts";

const DAY_MS = 86_400_000;
const HOST = "127.0.0.1";
const PAST = { notBefore: new Date(Date.now() - 3 * DAY_MS), days: 1 };

function authority(commonName: string, by?: Issued): Issued {
  const pair = newKeyPair();
  const subject = writeName({ commonName });
  const certPem = writeCertificate({
    subject,
    issuer: by === undefined ? subject : subjectOf(new X509Certificate(by.certPem)),
    key: pair.publicKey,
    signer: by === undefined ? pair.privateKey : createPrivateKey(by.keyPem),
    validity: { from: new Date(Date.now() - 5 * DAY_MS), to: new Date(Date.now() + 9 * DAY_MS) },
    extensions: [basicConstraints("any"), ...usageExtensions(["cert sign"]), subjectKeyId(pair.publicKey)],
  });
  return { certPem, keyPem: keyPemOf(pair) };
}
const root = authority("root");
const middle = authority("middle", root);
const leafOf = (by: Issued, more: LeafRequest = {}): Issued => issue(by, { commonName: "leaf", ips: [HOST], ...more });
const chain = (first: Issued, ...more: readonly Issued[]): Issued => ({
  ...first,
  certPem: [first, ...more].map((c) => c.certPem).join(""),
});
const leaf = leafOf(middle);
const joined = (all: readonly Issued[]): Issued => chain(...(all as [Issued]));

interface Case {
  readonly name: string;
  readonly shown: Issued;
  readonly bundle: Issued;
  readonly isTrusted: boolean;
}
const pinned = (name: string, shown: Issued, isTrusted: boolean): Case => ({ name, shown, bundle: shown, isTrusted });
/** An expired certificate with the subject and key of the intermediate CA. */
const expiredMiddle: Issued = {
  ...middle,
  certPem: writeCertificate({
    subject: subjectOf(new X509Certificate(middle.certPem)),
    issuer: subjectOf(new X509Certificate(root.certPem)),
    key: new X509Certificate(middle.certPem).publicKey,
    signer: createPrivateKey(root.keyPem),
    validity: { from: PAST.notBefore, to: new Date(Date.now() - DAY_MS) },
    extensions: [basicConstraints("any"), ...usageExtensions(["cert sign"])],
  }),
};

/** The expected results follow `Certificate.Verify` in Go's crypto/x509. `other` is the key usage that is wrong for this peer. */
const casesFor = (other: "client" | "server"): readonly Case[] => [
  { name: "the root", shown: chain(leaf, middle), bundle: root, isTrusted: true },
  { name: "the intermediate", shown: leaf, bundle: middle, isTrusted: true },
  { name: "the intermediate, which is also shown", shown: chain(leaf, middle, root), bundle: middle, isTrusted: true },
  pinned("the leaf", leaf, true),
  { name: "the leaf, shown with its chain", shown: chain(leaf, middle), bundle: leaf, isTrusted: true },
  pinned("a self-signed leaf", selfSigned({ commonName: "own", ips: [HOST] }), true),
  { name: "the root, but the intermediate is not shown", shown: leaf, bundle: root, isTrusted: false },
  { name: "another leaf of the same name and issuer", shown: chain(leaf, middle, root), bundle: leafOf(middle), isTrusted: false },
  { name: "another intermediate of the same name", shown: chain(leaf, middle), bundle: authority("middle", root), isTrusted: false },
  { name: "a leaf that signed the shown one", shown: leafOf(leaf, { commonName: "below" }), bundle: leaf, isTrusted: false },
  { name: "an expired intermediate", shown: leaf, bundle: expiredMiddle, isTrusted: false },
  { name: "the intermediate of an expired leaf", shown: leafOf(middle, PAST), bundle: middle, isTrusted: false },
  { name: "the intermediate of a leaf for another usage", shown: leafOf(middle, { usages: [other] }), bundle: middle, isTrusted: false },
  pinned("an expired leaf", leafOf(middle, PAST), false),
  pinned("a leaf for another usage", leafOf(middle, { usages: [other] }), false),
];
const OF_SERVERS: readonly Case[] = [
  ...casesFor("client"),
  pinned("a leaf for another host", leafOf(middle, { ips: ["127.0.0.2"] }), false),
  { name: "the intermediate of a leaf for another host", shown: leafOf(middle, { ips: ["127.0.0.2"] }), bundle: middle, isTrusted: false },
];

const cleanUps: (() => void)[] = [];
afterEach(() => {
  for (const cleanUp of cleanUps.splice(0)) cleanUp();
});
async function listening(server: Server): Promise<number> {
  server.on("connection", (socket: Socket) => cleanUps.push(() => socket.destroy()));
  cleanUps.push(() => server.close());
  await new Promise<void>((done) => server.listen(0, HOST, done));
  return (server.address() as AddressInfo).port;
}

const CLIENTS: Readonly<Record<string, (port: number, ca: string) => Promise<boolean>>> = {
  "webhooks, aggregated servers, issuers and registries": (port, ca) =>
    connectTo(dialTcp, { target: { host: HOST, port, tls: { ca } } }).then(
      (socket) => socket.destroy().destroyed,
      () => false,
    ),
  "the API's client": (port, ca) =>
    new Promise((resolve) => {
      const socket = connect({ host: HOST, port, ...tlsOf({ server: `https://${HOST}:${port}`, ca }) }, () =>
        resolve(socket.destroy().destroyed),
      );
      socket.on("error", () => resolve(false));
    }),
  "the store's client": (port, ca) =>
    new Promise((resolve) => {
      const client = createGrpcClient(`https://${HOST}:${port}`, { tls: { ca: Buffer.from(ca) } });
      cleanUps.push(() => client.close());
      const same = (bytes: Buffer): Buffer => bytes;
      client.makeUnaryRequest("/a/b", same, same, Buffer.alloc(0), (error) => resolve(error?.details === "reached"));
    }),
};

describe.each(Object.entries(CLIENTS))("%s", (_name, trusts) => {
  test.each(OF_SERVERS)("with a bundle of $name: $isTrusted", async ({ shown, bundle, isTrusted }) => {
    const server = createSecureServer({ key: shown.keyPem, cert: shown.certPem, allowHTTP1: true });
    const trailers = { "content-type": "application/grpc", "grpc-status": "5", "grpc-message": "reached" };
    server.on("stream", (stream: ServerHttp2Stream) => stream.on("error", () => {}).respond(trailers, { endStream: true }));
    expect(await trusts(await listening(server), bundle.certPem)).toBe(isTrusted);
  });
});

describe("the store's ports", () => {
  const log = { info: () => {}, warn: () => {} } as unknown as Log;
  const admits = (port: number, { keyPem: key, certPem: cert }: Issued): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect({ host: HOST, port, key, cert, rejectUnauthorized: false });
      socket.on("data", () => resolve(true)).on("error", () => {});
      socket.on("close", () => resolve(false));
    });

  async function openPort(bundle: Issued, revoked?: Issued) {
    const folder = mkdtempSync(join(tmpdir(), "trimast-bundles-"));
    cleanUps.push(() => rmSync(folder, { recursive: true }));
    const write = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const files = { certFile: write("crt", leaf.certPem), keyFile: write("key", leaf.keyPem), trustedCaFile: write("ca", bundle.certPem) };
    const list = revoked && { crlFile: write("crl", new X509Certificate(revoked.certPem).serialNumber.replace(/^0+/, "")) };
    const readRevoked = (file: Uint8Array) => new Set([file.toString()]);
    const credentials = new Credentials({ files: { kind: "files", ...files, ...list }, versions: {}, log, readRevoked });
    const acceptor = secureAcceptor({ credentials, log, protocols: ["h2"] }, (socket) => socket.end("in"));
    return { write, port: await listening(createServer((socket) => acceptor.take(socket))) };
  }

  test.each(casesFor("server"))("with a CA file of $name: $isTrusted, also after a reload", async ({ shown, bundle, isTrusted }) => {
    const { port, write } = await openPort(bundle);
    expect(await admits(port, shown)).toBe(isTrusted);
    write("ca", `${bundle.certPem}\n`);
    expect(await admits(port, shown)).toBe(isTrusted);
  });

  test.each(CHAIN_CASES)("with a CRL, $name: trusted by $trustedBy", async ({ sent, bundle, trustedBy }) => {
    const { port } = await openPort(joined(bundle), middle);
    expect(await admits(port, joined(sent))).toBe(trustedBy.length > 0);
  });

  test("a revoked intermediate cannot hide out of order", async () => {
    const lower = authority("lower", middle);
    expect(await admits((await openPort(root, middle)).port, chain(leafOf(lower), root, middle, lower))).toBe(false);
  });

  test("the reissue of a revoked intermediate counts, whatever the CA file holds or other clients have sent", async () => {
    const top = make("top");
    const revoked = make("issuer", { by: top });
    const reissued = make("issuer", { of: revoked, by: top });
    expect(await admits((await openPort(chain(top, revoked, reissued), revoked)).port, chain(user(reissued), reissued))).toBe(true);
    const lower = make("lower", { by: reissued });
    const { port } = await openPort(top, revoked);
    expect(await admits(port, chain(user(lower), lower, revoked))).toBe(false);
    expect(await admits(port, chain(user(lower), top, reissued, lower))).toBe(true);
  });

  test("a revoked intermediate cannot hide behind a forged one", async () => {
    const { port } = await openPort(root, middle);
    const other = authority("other", root);
    expect(await admits(port, chain(leafOf(other), other))).toBe(true);
    expect(await admits(port, chain(leaf, middle))).toBe(false);
    // OpenSSL skips an expired candidate, and Node does not.
    expect(await admits(port, chain(leaf, forge(middle, root, -DAY_MS), middle))).toBe(false);
  });
});

/** Returns a certificate with the name and key of `subject` that names `issuer` as its issuer, but is signed by an unrelated key. */
function forge(subject: Issued, issuer: Issued, leftMs = DAY_MS): Issued {
  const real = new X509Certificate(subject.certPem);
  const certPem = writeCertificate({
    subject: subjectOf(real),
    issuer: subjectOf(new X509Certificate(issuer.certPem)),
    key: real.publicKey,
    signer: newKeyPair().privateKey,
    validity: { from: PAST.notBefore, to: new Date(Date.now() + leftMs) },
    extensions: [basicConstraints("any"), ...usageExtensions(["cert sign"])],
  });
  return { certPem, keyPem: "" };
}

describe("the ports of the API and of nodes", () => {
  let field: Field;
  beforeAll(async () => {
    field = await Field.open();
    field.on("/who", ({ certificate }) => textResponse(200, JSON.stringify(certificate)));
  });
  afterAll(() => field.close());
  const trust = (...bundle: readonly Issued[]) =>
    field.listeners[0]?.setTls({ key: leaf.keyPem, cert: leaf.certPem, ca: bundle.map(({ certPem }) => certPem) });
  const identify = async ({ keyPem: key, certPem: cert }: Issued) => {
    const node = client("HTTP/1.1", { ...field.trust, ca: undefined, rejectUnauthorized: false, key, cert });
    return JSON.parse((await ask(node, { path: "/who" }).finally(() => node.close())).body.toString());
  };

  test.each(casesFor("server"))("with a CA file of $name: $isTrusted", async ({ shown, bundle, isTrusted }) => {
    trust(bundle);
    expect(await identify(shown)).toMatchObject({ isTrusted, authorities: isTrusted ? [...authorityIds(bundle.certPem)] : [] });
  });

  test.each(CHAIN_CASES)("$name: trusted by $trustedBy", async ({ sent, bundle, trustedBy }) => {
    trust(...bundle);
    const { isTrusted, fromMs, untilMs } = await identify(joined(sent));
    expect(isTrusted && fromMs <= Date.now() && Date.now() <= untilMs).toBe(trustedBy.length > 0);
  });

  test.each(PROTOCOLS)("over %s, a connection outlasts a root that has a renewal, but not the renewal", async (protocol) => {
    const ending = make("ending", { days: [-5, 2] });
    trust(ending, make("ending", { of: ending, days: [1, 4] }));
    const { keyPem: key, certPem: cert } = user(ending);
    const alice = client(protocol, { ...field.trust, ca: undefined, rejectUnauthorized: false, key, cert });
    onTestFinished(() => alice.close());
    const startMs = Date.now();
    const now = vi.spyOn(Date, "now");
    onTestFinished(() => now.mockRestore());
    const validOn: boolean[] = [];
    for (const day of [0, 3, 5]) {
      now.mockReturnValue(startMs + day * DAY_MS);
      const { fromMs, untilMs } = JSON.parse((await ask(alice, { path: "/who" })).body.toString());
      validOn.push(fromMs <= Date.now() && Date.now() <= untilMs);
    }
    expect(validOn).toEqual([true, true, false]);
  });

  const proxies = authority("proxies");
  test.each([
    { name: "a user's CA under the proxies'", shown: chain(leafOf(root), forge(root, proxies)), of: [root] },
    { name: "the same, with the proxies' CA", shown: chain(leafOf(root), forge(root, proxies), proxies), of: [root] },
    { name: "the proxies' CA under the users'", shown: chain(leafOf(proxies), forge(proxies, root)), of: [proxies] },
    { name: "a copy of the proxies' CA", shown: chain(leafOf(proxies), forge(proxies, proxies)), of: [proxies] },
    { name: "a link above a real intermediate", shown: chain(leaf, middle, forge(root, proxies)), of: [root] },
    { name: "an intermediate before the real one", shown: chain(leaf, forge(middle, proxies, -DAY_MS), middle), of: [root] },
  ])("a forged certificate leads to no other CA: $name", async ({ shown, of }) => {
    trust(root, proxies);
    expect((await identify(shown)).authorities).toEqual(of.flatMap(({ certPem }) => [...authorityIds(certPem)]));
  });
});
