import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { NODE_BINDINGS, toBindingConfigMap } from "../../../../src/kube/meta/index.ts";
import { type Issued, publicKeyHash } from "../../../../src/lib/pki/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

test("the watches of a removed node end with its removal; those of its successor and of other nodes go on", async () => {
  const at = await openSecureApi();
  onTestFinished(() => at.stop());
  const root = at.as("root", ["system:masters"]);
  const machine = (name: string) => at.ca.issue(`system:node:${name}`, { organizations: ["system:nodes"] });
  async function watch({ certPem: cert, keyPem: key }: Issued) {
    const path = "/api/v1/services?watch=1&timeoutSeconds=864000";
    const response = await new Promise<IncomingMessage>((resolve) => get({ ...at.trust, cert, key, path, agent: false }, resolve));
    const seen = { response, text: "" };
    response.on("data", (bytes) => (seen.text += bytes)).on("error", () => {});
    return seen;
  }
  const [former, successor] = [machine("w"), machine("w")];
  const [removed, ...others] = [await watch(former), await watch(successor), await watch(machine("other"))];
  expect(removed.response.statusCode).toBe(200);

  const binding = toBindingConfigMap("w", { keys: [publicKeyHash(successor.keyPem)], wasRemoved: true, revokedKeys: [] });
  await root.resource(RESOURCES.configMaps, NODE_BINDINGS.namespace).create(binding);
  const spec = { type: "ExternalName", externalName: "localhost" };
  await root.resource(RESOURCES.services, "default").create({ metadata: { name: "afterwards" }, spec } as never);

  await until("the others see the change", () => others.every(({ text }) => text.includes("afterwards")));
  await until(
    "the removed node's watch has ended or has the change",
    () => removed.response.complete || removed.text.includes("afterwards"),
  );
  expect(removed.text).not.toContain("afterwards");
  expect((await watch(former)).response.statusCode).toBe(401);
});
