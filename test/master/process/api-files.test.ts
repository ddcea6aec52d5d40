// Tier change: it is too slow for the quick tier.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { stringify } from "yaml";
import { familiesText } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { followFiles, readFiles } from "../../../src/master/process/api/api-files.ts";
import { TestCa } from "../../kit/certificates.ts";
import { TestIssuer } from "../../kit/issuer.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { sumOf } from "../../kit/samples.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});
const API_VERSION = "apiserver.config.k8s.io/v1";

/** An API that follows these files, with a clock that runs ahead. */
async function followed(texts: { readonly authentication?: string; readonly authorization?: string }) {
  const clock = new MovableClock();
  const directory = mkdtempSync(join(tmpdir(), "trimast-files-"));
  ends.push(() => rmSync(directory, { recursive: true }));
  const write = (name: keyof typeof texts, text = texts[name]): string | undefined => {
    const path = join(directory, `${name}.yaml`);
    if (text === undefined) return undefined;
    writeFileSync(path, text);
    return path;
  };
  const files = readFiles({ authentication: write("authentication"), authorization: write("authorization"), encryption: undefined });
  const secure = await openSecureApi({ clock, authentication: files.authentication?.value, authorization: files.authorization?.value });
  ends.push(() => secure.stop());
  const identity = { hostname: "h", address: "a" };
  const following = followFiles(files, { api: secure.api, identity, host: { clock, log: SILENT }, followsEncryption: false });
  const looking = setInterval(() => clock.advance(2_000), 20);
  ends.push(() => {
    clearInterval(looking);
    for (const file of following) file.stop();
  });
  const count = (kind: string, status: "success" | "failure"): number =>
    sumOf(familiesText(following.flatMap((file) => file.families())), [
      `apiserver_${kind}_config_controller_automatic_reloads_total`,
      `status="${status}"`,
    ]) ?? 0;
  return { secure, write, count };
}

async function isUser(secure: SecureApi, token: string): Promise<boolean> {
  const review = { kind: "TokenReview", apiVersion: "authentication.k8s.io/v1", metadata: {}, spec: { token } };
  const reviews = secure
    .as("admin", ["system:masters"])
    .resource({ group: "authentication.k8s.io", version: "v1", resource: "tokenreviews" } as never);
  const { status } = (await reviews.create(review as never)) as unknown as { readonly status: { readonly authenticated?: boolean } };
  return status.authenticated === true;
}

test("a changed issuer is used once its keys can be read; until then the one before stays, and metrics say so", async () => {
  const ca = new TestCa("issuers");
  ends.push(() => ca.remove());
  const [before, after] = await Promise.all(["before", "after"].map((name) => TestIssuer.start(ca.issue(name, { usages: ["server"] }))));
  if (before === undefined || after === undefined) throw new Error("no issuers");
  ends.push(() => Promise.all([before.stop(), after.stop()]));
  const textFor = ({ url }: TestIssuer): string =>
    stringify({
      apiVersion: API_VERSION,
      kind: "AuthenticationConfiguration",
      jwt: [
        {
          issuer: { url, audiences: ["trimast"], certificateAuthority: ca.ca.certPem },
          claimMappings: { username: { claim: "sub", prefix: "" } },
        },
      ],
    });
  const { secure, write, count } = await followed({ authentication: textFor(before) });
  const life = 30 * 24 * 3_600;
  after.isAway = true;
  write("authentication", textFor(after));
  await until("the new file is refused", () => count("authentication", "failure") > 0);
  expect([await isUser(secure, before.token({ sub: "ada" }, life)), await isUser(secure, after.token({ sub: "ada" }, life))]).toEqual([
    true,
    false,
  ]);
  after.isAway = false;
  await until("it is tried again, and used", () => count("authentication", "success") === 1);
  expect([await isUser(secure, before.token({ sub: "ada" }, life)), await isUser(secure, after.token({ sub: "ada" }, life))]).toEqual([
    false,
    true,
  ]);
});

test("changed authorizers whose webhook cannot be found are refused, and those before stay", async () => {
  const textWith = (...authorizers: readonly object[]): string =>
    stringify({
      apiVersion: API_VERSION,
      kind: "AuthorizationConfiguration",
      authorizers: [{ type: "RBAC", name: "rbac" }, ...authorizers],
    });
  const { secure, write, count } = await followed({ authorization: textWith() });
  const webhook = {
    timeout: "3s",
    subjectAccessReviewVersion: "v1",
    failurePolicy: "Deny",
    connectionInfo: { type: "KubeConfigFile", kubeConfigFile: "absent.kubeconfig" },
  };
  write("authorization", textWith({ type: "Webhook", name: "company", webhook }));
  await until("the new file is refused", () => count("authorization", "failure") > 0);
  await expect(secure.as("eve").json({ method: "GET", path: "/api/v1/nodes" })).rejects.toThrow('User "eve" cannot list');
  write("authorization", textWith({ type: "Node", name: "node" }));
  await until("the next one is used", () => count("authorization", "success") === 1);
});
