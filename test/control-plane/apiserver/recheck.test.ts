// Tier change: it starts a whole API server.
import { expect, onTestFinished, test } from "vitest";
import { systemRequest } from "../../../src/control-plane/apiserver/chain/index.ts";
import { requestWith, userOf } from "../../../src/control-plane/apiserver/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { openSecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

test("an open terminal needs the verb create, although its WebSocket began with a GET", async () => {
  const at = await openSecureApi();
  onTestFinished(() => at.stop());
  const admin = at.as("root", ["system:masters"]);
  const metadata = { name: "terminal" };
  const roles = admin.resource(RESOURCES.clusterRoles);
  const rulesFor = (verbs: string[]) => [{ verbs, apiGroups: [""], resources: ["pods/exec", "pods/log"] }];
  await roles.create({ metadata, rules: rulesFor(["get", "create"]) });
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", ...metadata };
  await admin.resource(RESOURCES.clusterRoleBindings).create({ metadata, roleRef, subjects: [{ kind: "User", name: "ann" }] });
  const recheck = async (subresource: string) => {
    const request = systemRequest({ method: "POST", url: `/api/v1/namespaces/default/pods/web/${subresource}`, type: "", body: {} });
    return (await at.api.server.recheck(requestWith(request, { method: "GET", identity: userOf("ann", []) }))).kind;
  };
  await until("the terminal is allowed", async () => (await recheck("exec")) === "allowed");
  await roles.patch(metadata.name, "merge", { rules: rulesFor(["get"]) });
  await until("the terminal is forbidden", async () => (await recheck("exec")) === "forbidden");
  expect(await recheck("log")).toBe("allowed");
});
