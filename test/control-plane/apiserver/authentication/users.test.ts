// Tier change: it is too slow for the quick tier.
import { request } from "node:https";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { parseAuthentication } from "../../../../src/control-plane/apiserver/authentication/index.ts";
import { TestCa } from "../../../kit/certificates.ts";
import { TestIssuer } from "../../../kit/issuer.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const REVIEW = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
let issuers: TestCa;
let issuer: TestIssuer;
let proxies: TestCa;
let secure: SecureApi;
const clock = new MovableClock();

/** A configuration that accepts this issuer. */
function configurationFor({ url }: TestIssuer, certificateAuthority: string, prefix = "oidc:"): string {
  const jwt = {
    issuer: { url, audiences: ["trimast"], certificateAuthority },
    claimValidationRules: [{ expression: "claims.?tenant.orValue('') != 'blocked'", message: "this tenant is blocked" }],
    claimMappings: {
      username: { expression: `'${prefix}' + claims.sub` },
      groups: { claim: "roles", prefix },
      extra: [{ key: "example.com/tenant", valueExpression: "claims.?tenant.orValue('')" }],
    },
    userValidationRules: [{ expression: "!user.username.startsWith('oidc:system:')", message: "no names of the system" }],
  };
  const top = { apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthenticationConfiguration", jwt: [jwt] };
  return stringify({ ...top, anonymous: { enabled: true, conditions: [{ path: "/livez" }] } });
}

beforeAll(async () => {
  issuers = new TestCa("issuers");
  proxies = new TestCa("front-proxy-ca");
  issuer = await TestIssuer.start(issuers.issue("issuer", { usages: ["server"] }));
  const text = configurationFor(issuer, issuers.ca.certPem);
  const proxy = proxies.issue("front-proxy-client", { usages: ["client"] });
  secure = await openSecureApi({
    clock,
    authentication: parseAuthentication(text, "auth.yaml"),
    frontProxy: { ca: proxies.ca.certPem, cert: proxy.certPem, key: proxy.keyPem },
  });
  for (const listener of secure.api.listeners) {
    const server = secure.ca.issue("again", { usages: ["server"] });
    listener.setTls({ key: server.keyPem, cert: server.certPem, ca: [secure.ca.ca.certPem, proxies.ca.certPem] });
  }
});
afterAll(async () => {
  await secure?.stop();
  await issuer?.stop();
  issuers?.remove();
  proxies?.remove();
});

interface Sent {
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  readonly client?: { readonly keyPem: string; readonly certPem: string };
}
/** Code, and who the API says that we are. */
function who({ path = REVIEW, headers = {}, client }: Sent): Promise<readonly [number, unknown]> {
  return new Promise((resolve, reject) => {
    const identity = client && { key: client.keyPem, cert: client.certPem };
    const method = path === REVIEW ? "POST" : "GET";
    const sent = request(
      { ...secure.trust, ...identity, path, method, headers: headers as Record<string, string>, agent: false },
      (response) => {
        let text = "";
        response.on("data", (part) => {
          text += part;
        });
        response.on("end", () => {
          const body = text.startsWith("{") ? (JSON.parse(text) as { status?: { userInfo?: unknown } }) : {};
          resolve([response.statusCode ?? 0, body.status?.userInfo]);
        });
      },
    );
    sent.on("error", reject);
    sent.end(path === REVIEW ? '{"kind":"SelfSubjectReview","apiVersion":"authentication.k8s.io/v1"}' : undefined);
  });
}
const withToken = (token: string) => who({ headers: { authorization: `Bearer ${token}`, "content-type": "application/json" } });

test("claims become a user", async () => {
  expect(await withToken(issuer.token({ sub: "ada", roles: ["dev", "ops"], tenant: "one" }))).toEqual([
    201,
    { username: "oidc:ada", groups: ["oidc:dev", "oidc:ops", "system:authenticated"], extra: { "example.com/tenant": ["one"] } },
  ]);
});

test.each<[string, object, number]>([
  ["another audience", { sub: "ada", aud: "other" }, 600],
  ["no subject", {}, 600],
  ["an expired one", { sub: "ada" }, -10],
  ["a rule on claims", { sub: "ada", tenant: "blocked" }, 600],
  ["a rule on users", { sub: "system:admin" }, 600],
])("a token is refused for %s", async (_why, claims, life) => expect((await withToken(issuer.token(claims, life)))[0]).toBe(401));

test("groups that a token only refers to are fetched, and count if an issuer signed them", async () => {
  let asked = 0;
  const page = (text: () => string) => (token: string) => {
    asked++;
    return token === "secret" ? text() : undefined;
  };
  issuer.pages.set(
    "/groups",
    page(() => issuer.token({ roles: ["far"] })),
  );
  issuer.pages.set(
    "/expired",
    page(() => issuer.token({ roles: ["far"] }, -10)),
  );
  issuer.pages.set(
    "/forged",
    page(() => `${issuer.token({ roles: ["far"] }).slice(0, -8)}AAAAAAAA`),
  );
  const referring = (path: string, more: object = {}, access = "secret") => {
    const sources = { far: { endpoint: `${issuer.url}${path}`, access_token: access } };
    return issuer.token({ sub: "ada", _claim_names: { roles: "far" }, _claim_sources: sources, ...more });
  };
  const token = referring("/groups");
  for (let i = 0; i < 3; i++) expect((await withToken(token))[1]).toMatchObject({ groups: ["oidc:far", "system:authenticated"] });
  expect(asked).toBe(1);
  expect((await withToken(referring("/groups", { roles: ["near"] })))[1]).toMatchObject({ groups: ["oidc:near", "system:authenticated"] });
  expect((await withToken(referring("/groups", { _claim_names: { other: "far" } })))[1]).toMatchObject({
    groups: ["system:authenticated"],
  });
  for (const refused of [
    referring("/expired"),
    referring("/forged"),
    referring("/groups", {}, "wrong"),
    referring("/groups", { _claim_sources: {} }),
  ])
    expect((await withToken(refused))[0]).toBe(401);
  issuer.pages.clear();
});

test("keys may change, and invented tokens do not become requests to the issuer", async () => {
  const before = issuer.token({ sub: "ada" });
  expect((await withToken(before))[0]).toBe(201);
  const { reads } = issuer;
  const [head, body, end = ""] = before.split(".");
  for (let i = 0; i < 20; i++) expect((await withToken(`${head}.${body}.${end.slice(4)}AAA${i % 10}`))[0]).toBe(401);
  expect(issuer.reads - reads).toBeLessThanOrEqual(1);

  issuer.rotate();
  clock.advance(11_000);
  expect((await withToken(issuer.token({ sub: "ada" })))[0]).toBe(201);
  expect((await withToken(before))[0]).toBe(401);
});

test("another configuration counts from the next request on", async () => {
  const token = (): string => issuer.token({ sub: "ada" });
  const { use } = secure.api;
  await use.authentication(parseAuthentication(configurationFor(issuer, issuers.ca.certPem, "other:"), "auth.yaml"));
  expect((await withToken(token()))[1]).toMatchObject({ username: "other:ada" });
  await use.authentication({ issuers: [], anonymous: ["/livez"] });
  expect((await withToken(token()))[0]).toBe(401);
  for (const anonymous of [undefined, [], ["/livez", "/version"]])
    await expect(use.authentication({ issuers: [], anonymous })).rejects.toThrow("anonymous: it cannot change while the API runs");
  await use.authentication(parseAuthentication(configurationFor(issuer, issuers.ca.certPem), "auth.yaml"));
  expect((await withToken(token()))[1]).toMatchObject({ username: "oidc:ada" });
});

test("an issuer whose keys cannot be read is not taken up, and users of those before stay in", async () => {
  const { use } = secure.api;
  const next = await TestIssuer.start(issuers.issue("next", { usages: ["server"] }));
  const configuration = parseAuthentication(configurationFor(next, issuers.ca.certPem), "auth.yaml");
  try {
    next.isAway = true;
    await expect(use.authentication(configuration)).rejects.toThrow(`the keys of the issuer ${next.url} cannot be read: `);
    expect((await withToken(issuer.token({ sub: "ada" })))[0]).toBe(201);
    next.isAway = false;
    await use.authentication(configuration);
    expect((await withToken(next.token({ sub: "eve" })))[0]).toBe(201);
    expect((await withToken(issuer.token({ sub: "ada" })))[0]).toBe(401);
  } finally {
    await use.authentication(parseAuthentication(configurationFor(issuer, issuers.ca.certPem), "auth.yaml"));
    await next.stop();
  }
});

test("TokenReview knows these users too", async () => {
  const review = {
    kind: "TokenReview",
    apiVersion: "authentication.k8s.io/v1",
    metadata: {},
    spec: { token: issuer.token({ sub: "eve" }) },
  };
  const reviews = secure
    .as("admin", ["system:masters"])
    .resource({ group: "authentication.k8s.io", version: "v1", resource: "tokenreviews" } as never);
  expect(await reviews.create(review as never)).toMatchObject({ status: { authenticated: true, user: { username: "oidc:eve" } } });
});

test("a front proxy names its user, who has no other rights than that one", async () => {
  const client = proxies.issue("front-proxy-client", { usages: ["client"] });
  const headers = { "x-remote-user": "grace", "x-remote-group": ["dev", "a, b"], "x-remote-extra-example.com%2fteam": "red" };
  expect(await who({ client, headers: { ...headers, "content-type": "application/json" } })).toEqual([
    201,
    { username: "grace", groups: ["dev", "a, b", "system:authenticated"], extra: { "example.com/team": ["red"] } },
  ]);
  expect((await who({ client }))[0]).toBe(401);
  expect((await who({ client: proxies.issue("somebody", { usages: ["client"] }), headers }))[0]).toBe(401);
  // The cluster's own clients are users, whatever their headers say.
  const own = secure.ca.issue("ada", { usages: ["client"] });
  expect((await who({ client: own, headers: { ...headers, "content-type": "application/json" } }))[1]).toMatchObject({ username: "ada" });
});

test("without credentials only the paths that are named are answered", async () => {
  expect((await who({ path: "/livez" }))[0]).toBe(200);
  expect((await who({ path: "/version" }))[0]).toBe(401);
});

test("known keys stay good while their issuer is away, and no longer", async () => {
  const token = issuer.token({ sub: "ada" }, 30_000);
  expect((await withToken(token))[0]).toBe(201);
  issuer.isAway = true;
  clock.advance(2 * 3_600_000);
  expect((await withToken(token))[0]).toBe(201);
  issuer.rotate();
  issuer.isAway = false;
  clock.advance(2 * 3_600_000);
  await until("the key is forgotten", async () => (await withToken(token))[0] === 401);
});
