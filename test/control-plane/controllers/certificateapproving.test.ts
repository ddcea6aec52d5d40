import { X509Certificate } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { decideBinding } from "../../../src/control-plane/controllers/certificateapproving/binding.ts";
import { isOpen, permissionsOf, servingApproval } from "../../../src/control-plane/controllers/certificateapproving/plan.ts";
import type { CertificateSigningRequest, Draft, Node, Service } from "../../../src/kube/api/index.ts";
import { type ApiObject, RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { KUBELETS_REQUEST } from "../../kit/certificates.ts";
import { stored } from "../../kit/stored.ts";
import { until } from "../../kit/until.ts";

const SIGNER = "kubernetes.io/kube-apiserver-client-kubelet";
const USAGES = ["digital signature", "client auth"];
const ASKED = { commonName: "system:node:n1", organizations: ["system:nodes"], dnsNames: [], ips: [], emails: [], uris: [] };
const BINDINGS = {
  group: "rbac.authorization.k8s.io",
  version: "v1",
  resource: "clusterrolebindings",
  kind: "ClusterRoleBinding",
  namespaced: false,
};
const requestOf = (
  spec: Draft<CertificateSigningRequest["spec"]> = {},
  status?: Draft<CertificateSigningRequest["status"]>,
): CertificateSigningRequest =>
  stored<CertificateSigningRequest>({
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name: "n1", uid: "u", resourceVersion: "1", creationTimestamp: "2026-01-01T12:00:00Z" },
    spec: { request: "", signerName: SIGNER, usages: USAGES, username: "system:bootstrap:abc", ...spec },
    ...(status === undefined ? {} : { status }),
  });

describe("what a kubelet asks for", () => {
  test("is looked at until somebody answered, and no other signer's", () => {
    expect(isOpen(requestOf())).toBe(true);
    expect(isOpen(requestOf({ signerName: "kubernetes.io/kubelet-serving" }))).toBe(true);
    expect(isOpen(requestOf({ signerName: "kubernetes.io/kube-apiserver-client" }))).toBe(false);
    for (const type of ["Approved", "Denied"]) expect(isOpen(requestOf({}, { conditions: [{ type, status: "True" }] }))).toBe(false);
    expect(isOpen(requestOf({}, { certificate: "eA==" }))).toBe(false);
  });
  test("needs a right: one for its own certificate, one for any node's", () => {
    const rights = (request: CertificateSigningRequest, asked = ASKED): string[] => permissionsOf(request, asked).map((p) => p.subresource);
    expect(rights(requestOf())).toEqual(["nodeclient"]);
    expect(rights(requestOf({ username: "system:node:n1" }))).toEqual(["selfnodeclient", "nodeclient"]);
    expect(rights(requestOf({ usages: ["server auth"] }))).toEqual([]);
    expect(rights(requestOf(), { ...ASKED, organizations: ["system:masters"] })).toEqual([]);
    expect(permissionsOf(requestOf(), { ...ASKED, hasOtherNames: true })).toEqual([]);
  });
});

describe("what a node asks for to serve with", () => {
  const nodeAt = (name: string, ...ips: readonly string[]): Node => {
    const addresses = [...ips.map((address) => ({ type: "InternalIP", address })), { type: "Hostname", address: name }];
    return stored<Node>({ metadata: { name }, status: { addresses } });
  };
  const approval = (
    asked: Partial<Parameters<typeof servingApproval>[1]>,
    more: { readonly username?: string; readonly node?: Node } = {},
  ): string | undefined => {
    const { username = "system:node:n1", node = nodeAt("n1", "192.0.2.7") } = more;
    const request = requestOf({ signerName: "kubernetes.io/kubelet-serving", usages: ["digital signature", "server auth"], username });
    const services = [stored<Service>({ metadata: { name: "s", namespace: "shop" }, spec: { clusterIPs: ["10.96.0.9"] } })];
    return servingApproval(
      request,
      { ...SERVING, ...asked },
      {
        nodes: [node, nodeAt("n2", "192.0.2.8")],
        services,
        serviceRanges: ["10.96.0.0/16"],
        masters: ["192.0.2.1", "2001:DB8:0:0:0:0:0:1", "API.example.com.", "*.front.example"],
      },
    );
  };
  const SERVING = { ...ASKED, dnsNames: ["n1"], ips: ["192.0.2.7"] };

  test("is approved for its own addresses alone, asked for in its own name", () => {
    expect(approval({})).toMatch(/^Auto approving/);
    expect(approval({}, { username: "system:node:n2" })).toBeUndefined();
    expect(approval({}, { username: "alice" })).toBeUndefined();
    expect(approval({}, { node: nodeAt("n1", "192.0.2.7", "2001:db8::7") })).toMatch(/^Auto approving/);
    expect(approval({ ips: ["192.0.2.7", "192.0.2.9"] })).toBeUndefined();
    expect(approval({ dnsNames: ["n1", "example.com"] })).toBeUndefined();
    expect(approval({ dnsNames: [], hasOtherNames: true })).toBeUndefined();
  });
  test.each([
    "192.0.2.1",
    "192.0.2.8",
    "10.96.0.9",
    "127.0.0.1",
    "::1",
    "::ffff:c000:201",
    "::ffff:a60:9",
    "::ffff:10.96.7.7",
    "::ffff:7f00:1",
    "::ffff:192.0.2.8",
    "2001:db8::1",
    "0:0:0:0:0:0:0:1",
  ])("is left to a person for %s, which is not the node's alone", (ip) =>
    expect(approval({ ips: [ip] }, { node: nodeAt("n1", ip) })).toBeUndefined(),
  );
  test.each([
    "kubernetes",
    "hook.default.svc",
    "localhost",
    "a.localhost",
    "s.shop",
    "api.example.com",
    "a.front.example",
    "192.0.2.1",
    "127.0.0.1",
  ])("is left to a person for a node that calls itself %s", (name) => {
    const commonName = `system:node:${name}`;
    expect(approval({ commonName, dnsNames: [name] }, { username: commonName, node: nodeAt(name, "192.0.2.7") })).toBeUndefined();
  });
});

test.each([
  // by, the key that it has now, bound keys, revoked keys, the name's state, the keys afterwards
  ["token", undefined, "", "", "no node", "k"],
  ["token", undefined, "", "a", "prepared", "k"],
  ["token", undefined, "", "k", "no node", "denied"],
  ["token", undefined, "", "", "in use", "denied"],
  ["token", undefined, "a", "", "no node", "denied"],
  ["token", undefined, "ka", "", "in use", "ka"],
  ["token", undefined, "ak", "", "in use", "denied"],
  ["node", "k", "", "", "in use", "k"],
  ["node", "k", "ka", "b", "no node", "k"],
  ["node", "a", "ab", "", "in use", "ka"],
  ["node", "k", "a", "", "in use", "denied"],
  ["node", "k", "", "a", "no node", "denied"],
  ["node", undefined, "", "", "in use", "k"],
  ["node", undefined, "abcdefgh", "", "in use", "kabcdefg"],
  ["administrator", undefined, "a", "b", "in use", "ka"],
] as const)("the key k of a %s that has %s, with '%s' bound, '%s' revoked and %s: %s", (by, currentKey, keys, revoked, state, expected) => {
  const binding = { keys: [...keys], revokedKeys: [...revoked], wasRemoved: revoked !== "" };
  const judge = (isCaRotating: boolean) =>
    decideBinding({ node: "n1", keyHash: "k", requester: by, currentKey }, binding, { state, isCaRotating });
  expect(judge(false)).toMatchObject(expected === "denied" ? { kind: "deny" } : { binding: { ...binding, keys: [...expected] } });
  expect(judge(true).kind).toBe(by === "node" && state === "no node" ? "deny" : judge(false).kind);
});

describe("a machine that joins with a token", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ loops: ["controllers"] });
  });
  afterAll(() => cluster.stop());

  const bind = (role: string, group: string): Promise<unknown> =>
    cluster.client.resource(BINDINGS).create({
      metadata: { name: `${role}:${group}` },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: group }],
    });
  const ask = (user: string, group: string): Promise<unknown> =>
    cluster
      .as(user, [group, "system:authenticated"])
      .resource(RESOURCES.certificateSigningRequests)
      .create({
        metadata: { name: group },
        spec: { request: Buffer.from(KUBELETS_REQUEST).toString("base64"), signerName: SIGNER, usages: USAGES },
      });
  const statusOf = async (name: string) =>
    (
      (await cluster.client.resource(RESOURCES.certificateSigningRequests).get(name)) as ApiObject &
        Pick<CertificateSigningRequest, "status">
    ).status;

  test("has its certificate without a person, if its group may; another waits", async () => {
    for (const group of ["trusted", "unknown"]) await bind("system:node-bootstrapper", group);
    await bind("system:certificates.k8s.io:certificatesigningrequests:nodeclient", "trusted");
    await ask("system:bootstrap:bad", "unknown");
    await ask("system:bootstrap:abc", "trusted");
    const issued = await until("it is issued", async () => (await statusOf("trusted"))?.certificate);
    expect(new X509Certificate(Buffer.from(issued, "base64")).subject).toBe("O=system:nodes\nCN=system:node:n1");
    expect((await statusOf("trusted"))?.conditions).toMatchObject([
      {
        type: "Approved",
        reason: "AutoApproved",
        message: "Auto approving kubelet client certificate after SubjectAccessReview.",
      },
    ]);
    expect((await statusOf("unknown"))?.conditions).toBeUndefined();
  });
});
