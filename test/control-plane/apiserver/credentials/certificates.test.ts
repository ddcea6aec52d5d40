// Tier change: it is too slow for the quick tier.
import { generateKeyPairSync } from "node:crypto";
import type { ConnectionOptions } from "node:tls";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { oid, sequence, set, utf8Text } from "../../../../src/lib/pki/codec/index.ts";
import { signRequest } from "../../../../src/lib/pki/index.ts";
import { TestCa } from "../../../kit/certificates.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { ask, type Client, client, PROTOCOLS, whole } from "../../../lib/http/clients.ts";

/** What the whole server says to clients by the certificates that they show. */

const DAY_MS = 24 * 3_600_000;
const MASTERS = { organizations: ["system:masters"] };
const clock = new MovableClock();
let at: SecureApi;
let strange: TestCa;
beforeAll(async () => {
  at = await openSecureApi({ clock });
  strange = new TestCa("test-ca");
});
afterAll(async () => {
  strange.remove();
  await at.stop();
});

type Shown = { readonly certPem: string; readonly keyPem: string };
const withCertificate = ({ certPem: cert, keyPem: key }: Shown): ConnectionOptions => ({ ...at.trust, cert, key });
const UNAUTHORIZED = { kind: "Status", status: "Failure", message: "Unauthorized", reason: "Unauthorized", code: 401 };
const REVIEW = "/apis/authentication.k8s.io/v1/selfsubjectreviews";

async function userOf(by: Client, headers: Readonly<Record<string, string>> = {}): Promise<object> {
  const body = JSON.stringify({ kind: "SelfSubjectReview", apiVersion: "authentication.k8s.io/v1" });
  const got = await ask(by, { method: "POST", path: REVIEW, headers: { "content-type": "application/json", ...headers }, body });
  return JSON.parse(got.body.toString());
}

const BAD: readonly { readonly name: string; readonly show: () => Shown }[] = [
  { name: "has expired", show: () => at.ca.issue("late", { ...MASTERS, notBefore: new Date(Date.now() - 10 * DAY_MS), days: 1 }) },
  { name: "is not valid yet", show: () => at.ca.issue("soon", { ...MASTERS, notBefore: new Date(Date.now() + DAY_MS), days: 1 }) },
  { name: "another authority of the same name signed", show: () => strange.issue("ann", MASTERS) },
  { name: "is for servers alone", show: () => at.ca.issue("server", { ...MASTERS, usages: ["server"] }) },
];
const PATHS = ["/api/v1/pods", "/version", "/healthz", "/livez", "/apis", "/nowhere", "/api/v1/namespaces/default/pods/x/log"];

for (const protocol of PROTOCOLS)
  describe(protocol, () => {
    for (const { name, show } of BAD)
      test(`a certificate that ${name} is refused on every path`, async () => {
        const by = client(protocol, withCertificate(show()));
        for (const path of PATHS) {
          const { code, body } = await ask(by, { path });
          expect([path, code, JSON.parse(body.toString())]).toMatchObject([path, 401, UNAUTHORIZED]);
        }
        by.close();
      });

    test("a good token beside a bad certificate counts; a bad one beside none does not", async () => {
      const accounts = at.as("root", ["system:masters"]);
      const path = "/api/v1/namespaces/default/serviceaccounts";
      const name = `robot-${protocol === "HTTP/2" ? 2 : 1}`;
      await accounts.json({ method: "POST", path, body: { metadata: { name } } });
      const body = { spec: { expirationSeconds: 3_600 } };
      const made = await accounts.json({ method: "POST", path: `${path}/${name}/token`, body });
      const { token } = (made as { readonly status: { readonly token: string } }).status;
      const by = client(protocol, withCertificate(strange.issue("ann", MASTERS)));
      const username = `system:serviceaccount:default:${name}`;
      expect(await userOf(by, { authorization: `Bearer ${token}` })).toMatchObject({ status: { userInfo: { username } } });
      expect(await userOf(by, { authorization: `Bearer ${token}x` })).toMatchObject(UNAUTHORIZED);
      by.close();
    });

    test("of several common names the last one counts, and of organizations all", async () => {
      const name = (type: string, text: string) => set(sequence(oid(type), utf8Text(text)));
      const [commonName, organization] = ["2.5.4.3", "2.5.4.10"];
      const subject = sequence(name(commonName, "boss"), name(organization, "one"), name(commonName, "eve"), name(organization, "two"));
      const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
      const asked = { commonName: "", organizations: [], dnsNames: [], ips: [], emails: [], uris: [], usages: [] };
      const terms = { usages: ["client auth"], from: new Date(Date.now() - DAY_MS), to: new Date(Date.now() + DAY_MS) };
      const certPem = signRequest(at.ca.ca, { asked, subject, key: publicKey, names: undefined }, terms);
      const by = client(protocol, withCertificate({ certPem, keyPem: privateKey.export({ type: "pkcs8", format: "pem" }) as string }));
      const userInfo = { username: "eve", groups: ["one", "two", "system:authenticated"] };
      expect(await userOf(by)).toMatchObject({ status: { userInfo } });
      by.close();
    });
  });

/** These set the clock forward: each a little further than the last one's certificate reaches. */
describe("a certificate that ends while its connection is open", () => {
  for (const protocol of PROTOCOLS)
    test(`${protocol}: its watches end with it, and its next request is refused`, async () => {
      const notBefore = new Date(clock.wallMs() - DAY_MS / 2);
      // The authority lives for two days.
      const short = at.ca.issue("short", { ...MASTERS, notBefore, days: 0.75 });
      const by = client(protocol, withCertificate(short));
      const watching = client(protocol, withCertificate(short));
      expect((await ask(by, { path: "/api/v1/secrets" })).code).toBe(200);
      const watch = watching.begin({ path: "/api/v1/configmaps?watch=1" });
      watch.up.end();
      expect((await watch.head).code).toBe(200);
      const events = watch.down.then(whole);
      clock.advance(DAY_MS / 3);
      await events;
      expect(await watch.end).toBe("whole");
      for (const path of ["/api/v1/secrets", "/livez"]) expect([path, (await ask(by, { path })).code]).toEqual([path, 401]);
      expect(by.connections).toBe(1);
      by.close();
      watching.close();
    });
});
