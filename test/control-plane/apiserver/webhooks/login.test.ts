import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { WebhookClient } from "../../../../src/control-plane/apiserver/webhooks/index.ts";
import { credentialsFor } from "../../../../src/control-plane/apiserver/webhooks/login.ts";
import { readUsers } from "../../../../src/kube/client/index.ts";
import { serveWebhook } from "../../../kit/webhook.ts";
import { TestReader } from "../reader.ts";

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

/** Which user of a kubeconfig a webhook gets, as kube-apiserver 1.36 decides (defaultAuthenticationInfoResolver). */
const service = "guard.shop.svc:443";
test.each([
  { server: service, users: [service, "guard.shop.svc", "*"], chosen: service, why: "its name with the port comes first" },
  { server: service, users: ["*.shop.svc:443", "guard.shop.svc"], chosen: "*.shop.svc:443", why: "then what ends as it does" },
  { server: service, users: ["*.svc:443", "*.shop.svc:443"], chosen: "*.shop.svc:443", why: "the longest end counts" },
  { server: service, users: ["*.svc", "guard.shop.svc"], chosen: "guard.shop.svc", why: "then the same without the port" },
  { server: service, users: ["*.svc", "*"], chosen: "*.svc", why: "any end is closer than *" },
  { server: "guard.shop.svc:8443", users: ["guard.shop.svc", "*"], chosen: "*", why: "only the port of https may be left out" },
  { server: service, users: ["me", "*"], chosen: "*", why: "* comes before the current user" },
  { server: service, users: ["other", "me"], chosen: "me", why: "the current user is the last resort" },
  { server: service, users: ["other"], chosen: undefined, why: "nothing is sent otherwise" },
])("$server, of $users: $chosen, since $why", ({ server, users, chosen }) => {
  const all = new Map(users.map((name) => [name, { token: () => name }]));
  expect(credentialsFor(server, { users: all, current: "me" })?.token?.()).toBe(chosen);
});

test("a webhook gets the token and the headers of its user, and others get none", async () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-login-"));
  ends.push(() => rmSync(directory, { recursive: true }));
  const webhook = await serveWebhook(() => ({ yes: true }));
  ends.push(() => webhook.stop());
  const file = join(directory, "users");
  writeFileSync(
    file,
    `users: [{name: "${new URL(webhook.url).host}", user: {token: t0p, as: jane}}, {name: "*.example.com", user: {token: no}}]`,
  );
  const client = new WebhookClient({ reader: new TestReader(), pick: () => 0 });
  const credentials = readUsers(file);
  await client.call(webhook, {}, { timeoutMs: 10_000, credentials });
  await client.call(webhook, {}, { timeoutMs: 10_000, credentials: { users: new Map() } });
  await client.call(webhook, {}, { timeoutMs: 10_000 });
  const sent = webhook.asked.map(({ headers }) => [headers["authorization"], headers["impersonate-user"]]);
  expect(sent).toEqual([
    ["Bearer t0p", "jane"],
    [undefined, undefined],
    [undefined, undefined],
  ]);
});
