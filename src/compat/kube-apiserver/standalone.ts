import { randomUUID } from "node:crypto";
import type { RunningApiServer } from "../../control-plane/apiserver/index.ts";
import { runControllers, STANDALONE_CONTROLLERS } from "../../control-plane/controllers/index.ts";
import { type LoopbackHandle, loopbackTransport, loopbackUser, RestClient } from "../../kube/client/index.ts";
import type { Clock, Host } from "../../lib/host/index.ts";
import { FlagError } from "../apiserver-flags/index.ts";

// `trimast kube-apiserver` normally runs without a controller manager, as under envtest. The variable
// TRIMAST_CONTROLLERS can list a few controllers, such as the garbage collector, which this file then runs in the API
// server's process.

type Api = Pick<RunningApiServer, "server" | "ready">;

/**
 * Returns an in-process client that every authorization mode allows. The controllers cannot rely on their RBAC roles,
 * because RBAC may be disabled.
 */
export function privilegedClient(api: Api, clock: Clock, user: string): RestClient {
  const handle: LoopbackHandle = (request) => api.ready.then(() => api.server.handle(request));
  const transport = loopbackTransport({ handle, identity: loopbackUser(user, ["system:masters"]) });
  return new RestClient({ transport, clock, userAgent: "kube-apiserver" });
}

/** Checks the names of TRIMAST_CONTROLLERS, and returns the function that starts them. Throws FlagError. */
export function prepareStandaloneControllers(names: readonly string[]) {
  const controllers = names.flatMap((name) => {
    // One name may stand for several controllers.
    const required = STANDALONE_CONTROLLERS.get(name);
    if (required !== undefined) return required;
    throw new FlagError(
      `TRIMAST_CONTROLLERS: there is no controller "${name}"; valid names are ${[...STANDALONE_CONTROLLERS.keys()].join(", ")}`,
    );
  });
  return (api: Api, host: Pick<Host, "clock" | "log" | "random">): { stop(): Promise<void> } => {
    if (controllers.length === 0) return { stop: async () => {} };
    // Each controller acts as its own service account. The account "" stands for the controller manager itself.
    const toUserName = (account: string) =>
      account === "" ? "system:kube-controller-manager" : `system:serviceaccount:kube-system:${account}`;
    return runControllers([...new Set(controllers)], {
      ...host,
      identity: randomUUID(),
      // These controllers have their own Lease, so that a real controller manager does not wait for them.
      election: { name: "trimast-controllers" },
      client: (account) => privilegedClient(api, host.clock, toUserName(account)),
    });
  };
}
