// Tier change: it starts an API server.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type PodCertificateRequest, RESOURCES } from "../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { secondsText } from "../../../../src/kube/meta/index.ts";
import { makeCa, makeStubRequest } from "../../../../src/lib/pki/index.ts";
import { answerRequest, HOUR_MS, issuedStatus } from "../../../kit/pod-signer.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";
import { refusalOf } from "./kit.ts";

const SIGNER = "example.com/pods";
let api: SecureApi;
let admin: RestClient;
let kubelet: RestClient;
let spec: PodCertificateRequest["spec"];
const podUids = new Map<string, string>();
const requestsOf = (client: RestClient) => client.resource<PodCertificateRequest>(RESOURCES.podCertificateRequests, "default");
const create = (client: RestClient, changes: object = {}) =>
  requestsOf(client).create({ metadata: { generateName: "req-" }, spec: { ...spec, ...changes } });
const newStub = async (): Promise<string> => Buffer.from((await makeStubRequest("ECDSAP256")).der).toString("base64");

beforeAll(async () => {
  api = await openSecureApi();
  [admin, kubelet] = [api.as("admin", ["system:masters"]), api.as("system:node:n1", ["system:nodes"])];
  const node = await admin.resource(RESOURCES.nodes).create({ metadata: { name: "n1" } });
  const account = await admin.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
  const containers = [{ name: "c", image: "i" }];
  const volumes = [{ name: "v", projected: { sources: [{ podCertificate: { signerName: SIGNER, keyType: "ED25519", keyPath: "key" } }] } }];
  for (const pod of [
    { metadata: { name: "own" }, spec: { nodeName: "n1", containers, volumes } },
    { metadata: { name: "foreign" }, spec: { nodeName: "n2", containers, volumes } },
    { metadata: { name: "mirror", annotations: { "kubernetes.io/config.mirror": "x" } }, spec: { nodeName: "n1", containers } },
  ]) {
    podUids.set(pod.metadata.name, (await admin.resource(RESOURCES.pods, "default").create(pod)).metadata.uid);
  }
  spec = {
    signerName: SIGNER,
    podName: "own",
    podUID: podUids.get("own") ?? "",
    serviceAccountName: "default",
    serviceAccountUID: account.metadata.uid,
    nodeName: "n1",
    nodeUID: node.metadata.uid,
    maxExpirationSeconds: 3_600,
    stubPKCS10Request: await newStub(),
  };
});
afterAll(() => api.stop());

describe("a node", () => {
  test.each([
    ["another node", { nodeName: "n2" }, 403, 'which is not the requesting node "n1"'],
    ["another UID of the node", { nodeUID: "x" }, 500, 'names node UID "x"'],
    ["a missing pod", { podName: "none" }, 500, '"none" not found'],
    ["another UID of the pod", { podUID: "x" }, 500, 'contains pod UID ("x")'],
    ["another node's pod", { podName: "foreign" }, 403, 'is not running on node "n1"'],
    ["a mirror pod", { podName: "mirror" }, 403, "is a mirror pod"],
    ["another service account", { serviceAccountName: "admin" }, 403, 'contains serviceAccountName ("admin")'],
    ["another UID of the account", { serviceAccountUID: "x" }, 500, 'names service account UID "x"'],
    ["a signer that the pod does not mount", { signerName: "example.com/else" }, 403, "does not mount a podCertificate projected volume"],
  ])("cannot request a certificate for %s", async (_name, changes, code, message) => {
    const podUID = podUids.get("podName" in changes ? changes.podName : "own") ?? "x";
    expect(await refusalOf(create(kubelet, { podUID, ...changes }))).toEqual({ code, message: expect.stringContaining(message) });
  });

  test("may use a signer that the pod does not mount if RBAC allows it", async () => {
    const rule = {
      apiGroups: ["certificates.k8s.io"],
      resources: ["example.com:granted"],
      resourceNames: ["default"],
      verbs: ["request-serviceaccounts-podcertificate-signer"],
    };
    await admin.resource(RESOURCES.roles, "default").create({ metadata: { name: "signer" }, rules: [rule] });
    await admin.resource(RESOURCES.roleBindings, "default").create({
      metadata: { name: "signer" },
      roleRef: { kind: "Role", name: "signer" },
      subjects: [{ kind: "Group", name: "system:nodes" }],
    });
    const request = await until("the request is accepted", () => create(kubelet, { signerName: "example.com/granted" }));
    expect(request.spec.signerName).toBe("example.com/granted");
  });

  test("reads only its own requests, and cannot answer them", async () => {
    const [own, foreign] = [await create(kubelet), await create(admin, { nodeName: "n2" })];
    await expect(requestsOf(kubelet).get(own.metadata.name)).resolves.toMatchObject({ spec });
    const { items } = await requestsOf(kubelet).list({ fieldSelector: "spec.nodeName=n1" });
    expect(new Set(items.map((item) => item.spec.nodeName))).toEqual(new Set(["n1"]));
    for (const send of [
      () => requestsOf(kubelet).get(foreign.metadata.name),
      () => requestsOf(kubelet).list(),
      () => requestsOf(kubelet).delete(own.metadata.name),
      () => answerRequest(kubelet, own, issuedStatus(api.ca.ca, own, Date.now())),
    ]) {
      expect((await refusalOf(send())).code).toBe(403);
    }
    await expect(kubelet.resource(RESOURCES.clusterTrustBundles).list()).resolves.toMatchObject({ items: [] });
  });
});

describe("a signer", () => {
  const ca = makeCa();
  const shifted = (text: string, ms: number): string => secondsText(Date.parse(text) + ms);
  type Status = ReturnType<typeof issuedStatus>;

  test.each<[string, (status: Status, request: PodCertificateRequest) => object]>([
    ["NotBefore time encoded", (status) => ({ notBefore: shifted(status.notBefore, 1_000) })],
    ["NotAfter time encoded", (status) => ({ notAfter: shifted(status.notAfter, 1_000) })],
    ["within 5 minutes", (_status, request) => issuedStatus(ca, request, Date.now() - HOUR_MS / 10)],
    ["10 minutes after status.notBefore", (status) => ({ beginRefreshAt: shifted(status.notBefore, 599_000) })],
    ["10 minutes before status.notAfter", (status) => ({ beginRefreshAt: shifted(status.notAfter, -599_000) })],
    ["not issued to the requested public key", () => ({ certificateChain: ca.certPem })],
    [
      "intermediate certificate does not parse",
      (status) => ({ certificateChain: `${status.certificateChain}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n` }),
    ],
  ])("is refused with %s", async (message, spoil) => {
    const request = await create(admin);
    const status = issuedStatus(ca, request, Date.now());
    expect(await refusalOf(answerRequest(admin, request, { ...status, ...spoil(status, request) }))).toEqual({
      code: 422,
      message: expect.stringContaining(message),
    });
    await expect(answerRequest(admin, request, status)).resolves.toMatchObject({ status });
  });
});
