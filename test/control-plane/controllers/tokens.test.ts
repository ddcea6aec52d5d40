import { describe, expect, test } from "vitest";
import { signedData, signingToken } from "../../../src/control-plane/controllers/bootstrapsigner/plan.ts";
import { plan, recordedSinceMs, secretsIn } from "../../../src/control-plane/controllers/legacytokencleaner/plan.ts";
import { accountOf, filled, isMeant } from "../../../src/control-plane/controllers/serviceaccounttoken/plan.ts";
import { leftMs } from "../../../src/control-plane/controllers/tokencleaner/plan.ts";
import type { Pod, Secret, ServiceAccount } from "../../../src/kube/api/index.ts";

const metadata = (name: string, uid: string) => ({
  name,
  namespace: "shop",
  uid,
  resourceVersion: "1",
  creationTimestamp: "2026-01-01T00:00:00Z",
});
const account: ServiceAccount = { apiVersion: "v1", kind: "ServiceAccount", metadata: metadata("till", "u-1") };
const secretOf = (annotations: Readonly<Record<string, string>>, data?: Readonly<Record<string, string>>): Secret => ({
  apiVersion: "v1",
  kind: "Secret",
  type: "kubernetes.io/service-account-token",
  metadata: { ...metadata("s", "u-s"), annotations },
  ...(data === undefined ? {} : { data }),
});
const NAME = { "kubernetes.io/service-account.name": "till" };
const UID = "kubernetes.io/service-account.uid";
const source = { rootCa: "PEM", sign: (claims: object) => JSON.stringify(claims) };
const text = (base64: string | undefined): string => Buffer.from(base64 ?? "", "base64").toString();

describe("a secret for a service account's token", () => {
  test("gets the authority, the namespace and a token, and says which account it was", () => {
    const whole = filled(secretOf(NAME), account, source);
    expect(text(whole?.data?.["ca.crt"])).toBe("PEM");
    expect(text(whole?.data?.["namespace"])).toBe("shop");
    expect(JSON.parse(text(whole?.data?.["token"]))).toMatchObject({
      iss: "kubernetes/serviceaccount",
      sub: "system:serviceaccount:shop:till",
    });
    expect(whole?.metadata.annotations).toEqual({ ...NAME, [UID]: "u-1" });
    expect(filled(whole as Secret, account, source)).toBeUndefined();
  });
  test("keeps its token when something else of it is put back", () => {
    const mended = filled(secretOf(NAME, { token: "dA==", extra: "eA==" }), account, source);
    expect(mended?.data).toMatchObject({ token: "dA==", extra: "eA==" });
  });
  test.each([
    ["the name alone, until it was filled", NAME, true],
    ["that very account from then on", { ...NAME, [UID]: "u-0" }, false],
    ["nobody without a name", {}, false],
  ])("means %s", (_name, annotations, meant) => {
    const wanted = accountOf(secretOf(annotations));
    expect(wanted !== undefined && isMeant(account, wanted)).toBe(meant);
  });
  test("is nobody's when it is of another type", () => {
    expect(accountOf({ ...secretOf(NAME), type: "Opaque" })).toBeUndefined();
  });
});

describe("a token for joining machines", () => {
  const NOW = Date.parse("2026-01-01T00:00:00Z");
  const base64 = (value: string): string => Buffer.from(value).toString("base64");
  const token = (expiration: string | undefined, more: Partial<Secret> = {}): Secret => ({
    ...secretOf({}, expiration === undefined ? {} : { expiration: base64(expiration) }),
    type: "bootstrap.kubernetes.io/token",
    metadata: { ...metadata("bootstrap-token-abcdef", "u-t"), namespace: "kube-system" },
    ...more,
  });
  test.each([
    ["is left alone until its time", token("2026-01-01T00:01:00Z"), 60_000],
    ["goes when its time is over", token("2025-12-31T23:59:59Z"), 0],
    ["goes when its time cannot be read", token("tomorrow"), 0],
    ["goes when its time is no RFC 3339", token("2030"), 0],
    ["goes when its day does not exist", token("2030-02-30T00:00:00Z"), 0],
    ["stays without one", token(undefined), undefined],
    ["is none when it is of another type", token("2025-01-01T00:00:00Z", { type: "Opaque" }), undefined],
    ["is none in another namespace", token("2025-01-01T00:00:00Z", { metadata: metadata("bootstrap-token-abcdef", "u-t") }), undefined],
  ])("%s", (_name, secret, left) => {
    expect(leftMs(secret, NOW)).toBe(left);
  });
});

describe("a token that a controller made for an account, and that nobody uses", () => {
  const YEAR_MS = 365 * 86_400_000;
  const NOW = Date.parse("2028-01-10T12:00:00Z");
  const listing: ServiceAccount = { ...account, secrets: [{ name: "s" }] };
  const token = (labels: Readonly<Record<string, string>> = {}, more: Partial<Secret["metadata"]> = {}): Secret => {
    const secret = secretOf(NAME);
    return { ...secret, metadata: { ...secret.metadata, labels, ...more } };
  };
  const pod = (spec: object): Pod => ({ apiVersion: "v1", kind: "Pod", metadata: metadata("p", "u-p"), spec }) as Pod;
  const planned = (secret: Secret, accounts: readonly ServiceAccount[], pods: readonly Pod[] = []) =>
    plan([secret], { nowMs: NOW, unusedMs: YEAR_MS, accounts: () => accounts, pods: () => pods }).map(({ kind }) => kind);
  const LAST_USED = "kubernetes.io/legacy-token-last-used";
  const INVALID = "kubernetes.io/legacy-token-invalid-since";

  test.each([
    { name: "is made invalid", secret: token(), steps: ["invalidate"] },
    { name: "is made invalid, last used long ago", secret: token({ [LAST_USED]: "2027-01-09" }), steps: ["invalidate"] },
    { name: "stays, used within the year", secret: token({ [LAST_USED]: "2027-01-10" }), steps: [] },
    { name: "stays where the date of its use cannot be read", secret: token({ [LAST_USED]: "soon" }), steps: [] },
    { name: "stays where the day of its use does not exist", secret: token({ [LAST_USED]: "2020-02-30" }), steps: [] },
    { name: "stays when it is younger than a year", secret: token({}, { creationTimestamp: "2027-06-01T00:00:00Z" }), steps: [] },
    { name: "stays for a year when it is invalid", secret: token({ [INVALID]: "2027-01-10" }), steps: [] },
    { name: "is deleted after a year of being invalid", secret: token({ [INVALID]: "2027-01-09" }), steps: ["delete"] },
    { name: "gets another date when that of its end cannot be read", secret: token({ [INVALID]: "x" }), steps: ["invalidate"] },
    { name: "is no concern of another type", secret: { ...token(), type: "Opaque" }, steps: [] },
  ])("$name", ({ secret, steps }) => {
    expect(planned(secret, [listing])).toEqual(steps);
  });
  test("stays when a person made it, or a pod mounts it", () => {
    expect(planned(token(), [account])).toEqual([]);
    expect(planned(token(), [listing], [pod({ volumes: [{ name: "v", secret: { secretName: "s" } }] })])).toEqual([]);
  });
  test.each([
    ["a volume", { volumes: [{ secret: { secretName: "s" } }] }],
    ["a projected volume", { volumes: [{ projected: { sources: [{ secret: { name: "s" } }] } }] }],
    ["a driver's volume", { volumes: [{ csi: { nodePublishSecretRef: { name: "s" } } }] }],
    ["a variable", { containers: [{ env: [{ valueFrom: { secretKeyRef: { name: "s", key: "k" } } }] }] }],
    ["all variables", { initContainers: [{ envFrom: [{ secretRef: { name: "s" } }] }] }],
    ["images", { imagePullSecrets: [{ name: "s" }] }],
  ])("is in use by %s", (_name, spec) => {
    expect(secretsIn(spec)).toEqual(["s"]);
  });
  test("is known as unused only for whole days of which there is a record", () => {
    expect(recordedSinceMs("2026-12-31")).toBe(Date.parse("2027-01-01"));
    expect(recordedSinceMs("yesterday")).toBeUndefined();
    expect(recordedSinceMs(undefined)).toBeUndefined();
  });
});

describe("the signer of cluster-info", () => {
  const NOW = Date.parse("2026-01-01T00:00:00Z");
  const encoded = (data: Readonly<Record<string, string>>) =>
    Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value).toString("base64")]));
  const token = (data: Readonly<Record<string, string>>, name = "bootstrap-token-abcdef"): Secret => ({
    ...secretOf({}, encoded({ "token-id": "abcdef", "token-secret": "s", "usage-bootstrap-signing": "true", ...data })),
    type: "bootstrap.kubernetes.io/token",
    metadata: { ...metadata(name, "u-t"), namespace: "kube-system" },
  });
  test.each([
    ["signs", token({}), { id: "abcdef", secret: "s" }],
    ["that is for logins alone does not", token({ "usage-bootstrap-signing": "false" }), undefined],
    ["that has expired does not", token({ expiration: "2025-01-01T00:00:00Z" }), undefined],
    ["of another name does not", token({}, "bootstrap-token-ghijkl"), undefined],
  ])("a token %s", (_what, secret, expected) => expect(signingToken(secret, NOW)).toEqual(expected));

  const map = (data: Readonly<Record<string, string>>) =>
    ({ apiVersion: "v1", kind: "ConfigMap", metadata: metadata("cluster-info", "u"), data }) as const;
  const sign = (content: string, { id }: { readonly id: string }): string => `${content} by ${id}`;
  test.each([
    ["gets one", { kubeconfig: "k" }, { kubeconfig: "k", "jws-kubeconfig-abcdef": "k by abcdef" }],
    ["loses others", { kubeconfig: "k", "jws-kubeconfig-old": "x" }, { kubeconfig: "k", "jws-kubeconfig-abcdef": "k by abcdef" }],
    ["stays as it is", { kubeconfig: "k", "jws-kubeconfig-abcdef": "k by abcdef" }, undefined],
    ["has nothing to sign", { other: "x" }, undefined],
  ])("a ConfigMap %s", (_what, data, expected) => {
    expect(signedData(map(data as Readonly<Record<string, string>>), [{ id: "abcdef", secret: "s" }], sign)).toEqual(expected);
  });
});
