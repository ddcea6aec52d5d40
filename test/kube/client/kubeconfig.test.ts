import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { ConfiguredServer } from "../../../src/control-plane/apiserver/webhooks/index.ts";
import { fromKubeconfig, httpsTransport } from "../../../src/kube/client/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";
import { serveWebhook, type TestWebhook } from "../../kit/webhook.ts";

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const kubeconfig = (user: string, cluster = "server: https://h:1"): string =>
  [
    "current-context: c",
    "contexts: [{name: c, context: {cluster: k, user: u}}]",
    `clusters: [{name: k, cluster: {${cluster}}}]`,
    `users: [{name: u, user: {${user}}}]`,
  ].join("\n");
const read = (user: string, cluster?: string, directory = ".") => fromKubeconfig(kubeconfig(user, cluster), { directory });

describe("a kubeconfig's user", () => {
  test("has a name and a password", () => {
    expect(read("username: ann, password: secret").headers).toEqual({
      authorization: `Basic ${Buffer.from("ann:secret").toString("base64")}`,
    });
  });
  test("takes null as absent, and a missing user as one without credentials", () => {
    expect(read("auth-provider: null, exec: null, token: null")).toEqual({ server: "https://h:1" });
    expect(fromKubeconfig(kubeconfig("token: t").replace("user: u", "user: gone"), { directory: "." })).toEqual({ server: "https://h:1" });
  });
  test("acts as another one", () => {
    expect(read("token: t, as: ann, as-uid: '7', as-groups: [a, b], as-user-extra: {Scope/x: [r, w]}").headers).toEqual({
      "impersonate-user": "ann",
      "impersonate-uid": "7",
      "impersonate-group": ["a", "b"],
      "impersonate-extra-scope%2Fx": ["r", "w"],
    });
  });
  test.each([
    ["auth-provider: {name: gcp}", undefined, 'user "u": auth-provider is not supported any more'],
    ["as-groups: [a]", undefined, "need a user to act as"],
    [
      "exec: {command: x, apiVersion: client.authentication.k8s.io/v1alpha1}",
      undefined,
      "apiVersion is client.authentication.k8s.io/v1 or",
    ],
    ["exec: {command: x, apiVersion: client.authentication.k8s.io/v1, interactiveMode: Always}", undefined, "needs a terminal"],
    ["exec: {apiVersion: client.authentication.k8s.io/v1}", undefined, "command is missing"],
    ["token: t", "server: https://h:1, proxy-url: 'socks5://p:1'", "proxy-url: socks5 proxies are not supported; use http or https"],
    ["token: t", "server: https://h:1, proxy-url: 'p p'", "p p is not a URL"],
  ])("%s with %s is refused: %s", (user, cluster, why) => expect(() => read(user, cluster)).toThrow(why));
});

/** A server that accepts the token `good-2` alone, and a program that counts its runs and writes `good-RUN`. */
async function guarded() {
  const webhook = await serveWebhook(({ headers }, response) => {
    if (headers.authorization === "Bearer good-2") return { ok: true };
    response.writeHead(401).end("{}");
    return undefined;
  });
  const directory = mkdtempSync(join(tmpdir(), "trimast-login-"));
  ends.push(
    () => webhook.stop(),
    () => rmSync(directory, { recursive: true }),
  );
  const program = join(directory, "login");
  const version = "client.authentication.k8s.io/v1";
  writeFileSync(
    program,
    `#!/bin/sh
echo "$KUBERNETES_EXEC_INFO" > "$OUT/info"; echo x >> "$OUT/runs"
echo '{"apiVersion": "${version}", "kind": "ExecCredential", "status": {"token": "good-'$(wc -l < "$OUT/runs" | tr -d ' ')'"}}'
`,
  );
  chmodSync(program, 0o755);
  const exec = `exec: {apiVersion: ${version}, command: ./login, provideClusterInfo: true, env: [{name: OUT, value: '${directory}'}]}`;
  const at = read(exec, clusterOf(webhook), directory);
  return { at, webhook, runs: () => readFileSync(join(directory, "runs"), "utf8").split("\n").length - 1, directory };
}
const clusterOf = ({ url, caBundle }: Pick<TestWebhook, "url" | "caBundle">): string =>
  `server: '${url}', certificate-authority-data: ${caBundle}`;
const LIMITS = { timeoutMs: 10_000, bytesMax: 1_000 };
const GET = { method: "GET", path: "/x", headers: {}, body: undefined, signal: undefined, stream: false } as const;

// The programs are shell scripts.
describe.skipIf(IS_WINDOWS)("a program with credentials", () => {
  test("is run once for many requests, and again when the server refuses them", async () => {
    const { at, runs, webhook, directory } = await guarded();
    const transport = httpsTransport(at);
    ends.push(() => transport.close());
    const statuses = async () => (await Promise.all([1, 2, 3].map(() => transport.request(GET)))).map(({ status }) => status);
    expect(await statuses()).toEqual([401, 401, 401]);
    expect(await statuses()).toEqual([200, 200, 200]);
    expect(await statuses()).toEqual([200, 200, 200]);
    expect(runs()).toBe(2);
    const info = JSON.parse(readFileSync(join(directory, "info"), "utf8"));
    expect(info.spec).toEqual({
      interactive: false,
      cluster: { server: webhook.url, "certificate-authority-data": webhook.caBundle },
    });
  });
  test("serves webhooks of the API too", async () => {
    const server = new ConfiguredServer((await guarded()).at);
    await expect(server.post("{}", LIMITS)).rejects.toThrow("answers 401");
    expect(await server.post("{}", LIMITS)).toBe('{"ok":true}');
  });
  test.each([
    ["echo nonsense", "did not write JSON"],
    [`echo '{"apiVersion": "v9", "status": {}}'`, "answers in v9"],
    [`echo '{"apiVersion": "client.authentication.k8s.io/v1"}'`, "did not return a status field"],
    [`echo '{"apiVersion": "client.authentication.k8s.io/v1", "status": {}}'`, "didn't return a token or cert/key pair"],
    ["echo not today >&2; exit 3", "not today"],
  ])("that does %j: %s", async (script, why) => {
    const { credentials } = read(`exec: {apiVersion: client.authentication.k8s.io/v1, command: sh, args: [-c, ${JSON.stringify(script)}]}`);
    await expect(credentials?.current()).rejects.toThrow(why);
  });
  test("that is missing: its hint is shown", async () => {
    const exec = "exec: {apiVersion: client.authentication.k8s.io/v1, command: no-such-login, installHint: ask Ann for it}";
    await expect(read(exec).credentials?.current()).rejects.toThrow(/no-such-login[\s\S]*ask Ann for it/);
  });
});

/** An HTTP proxy on loopback that notes where it was asked to connect. */
async function serveProxy(): Promise<{ readonly url: string; readonly asked: string[] }> {
  const asked: string[] = [];
  const sockets = new Set<Socket>();
  const server: Server = createServer().on("connect", ({ url = "", headers }, socket: Socket) => {
    asked.push(`${url} ${headers["proxy-authorization"] ?? ""}`.trim());
    const [host = "", port] = url.split(":");
    if (host !== "127.0.0.1") return void socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    const to = connect(Number(port), host, () => socket.write("HTTP/1.1 200 OK\r\n\r\n"));
    for (const one of [socket, to]) sockets.add(one.on("error", () => one.destroy()));
    socket.pipe(to).pipe(socket);
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  ends.push(() => {
    for (const socket of sockets) socket.destroy();
    return new Promise((done) => server.close(done));
  });
  return { url: `http://ann:pass@127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}
const LOGIN = `Basic ${Buffer.from("ann:pass").toString("base64")}`;

describe("a proxy", () => {
  test("leads to a server with HTTP/1.1, for clients and for webhooks", async () => {
    const [proxy, webhook] = [await serveProxy(), await serveWebhook(() => ({ ok: true }))];
    ends.push(() => webhook.stop());
    const at = read("token: t", `${clusterOf(webhook)}, proxy-url: '${proxy.url}'`);
    const transport = httpsTransport(at);
    ends.push(() => transport.close());
    expect((await transport.request(GET)).status).toBe(200);
    proxy.asked.length = 0;
    const server = new ConfiguredServer(at);
    for (let i = 0; i < 3; i++) expect(await server.post("{}", LIMITS)).toBe('{"ok":true}');
    // One connection is used for all three.
    expect(proxy.asked).toEqual([`127.0.0.1:${webhook.port} ${LOGIN}`]);
  });
  test("leads to a server with HTTP/2", async () => {
    const { certPem, keyPem } = selfSigned({ commonName: "localhost", dnsNames: [], ips: ["127.0.0.1"], usages: ["server"] });
    const server = createSecureServer({ key: keyPem, cert: certPem }, (request, response) => {
      response.end(`${request.httpVersion} ${JSON.stringify(request.headers["impersonate-group"])}`);
    });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    ends.push(() => new Promise((done) => server.close(done)));
    const { port } = server.address() as AddressInfo;
    const proxy = await serveProxy();
    const place = { url: `https://127.0.0.1:${port}`, caBundle: Buffer.from(certPem).toString("base64") };
    const transport = httpsTransport(read("token: t, as: ann, as-groups: [a, b]", `${clusterOf(place)}, proxy-url: '${proxy.url}'`));
    ends.push(() => transport.close());
    const answer = await transport.request(GET);
    expect(Buffer.from(await answer.bytes()).toString()).toBe('2.0 "a, b"');
    expect(proxy.asked).toEqual([`127.0.0.1:${port} ${LOGIN}`]);
  });
  test("that refuses is named", async () => {
    const proxy = await serveProxy();
    const transport = httpsTransport(read("token: t", `server: 'https://[::1]:1', proxy-url: '${proxy.url}'`));
    await expect(transport.request(GET)).rejects.toThrow(/the proxy at 127\.0\.0\.1 answers 403 to CONNECT \[::1\]:1/);
  });
});
