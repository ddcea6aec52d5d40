import { JOIN_PATH } from "../../../cluster/directory/index.ts";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.ts";
import { loopbackTransport, loopbackUser, RestClient } from "../../../kube/client/index.ts";
import { utf8 } from "../../../lib/base/index.ts";
import type { Host } from "../../../lib/host/index.ts";
import { handleJoin, type JoinDependencies } from "../../machine/index.ts";
import { serveRoutes } from "../../routes/index.ts";

const RESPONSE_HEADERS = new Map([
  ["content-type", "application/json"],
  ["cache-control", "no-store"],
]);

/**
 * Registers the HTTP endpoint that `trimast join` calls to add a machine to the cluster. The handler uses an in-process
 * client of this API server, with administrator permissions.
 */
export function serveJoin(
  api: Pick<RunningApiServer, "serve" | "server">,
  { host, ...deps }: Omit<JoinDependencies, "client" | "log"> & { readonly host: Pick<Host, "clock" | "log"> },
): void {
  const identity = loopbackUser("system:apiserver", ["system:masters"]);
  const transport = loopbackTransport({ handle: (request) => api.server.handle(request), identity });
  const client = new RestClient({ transport, clock: host.clock, userAgent: "kube-apiserver" });
  serveRoutes(api, JOIN_PATH, async (request, _info, user) => {
    const response = await handleJoin({ ...deps, client, log: host.log }, user.name, await request.body());
    return { kind: "bytes", code: 200, headers: RESPONSE_HEADERS, body: [utf8(JSON.stringify(response))] };
  });
}
