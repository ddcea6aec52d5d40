import { onTestFinished } from "vitest";
import { type ControllerDefinition, type ControllersOptions, runControllers } from "../../../src/control-plane/controllers/index.ts";
import { type RestClient, serviceAccountUser } from "../../../src/kube/client/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import type { SecureApi } from "../../kit/secure-api.ts";

/** Returns a client with the identity that a controller has in a master, so that its role is tested too. */
function clientOf(api: SecureApi, account: string): RestClient {
  if (account === "") return api.as("system:kube-controller-manager", ["system:authenticated"]);
  const { name, groups } = serviceAccountUser("kube-system", account);
  return api.as(name, groups);
}

/** Runs controllers under their own accounts until the test ends. */
export function runAsOwnAccounts(api: SecureApi, rows: readonly ControllerDefinition[], more: Partial<ControllersOptions> = {}) {
  const controllers = runControllers(rows, {
    client: (account) => clientOf(api, account),
    clock: createNodeClock(),
    random: createNodeRandom(),
    log: SILENT,
    identity: "test",
    ...more,
  });
  onTestFinished(() => controllers.stop());
  return controllers;
}
