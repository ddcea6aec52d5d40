// Each row tests one rule of the registry client. The rules follow containerd's core/remotes/docker, unless the row names another source.
// Tier change: it is too slow for the quick tier.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { OutgoingHttpHeaders } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";
import { createServer } from "node:tls";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import { parseReference } from "../../../src/node/images/format/index.ts";
import { BlobStore, type RegistryCredentials, type RegistryError } from "../../../src/node/images/index.ts";
import { pullImage } from "../../../src/node/images/registry/pull.ts";
import { pushImage } from "../../../src/node/images/registry/push.ts";
import { TestCa } from "../../kit/certificates.ts";
import { makeImage } from "./image.ts";
import { type Served, startRegistry, type TestRegistry } from "./registry.ts";
import { sha256 } from "./tar.ts";

// Backoff delays are recorded, and return immediately.
const waits = vi.hoisted((): number[] => []);
vi.mock("node:timers/promises", async (original) => ({
  ...(await original<object>()),
  setTimeout: async (ms: number) => void waits.push(ms),
}));

const image = makeImage({ layers: [[{ path: "a", text: "1" }]] });
const layer = image.layers[0] as Buffer;
const PLATFORM = { os: "linux", architecture: "amd64", variant: "" };
const PASSWORD = { username: "ann", password: "secret", token: "" };
const IDENTITY = { username: "", password: "", token: "identity" };
const SCOPE = "repository:app:pull";
const ANONYMOUS_GET = `GET service=s scope=${SCOPE}`;
const PASSWORD_POST = `POST client_id=trimast grant_type=password password=secret scope=${SCOPE} service=s username=ann`;
const IDENTITY_POST = `POST client_id=trimast grant_type=refresh_token refresh_token=identity scope=${SCOPE} service=s`;
const DENIED = "pull access denied, repository does not exist or may require authorization";

/** The image's registry and another host, each with its token service. */
const NAMES = ["registry", "tokens", "other", "otherTokens"] as const;
type Name = (typeof NAMES)[number];
interface Seen {
  /** How many requests the mock got before this one. */
  readonly index: number;
  readonly method: string;
  readonly url: string;
  /** The Authorization header with Basic credentials decoded, or "-" if it is absent. */
  readonly authorization: string;
  form?: string;
}
interface MockResponse {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: string | Buffer;
  /** The connection is closed after the body, which is shorter than announced. */
  readonly isCut?: boolean;
}
/** Returns undefined to let the mock act as an ordinary registry. */
type Behaviour = (request: Seen) => MockResponse | undefined;
type Mock = TestRegistry & { readonly seen: Seen[] };
type ByMock<T> = { readonly [name in Name]?: T };
interface Row extends ByMock<Behaviour> {
  readonly name: string;
  readonly credentials?: RegistryCredentials;
  readonly isHttps?: boolean;
  readonly isUntrusted?: boolean;
  /** How many bytes of the layer an earlier download left. */
  readonly partial?: number;
  /** The error's code, and its message with the names of the mocks in place of their addresses. Default: success. */
  readonly error?: readonly unknown[];
  /** The distinct Authorization headers that each mock must receive, in order. */
  readonly sees?: ByMock<readonly string[]>;
  /** All requests that a token service got. */
  readonly asked?: ByMock<readonly string[]>;
  readonly requests?: ByMock<number>;
  /** The expected backoff delays in milliseconds. By default, none is expected. */
  readonly waits?: readonly number[];
  readonly check?: () => void;
}

const mocks = {} as Record<Name, Mock>;
const urlOf = (name: Name): string => `http://${mocks[name].host}`;

function reply(status: number, headers: OutgoingHttpHeaders = {}, body: string | object = ""): MockResponse {
  return { status, headers, body: typeof body === "string" || Buffer.isBuffer(body) ? body : JSON.stringify(body) };
}
function always(...response: Parameters<typeof reply>): Behaviour {
  return () => reply(...response);
}
function when(matches: (request: Seen) => boolean, behaviour: Behaviour, otherwise?: Behaviour): Behaviour {
  return (request) => (matches(request) ? behaviour(request) : otherwise?.(request));
}
function redirectTo(name: Name, status = 307): Behaviour {
  return ({ url }) => reply(status, { location: `${urlOf(name)}${url}` });
}
function challenge(service: Name = "tokens", rest = `,scope="${SCOPE}"`): Behaviour {
  return () => reply(401, { "www-authenticate": `Bearer realm="${urlOf(service)}/token",service="s"${rest}` });
}
function numberedTokens(more = {}): Behaviour {
  return ({ index }) => reply(200, {}, { token: `t${index}`, ...more });
}
const first = (count: number, behaviour: Behaviour, otherwise?: Behaviour) => when(({ index }) => index < count, behaviour, otherwise);
const wants = (authorization: string, refusal: Behaviour, otherwise?: Behaviour) =>
  when((request) => request.authorization !== authorization, refusal, otherwise);
const isMethod = (method: string) => (request: Seen) => request.method === method;
const isLayer = ({ url }: Seen) => url.endsWith(sha256(layer));
const isBlob = ({ url }: Seen) => url.includes("/blobs/");
const isUpload = ({ url }: Seen) => url.includes("digest=");
const wantsToken = wants("Bearer t", challenge());
const basicChallenge = always(401, { "www-authenticate": 'Basic realm="r"' });
const grants = (token: string) => always(200, {}, { access_token: token });
const errors = (code: string, message: string) => ({ errors: [{ code, message, detail: { hidden: true } }] });
const breaksOff: Behaviour = () => ({ ...reply(200, { "content-length": 100 }, "{"), isCut: true });
const layerFrom = (status: number, start: number) =>
  when(isLayer, always(status, { "content-range": `bytes ${start}-${layer.length - 1}/${layer.length}` }, layer.subarray(start)));

const REDIRECTS: readonly Row[] = [
  {
    name: "a host that a redirect leads to gets its own token, and neither it nor its token service gets the login",
    credentials: PASSWORD,
    registry: redirectTo("other"),
    other: wants("Bearer o", challenge("otherTokens")),
    otherTokens: grants("o"),
    sees: { registry: ["-"], other: ["-", "Bearer o"] },
    asked: { otherTokens: [ANONYMOUS_GET] },
  },
  {
    name: "two hosts that both want a token keep them apart",
    credentials: IDENTITY,
    registry: wants("Bearer t", challenge(), when(isBlob, redirectTo("other"))),
    other: wants("Bearer o", challenge("otherTokens")),
    otherTokens: grants("o"),
    sees: { registry: ["-", "Bearer t"], other: ["-", "Bearer o"] },
    asked: { tokens: [IDENTITY_POST], otherTokens: [ANONYMOUS_GET] },
  },
  {
    name: "another host's Basic challenge is not answered",
    credentials: PASSWORD,
    registry: redirectTo("other"),
    other: basicChallenge,
    sees: { registry: ["-"], other: ["-"] },
    error: ["unauthorized", `${DENIED}: other responded with 401 Unauthorized`],
  },
  {
    name: "a redirect within the host keeps the authorization",
    credentials: PASSWORD,
    registry: wants("Basic ann:secret", basicChallenge, ({ url }) =>
      url.endsWith("?moved") ? undefined : reply(302, { location: "?moved" }),
    ),
    sees: { registry: ["-", "Basic ann:secret"] },
    requests: { registry: 9 },
  },
  {
    name: "a loop of redirects ends",
    registry: when(isBlob, redirectTo("registry")),
    error: ["notFound", "registry redirects more than 10 times"],
  },
  {
    name: "304 is no redirect",
    registry: redirectTo("other", 304),
    requests: { other: 0 },
    error: ["notFound", "registry responded with 304 Not Modified"],
  },
  {
    name: "Trimast's rule: a redirect from HTTPS to HTTP is refused",
    isHttps: true,
    registry: redirectTo("other"),
    requests: { other: 0 },
    error: ["notFound", "registry redirects from HTTPS to HTTP"],
  },
];

const LOGINS: readonly Row[] = [
  { name: "a login is not sent unless it is demanded", credentials: PASSWORD, sees: { registry: ["-"] } },
  { name: "one anonymous token serves the whole pull", registry: wantsToken, asked: { tokens: [ANONYMOUS_GET] } },
  { name: "a password goes into OAuth's POST", credentials: PASSWORD, registry: wantsToken, asked: { tokens: [PASSWORD_POST] } },
  ...[400, 401, 404, 405].map((status) => ({
    name: `a password goes into a GET after ${status} to the POST`,
    credentials: PASSWORD,
    registry: wantsToken,
    tokens: when(isMethod("POST"), always(status), always(200, {}, { token: "t" })),
    asked: { tokens: [PASSWORD_POST, `${ANONYMOUS_GET} Basic ann:secret`] },
  })),
  ...[IDENTITY, { ...IDENTITY, username: "0000" }].map((credentials) => ({
    name: `an identity token with the name "${credentials.username}" is exchanged, and never sent to the registry`,
    credentials,
    registry: wantsToken,
    sees: { registry: ["-", "Bearer t"] },
    asked: { tokens: [IDENTITY_POST] },
  })),
  {
    name: "an identity token goes into a GET after 404 to the POST",
    credentials: IDENTITY,
    registry: wantsToken,
    tokens: when(isMethod("POST"), always(404), grants("t")),
    asked: { tokens: [IDENTITY_POST, `${ANONYMOUS_GET} Basic :identity`] },
  },
  {
    name: "an identity token does not go into a GET after 405",
    credentials: IDENTITY,
    registry: wantsToken,
    tokens: always(405),
    asked: { tokens: [IDENTITY_POST] },
    error: ["unauthorized", "cannot get a token: tokens responded with 405 Method Not Allowed"],
  },
  {
    name: "an access token is sent as it is",
    credentials: { username: "", password: "", token: "", registryToken: "t" },
    registry: wantsToken,
    sees: { registry: ["Bearer t"] },
  },
  {
    name: "Trimast's rule: a token service's redirect to another host carries no secret",
    credentials: PASSWORD,
    registry: wantsToken,
    tokens: redirectTo("otherTokens"),
    otherTokens: grants("t"),
    asked: { otherTokens: [ANONYMOUS_GET] },
  },
  {
    name: "Trimast's rule: a registry with HTTPS cannot name a token service without it",
    isHttps: true,
    credentials: PASSWORD,
    registry: wantsToken,
    asked: { tokens: [] },
    error: ["unauthorized", "registry asks to send credentials without encryption"],
  },
  {
    name: "a wrong password is tried once",
    credentials: PASSWORD,
    registry: basicChallenge,
    requests: { registry: 2 },
    error: ["unauthorized", `${DENIED}: registry responded with 401 Unauthorized`],
  },
  {
    name: "the repository's scope is requested if the challenge names none",
    registry: wants("Bearer t", challenge("tokens", "")),
    asked: { tokens: [ANONYMOUS_GET] },
  },
  {
    name: "each scope of a challenge is a parameter of its own",
    registry: wants("Bearer t", challenge("tokens", `,scope="repository:base:pull ${SCOPE}"`)),
    asked: { tokens: [`${ANONYMOUS_GET} scope=repository:base:pull`] },
  },
  {
    name: "a token that is rejected later is replaced once for all downloads",
    registry: (request) => wants(isBlob(request) ? "Bearer t1" : "Bearer t0", challenge("tokens", ',error="invalid_token"'))(request),
    tokens: numberedTokens(),
    requests: { tokens: 2 },
  },
  {
    name: "an expired token is replaced before it is sent",
    registry: first(1, challenge()),
    tokens: numberedTokens({ expires_in: 1e-9 }),
    check: () => expect(mocks.registry.seen.slice(0, 3).map(({ authorization }) => authorization)).toEqual(["-", "Bearer t0", "Bearer t1"]),
  },
  {
    name: "a fresh token that is rejected ends the pull, with the challenge's reason",
    registry: challenge("tokens", ',error="insufficient_scope"'),
    requests: { registry: 2, tokens: 1 },
    error: ["unauthorized", `${DENIED}: registry responded with 401 Unauthorized: insufficient_scope`],
  },
  {
    name: "an empty token is none",
    registry: wantsToken,
    tokens: grants(""),
    error: ["unauthorized", "tokens sent no token"],
  },
];

const RETRIES: readonly Row[] = [
  ...[408, 429, 500, 502, 503, 504].map((status) => ({
    name: `${status} is retried, after growing waits`,
    registry: first(2, always(status)),
    waits: [500, 1000],
  })),
  {
    name: "501 is not retried",
    registry: always(501),
    requests: { registry: 1 },
    error: ["unavailable", "registry responded with 501 Not Implemented"],
  },
  { name: "RFC 9110: Retry-After in seconds is obeyed", registry: first(1, always(429, { "retry-after": "7" })), waits: [7000] },
  {
    name: "RFC 9110: Retry-After as a date is obeyed, by the registry's clock",
    registry: first(1, always(503, { date: "Mon, 01 Jan 2001 00:00:00 GMT", "retry-after": "Mon, 01 Jan 2001 00:00:09 GMT" })),
    waits: [9000],
  },
  {
    name: "a rate limit that lasts ends after five attempts, with the registry's message",
    registry: when(isMethod("GET"), always(429, {}, errors("TOOMANYREQUESTS", "You have reached your pull rate limit."))),
    waits: [500, 1000, 2000, 4000],
    error: ["unavailable", "registry responded with 429 Too Many Requests: toomanyrequests: You have reached your pull rate limit."],
  },
  {
    name: "Trimast's rule: a long Retry-After is reported instead of waited for",
    registry: always(429, { "retry-after": "3600" }, errors("TOOMANYREQUESTS", "quota")),
    error: ["unavailable", "registry responded with 429 Too Many Requests (retry after 3600 s): toomanyrequests: quota"],
  },
  {
    name: "Trimast's rule: a busy token service is retried",
    credentials: PASSWORD,
    registry: wantsToken,
    tokens: first(1, always(429, { "retry-after": "2" }), first(2, always(503), grants("t"))),
    waits: [2000, 1000],
  },
  {
    name: "a token service that stays down is unavailable, and has not refused the login",
    registry: wantsToken,
    tokens: always(503, {}, { details: "maintenance" }),
    waits: [500, 1000, 2000, 4000],
    error: ["unavailable", "cannot get a token: tokens responded with 503 Service Unavailable: maintenance"],
  },
  {
    name: "a manifest that breaks off is fetched again",
    registry: when(({ index }) => index === 1, breaksOff),
    waits: [500],
  },
  {
    name: "an untrusted certificate is not retried",
    isHttps: true,
    isUntrusted: true,
    error: ["unavailable", expect.stringMatching(/certificate/)],
  },
  { name: "a resumed download may come with 200 and Content-Range", registry: layerFrom(200, 20), partial: 20 },
  { name: "a resumed download may begin at the start again", registry: layerFrom(206, 0), partial: 20 },
  {
    name: "a resumed download must not leave a gap",
    registry: layerFrom(206, 30),
    partial: 20,
    error: ["unavailable", `registry sent another range of ${sha256(layer)} than was requested`],
  },
];

const ERRORS: readonly Row[] = [
  {
    name: "the reason for 403 to a HEAD is fetched with a GET",
    registry: always(403, {}, errors("DENIED", "this address is blocked")),
    requests: { registry: 2 },
    error: ["unauthorized", `${DENIED}: registry responded with 403 Forbidden: denied: this address is blocked`],
  },
  {
    name: "all errors of a body are shown, and none repeats its code",
    registry: always(404, {}, { errors: [{ code: "MANIFEST_UNKNOWN", message: "manifest unknown" }, null, { code: "NAME_UNKNOWN" }] }),
    error: ["notFound", "not found: manifest unknown; name unknown"],
  },
  {
    name: "a token service's reason is shown",
    credentials: IDENTITY,
    registry: wantsToken,
    tokens: always(400, {}, { error: "invalid_grant", error_description: "the token has expired" }),
    error: ["unauthorized", "cannot get a token: tokens responded with 400 Bad Request: invalid_grant: the token has expired"],
  },
  ...[
    ["is not JSON", "<html>Bad</html>"],
    ["is too large", errors("DENIED", "x".repeat(100_000))],
  ].map(([problem, body]) => ({
    name: `a body that ${problem} is left out`,
    registry: always(400, {}, body),
    error: [
      "notFound",
      "registry responded with 400 Bad Request to plain HTTP, which is used on loopback; if the registry has TLS, use a host name other than localhost",
    ],
  })),
  {
    name: "Trimast's rule: a message becomes one short line without control characters",
    registry: always(404, {}, errors("", `a\r\n\u001b${"b".repeat(1000)}`)),
    error: ["notFound", `not found: a \\u001b${"b".repeat(496)}`],
  },
];

const uploadsAt = (location: () => string) => when(isMethod("POST"), () => reply(202, { location: location() }));
const PUSHES: readonly Row[] = [
  {
    name: "one token with both scopes serves the whole push",
    credentials: IDENTITY,
    registry: wants("Bearer t", challenge("tokens", "")),
    asked: { tokens: [IDENTITY_POST.replace(SCOPE, `${SCOPE},push`)] },
  },
  {
    name: "an upload to another host gets no authorization, and keeps the query of its location",
    credentials: PASSWORD,
    registry: wants(
      "Basic ann:secret",
      basicChallenge,
      uploadsAt(() => `${urlOf("other")}/up?signature=a%20b~:c`),
    ),
    sees: { other: ["-"] },
    check: () => expect(mocks.other.seen[0]?.url).toBe(`/up?signature=a%20b~:c&digest=${encodeURIComponent(sha256(layer))}`),
  },
  {
    name: "an upload's location is relative to the host that sent it",
    registry: when(isMethod("POST"), redirectTo("other")),
    check: () => expect([mocks.registry, mocks.other].map(({ seen }) => seen.filter(isUpload).length)).toEqual([0, 2]),
  },
  {
    name: "an upload is not sent again after 303",
    registry: when(isUpload, () => reply(303, { location: `${urlOf("other")}/done` })),
    other: always(200),
    check: () => expect(mocks.other.seen.map(({ method }) => method)).toEqual(["GET", "GET"]),
  },
  {
    name: "Trimast's rule: a registry with HTTPS cannot name an upload's location without it",
    isHttps: true,
    registry: uploadsAt(() => `${urlOf("other")}/up`),
    error: ["notFound", "registry names an address without HTTPS for an upload: correct the registry's external URL"],
    check: () => expect(mocks.other.seen).toEqual([]),
  },
  {
    name: "an upload needs a location",
    registry: when(isMethod("POST"), always(202)),
    error: ["notFound", "registry names no address for an upload"],
  },
  {
    name: "401 to the check for a blob does not prevent its upload",
    registry: when(isMethod("HEAD"), challenge()),
    check: () => expect(mocks.registry.seen.filter(isUpload)).toHaveLength(2),
  },
  {
    name: "a refusal names the push",
    registry: when(isMethod("POST"), always(403, {}, errors("DENIED", "read only"))),
    error: ["unauthorized", `${DENIED.replace("pull", "push")}: registry responded with 403 Forbidden: denied: read only`],
  },
  {
    name: "another digest in the response is a failure",
    registry: when(isUpload, always(201, { "docker-content-digest": sha256(image.config) })),
    error: [undefined, `registry stored ${sha256(layer)} with the digest ${sha256(image.config)}`],
  },
  { name: "the machine's CAs are trusted, as for a pull", isHttps: true },
];

const ca = new TestCa();
const certificate = ca.issue("registry");
afterAll(() => ca.remove());
let base = "";
let stops: (() => Promise<unknown>)[] = [];
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), "trimast-registry-rules-"));
  stops = [];
  waits.length = 0;
});
afterEach(async () => {
  await Promise.all(stops.map((stop) => stop()));
  vi.unstubAllEnvs();
  rmSync(base, { recursive: true });
});

const decoded = (authorization = "-") =>
  authorization.startsWith("Basic ") ? `Basic ${Buffer.from(authorization.slice(6), "base64")}` : authorization;

async function startMock(behaviour: Behaviour | undefined, content: Served): Promise<Mock> {
  const mock: Mock = Object.assign(await startRegistry(content), { seen: [] });
  stops.push(mock.close);
  mock.interfere = (incoming, response) => {
    const { method = "", url = "", headers } = incoming;
    const request: Seen = { index: mock.seen.length, method, url, authorization: decoded(headers.authorization) };
    mock.seen.push(request);
    const result = behaviour?.(request);
    if (result === undefined) {
      incoming.url = url.replace("?moved", "");
      return false;
    }
    void text(incoming).then((form) => {
      request.form = form;
      response.writeHead(result.status, result.headers);
      if (result.isCut) response.write(result.body, () => incoming.socket.end());
      else response.end(result.body);
    });
    return true;
  };
  return mock;
}

/** Starts a TLS-terminating proxy in front of the registry, and returns its address. */
async function startHttps() {
  const port = Number(mocks.registry.host.split(":")[1]);
  const server = createServer({ cert: certificate.certPem, key: certificate.keyPem }, (socket) =>
    pipeline(socket, connect(port, "127.0.0.1"), socket, () => {}),
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  stops.push(() => new Promise((resolve) => server.close(resolve)));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function describeTokenRequest({ method, url, form, authorization }: Seen): string {
  const parameters = method === "POST" ? [...new URLSearchParams(form)].sort() : [...new URL(url, "http://mock").searchParams];
  return [method, ...parameters.map((pair) => pair.join("=")), ...(authorization === "-" ? [] : [authorization])].join(" ");
}

async function play(row: Row, action: "pull" | "push") {
  const content: Served = action === "pull" ? { tags: { 1: image.manifest }, blobs: image.blobs } : { tags: {}, blobs: new Map() };
  for (const name of NAMES) mocks[name] = await startMock({ tokens: grants("t"), ...row }[name], content);
  const host = row.isHttps ? await startHttps() : mocks.registry.host;
  if (row.isHttps && !row.isUntrusted) vi.stubEnv("SSL_CERT_FILE", ca.caFile);
  const options = { credentials: row.credentials, mirrors: () => (row.isHttps ? [{ url: `https://${host}`, isRegistry: true }] : []) };
  const blobs = await BlobStore.open(base);
  const reference = parseReference(`${host}/app:1`);
  if (action === "push") for (const blob of image.blobs.values()) await blobs.addBytes(blob);
  if (row.partial !== undefined) writeFileSync(join(base, "partial", sha256(layer).slice(7)), layer.subarray(0, row.partial));
  const names = new Map([[host, "registry"], ...NAMES.map((name) => [mocks[name].host, name] as const)]);
  try {
    if (action === "push") await pushImage(blobs, sha256(image.manifest), reference, options);
    else await pullImage(blobs, reference, { ...options, platform: PLATFORM });
  } catch (error) {
    const { code, message } = error as RegistryError;
    return [code, message.replace(/127\.0\.0\.1:\d+/g, (address) => names.get(address) ?? address)];
  }
  if (action === "pull") expect(await blobs.sizeOf(sha256(layer))).toBe(layer.length);
  else expect(mocks.registry.seen.at(-1)).toMatchObject({ method: "PUT", url: "/v2/app/manifests/1" });
  return undefined;
}

for (const [action, rows] of [
  ["pull", [...REDIRECTS, ...LOGINS, ...RETRIES, ...ERRORS]],
  ["push", PUSHES],
] as const)
  for (const row of rows)
    test(`${action}: ${row.name}`, async () => {
      expect(await play(row, action)).toEqual(row.error);
      expect(waits).toEqual(row.waits ?? []);
      for (const name of NAMES) {
        const { seen } = mocks[name];
        const [sees, asked, count] = [row.sees?.[name], row.asked?.[name], row.requests?.[name]];
        if (sees !== undefined) expect([...new Set(seen.map(({ authorization }) => authorization))], name).toEqual(sees);
        if (asked !== undefined) expect(seen.map(describeTokenRequest), name).toEqual(asked);
        if (count !== undefined) expect(seen, name).toHaveLength(count);
      }
      row.check?.();
    });
