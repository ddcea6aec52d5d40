import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { JANES_REQUEST } from "../../../kit/certificates.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

/** Who may approve and sign certificate requests, through the whole server. */

const REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const RBAC = "/apis/rbac.authorization.k8s.io/v1";
let at: SecureApi;
beforeAll(async () => {
  at = await openSecureApi();
  const root = at.as("root", ["system:masters"]);
  const resources = ["certificatesigningrequests", "certificatesigningrequests/approval", "certificatesigningrequests/status"];
  const writing = { apiGroups: ["certificates.k8s.io"], resources, verbs: ["get", "update", "patch"] };
  const signers = (verbs: string[], ...resourceNames: string[]) => ({
    apiGroups: ["certificates.k8s.io"],
    resources: ["signers"],
    resourceNames,
    verbs,
  });
  for (const [name, rules] of [
    ["writer", [writing]],
    ["approver", [writing, signers(["approve"], "example.com/mine")]],
    ["signer", [writing, signers(["sign"], "example.com/mine")]],
    ["domain", [writing, signers(["approve", "sign"], "example.com/*")]],
  ] as const) {
    await root.json({ method: "POST", path: `${RBAC}/clusterroles`, body: { metadata: { name }, rules } });
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name };
    const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name }];
    await root.json({ method: "POST", path: `${RBAC}/clusterrolebindings`, body: { metadata: { name }, roleRef, subjects } });
  }
  for (const [name, signerName] of [
    ["mine", "example.com/mine"],
    ["yours", "example.com/yours"],
    ["client", "kubernetes.io/kube-apiserver-client"],
    ["mine-to-sign", "example.com/mine"],
    ["yours-to-sign", "example.com/yours"],
  ]) {
    const spec = { request: Buffer.from(JANES_REQUEST).toString("base64"), signerName, usages: ["client auth"] };
    await root.json({ method: "POST", path: REQUESTS, body: { metadata: { name }, spec } });
  }
});
afterAll(() => at.stop());

const said = (user: string, name: string, sub: string, status: object): Promise<string> =>
  at
    .as(user)
    .json({ method: "PATCH", path: `${REQUESTS}/${name}/${sub}`, contentType: "application/merge-patch+json", body: { status } })
    .then(
      () => "done",
      (error: Error) => error.message,
    );
const refused = (name: string, verb: string, signer: string): string =>
  `certificatesigningrequests.certificates.k8s.io "${name}" is forbidden: user not permitted to ${verb} requests with signerName "${signer}"`;
const approved = { conditions: [{ type: "Approved", status: "True", reason: "Test" }] };
// Without these the server fills in the current second, and the same patch is a change a second later.
const times = { lastUpdateTime: "2026-01-01T00:00:00Z", lastTransitionTime: "2026-01-01T00:00:00Z" };
const failed = { conditions: [{ type: "Failed", status: "True", reason: "Test", ...times }] };

describe("a right to write is none to decide", () => {
  test.each([
    ["writer", "mine", refused("mine", "approve", "example.com/mine")],
    ["signer", "mine", refused("mine", "approve", "example.com/mine")],
    ["approver", "yours", refused("yours", "approve", "example.com/yours")],
    ["domain", "client", refused("client", "approve", "kubernetes.io/kube-apiserver-client")],
    ["approver", "mine", "done"],
    ["domain", "yours", "done"],
  ])("%s approves %s: %s", async (user, name, expected) => expect(await said(user, name, "approval", approved)).toBe(expected));
  test.each([
    ["writer", "mine-to-sign", refused("mine-to-sign", "sign", "example.com/mine")],
    ["approver", "mine-to-sign", refused("mine-to-sign", "sign", "example.com/mine")],
    ["signer", "yours-to-sign", refused("yours-to-sign", "sign", "example.com/yours")],
    ["signer", "mine-to-sign", "done"],
    ["domain", "yours-to-sign", "done"],
  ])("%s writes the status of %s: %s", async (user, name, expected) => expect(await said(user, name, "status", failed)).toBe(expected));

  test("a status that stays as it is needs no right to the signer", async () => {
    expect(await said("writer", "mine-to-sign", "status", failed)).toBe("done");
  });
  test("the stored signer counts, not the one that is written", async () => {
    const body = { spec: { signerName: "example.com/mine" }, status: approved };
    const path = `${REQUESTS}/client/approval`;
    const asked = at.as("approver").json({ method: "PATCH", path, contentType: "application/merge-patch+json", body });
    await expect(asked).rejects.toThrow(refused("client", "approve", "kubernetes.io/kube-apiserver-client"));
  });
});
