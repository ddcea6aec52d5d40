import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

/** Which secrets pods may use, through the whole server. */

const CORE = "/api/v1/namespaces/default";
let at: SecureApi;
let root: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  root = at.as("root", ["system:masters"]);
  const account = (name: string, annotations = {}) =>
    root.json({
      method: "POST",
      path: `${CORE}/serviceaccounts`,
      body: { metadata: { name, annotations }, secrets: [{ name: "own" }], imagePullSecrets: [{ name: "registry" }] },
    });
  await account("free");
  await account("strict", { "kubernetes.io/enforce-mountable-secrets": "true" });
  await account("odd", { "kubernetes.io/enforce-mountable-secrets": "yes" });
});
afterAll(() => at.stop());

interface Spec {
  readonly [field: string]: unknown;
  readonly containers?: readonly object[];
}
const made = (spec: Spec, annotations = {}): Promise<string> => {
  const body = { metadata: { name: "p", annotations }, spec: { containers: [{ name: "c", image: "i" }], ...spec } };
  return root.json({ method: "POST", path: `${CORE}/pods`, query: { dryRun: "All" }, body }).then(
    () => "made",
    (error: Error) => error.message.replace('pods "p" is forbidden: ', ""),
  );
};
const variable = (name: string) => ({ env: [{ name: "E", valueFrom: { secretKeyRef: { name, key: "k" } } }] });
const whole = (name: string) => ({ envFrom: [{ secretRef: { name } }] });
const container = (more: object) => ({ name: "c", image: "i", ...more });
const tail = "is not allowed because service account strict does not reference that";

describe("an account that wants its list to count", () => {
  test.each<readonly [string, Spec, string]>([
    ["a volume", { volumes: [{ name: "v", secret: { secretName: "other" } }] }, `volume with secret.secretName="other" ${tail} secret`],
    [
      "a variable",
      { containers: [container(variable("other"))] },
      `container c with envVar E referencing secret.secretName="other" ${tail} secret`,
    ],
    [
      "all variables",
      { containers: [container(whole("other"))] },
      `container c with envFrom referencing secret.secretName="other" ${tail} secret`,
    ],
    [
      "an init container's variable",
      { initContainers: [{ ...container(variable("other")), name: "first" }] },
      `init container first with envVar E referencing secret.secretName="other" ${tail} secret`,
    ],
    [
      "an image's secret",
      { imagePullSecrets: [{ name: "registry" }, { name: "other" }] },
      `imagePullSecrets[1].name="other" ${tail} imagePullSecret`,
    ],
  ])("refuses other secrets in %s", async (_name, spec, why) => {
    expect(await made({ ...spec, serviceAccountName: "strict" })).toBe(why);
    for (const serviceAccountName of ["free", "odd"]) expect(await made({ ...spec, serviceAccountName })).toBe("made");
  });
  test("lets in its own, and pods without any", async () => {
    const volumes = [{ name: "v", secret: { secretName: "own" } }];
    expect(await made({ serviceAccountName: "strict", volumes, containers: [container({ ...variable("own"), ...whole("own") })] })).toBe(
      "made",
    );
    expect(await made({ serviceAccountName: "strict" })).toBe("made");
  });
  test("refuses them in containers that come later", async () => {
    const spec = { serviceAccountName: "strict", containers: [container({})] };
    await root.json({ method: "POST", path: `${CORE}/pods`, body: { metadata: { name: "debugged" }, spec } });
    const add = (more: object) =>
      root.json({
        method: "PATCH",
        path: `${CORE}/pods/debugged/ephemeralcontainers`,
        contentType: "application/strategic-merge-patch+json",
        body: { spec: { ephemeralContainers: [{ name: "look", image: "i", ...more }] } },
      });
    await expect(add(whole("other"))).rejects.toThrow(
      `pods "debugged" is forbidden: ephemeral container look with envFrom referencing secret.secretName="other" ${tail} secret`,
    );
    await add(whole("own"));
  });
});

describe("a mirror pod", () => {
  const mirror = { "kubernetes.io/config.mirror": "x" };
  test.each<readonly [string, Spec, string]>([
    ["a service account", { serviceAccountName: "free" }, "a mirror pod may not reference service accounts"],
    ["a secret's volume", { volumes: [{ name: "v", secret: { secretName: "s" } }] }, "a mirror pod may not reference secrets"],
    [
      "a secret among others",
      { volumes: [{ name: "v", projected: { sources: [{ secret: { name: "s" } }] } }] },
      "a mirror pod may not reference secrets",
    ],
    [
      "a secret of a disk",
      { volumes: [{ name: "v", csi: { driver: "d.example.com", nodePublishSecretRef: { name: "s" } } }] },
      "a mirror pod may not reference secrets",
    ],
    ["a variable", { containers: [container(variable("s"))] }, "a mirror pod may not reference secrets"],
    ["an image's secret", { imagePullSecrets: [{ name: "s" }] }, "a mirror pod may not reference secrets"],
    [
      "a token",
      { volumes: [{ name: "v", projected: { sources: [{ serviceAccountToken: { path: "t" } }] } }] },
      "a mirror pod may not use ServiceAccountToken volume projections",
    ],
  ])("may not have %s", async (_name, spec, why) => expect(await made({ nodeName: "n", ...spec }, mirror)).toBe(why));
  test("is made without them", async () => expect(await made({ nodeName: "n" }, mirror)).toBe("made"));
});
