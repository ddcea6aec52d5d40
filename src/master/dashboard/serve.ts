import { controlGet } from "../../cluster/control/index.ts";
import { controlSocketPath } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { readBundledFolder } from "../../cluster/processes/index.ts";
import type { ApiRequest, RunningApiServer } from "../../control-plane/apiserver/index.ts";
import type { RequestsFrame, StoreFrame } from "../../dashboard/server/feed/index.ts";
import type { Access, Dashboard, Sources } from "../../dashboard/server/index.ts";
import { endpointOf, type Host } from "../../lib/host/index.ts";
import { type ListenAt, listenPlain, type PlainListener } from "../../lib/http/index.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";
import { mayUseRoute, serveRoutes } from "../routes/index.ts";
import { buildClientsFrame } from "./clients-page.ts";
import { CLIENTS_FRAME_MS, DASHBOARD_LIMITS, REQUESTS_FRAME_MS } from "./limits.ts";
import { onceIn } from "./once.ts";
import { dashboardPaths } from "./paths.ts";
import { quorumFrame, withPastableFixes } from "./quorum.ts";
import { readAllRequests } from "./requests.ts";
import { createEndedSessions } from "./sessions.ts";

export interface ServeDashboard {
  readonly api: Pick<RunningApiServer, "server" | "serve" | "recent">;
  readonly etcd: EtcdApi;
  readonly host: Pick<Host, "clock" | "log">;
  /** This master's name. */
  readonly name: string;
  readonly version: string;
  readonly dataDir: string;
  /** The key that signs service accounts' tokens. Links and sessions end when it changes. */
  readonly key: () => string;
  readonly url: string;
  /** Its socket, inherited and shared with the other masters. */
  readonly fd: number | undefined;
}

const OWN_PATHS = "/trimast/";

/** The dashboard of one master. Its program is loaded by the first request: until then a master pays for an open port only. */
export function serveDashboard(parts: ServeDashboard): { stop(): Promise<void> } {
  const { api, host, url, fd } = parts;
  const readOwnRequests = (): RequestsFrame => ({ atMs: host.clock.wallMs(), ...api.recent() });
  const sources = sourcesOf(parts, readOwnRequests);
  serveRoutes(api, OWN_PATHS, dashboardPaths(sources, { ...parts, readOwnRequests }));
  const at = endpointOf(url);
  if (!("port" in at)) throw new Error(`${url}: the dashboard listens on host and port`);
  let loading: Promise<Dashboard> | undefined;
  let listener: PlainListener | undefined;
  let stopped = false;
  let loadedKey: string | undefined;
  const load = (): Promise<Dashboard> => {
    if (loadedKey !== parts.key()) {
      loading?.then(
        (former) => former.close(),
        () => {},
      );
      [loading, loadedKey] = [undefined, parts.key()];
    }
    loading ??= loaded(parts, sources, at.port);
    return loading;
  };
  const options = {
    limits: DASHBOARD_LIMITS,
    errors: { tooLarge: () => new Error("the request is too large"), wentAway: () => new Error("the client went away") },
    handle: async (request: Parameters<Dashboard["handle"]>[0]) => (await load()).handle(request),
  };
  const listen = (where: ListenAt): void => {
    listenPlain(options, where).then(
      (open) => {
        listener = open;
        if (stopped) void open.close();
      },
      // Another master has the address, or another program: this one takes over when it is free.
      () => stopped || host.clock.after(CLUSTER_LIMITS.FRONT_RETRY_MS, () => stopped || listen({ host: at.host, port: at.port })),
    );
  };
  listen(fd === undefined ? { host: at.host, port: at.port } : { fd });
  return {
    stop: async () => {
      stopped = true;
      (await loading?.catch(() => undefined))?.close();
      await listener?.close();
    },
  };
}

async function loaded(
  { api, etcd, host, key, name, version, dataDir }: ServeDashboard,
  sources: Sources,
  port: number,
): Promise<Dashboard> {
  const { Dashboard } = await import("../../dashboard/server/index.ts");
  const { clock } = host;
  return new Dashboard({
    pageFiles: readBundledFolder("page"),
    port,
    clock,
    key: key(),
    sources,
    master: name,
    version,
    nowMs: () => clock.wallMs(),
    useOnce: onceIn(etcd, clock),
    endedSessions: createEndedSessions(dataDir, etcd, clock),
    ask: (request) => api.server.handle(request),
    accessOf: (request) => accessOf(api, request),
  });
}

async function accessOf(api: ServeDashboard["api"], request: ApiRequest): Promise<Access> {
  // The holder of a link owns the data directory. That right cannot be revoked, and the page must work while the API is loading.
  if (request.identity !== undefined) return "allowed";
  const checked = await api.server.recheck(request);
  const [path = ""] = request.url.split("?", 1);
  if (checked.kind !== "allowed" || !path.startsWith(OWN_PATHS)) return checked.kind;
  return (await mayUseRoute(api, { user: checked.user, method: request.method, path })) ? "allowed" : "forbidden";
}

function sourcesOf({ host, name, dataDir }: ServeDashboard, readOwn: () => RequestsFrame): Sources {
  const nowMs = (): number => host.clock.wallMs();
  return {
    quorum: { path: "/trimast/quorum", read: async () => withPastableFixes(await quorumFrame(dataDir, nowMs), dataDir) },
    store: { path: "/trimast/store", read: () => controlGet<StoreFrame>(controlSocketPath(dataDir, name), "/store") },
    requests: {
      path: "/trimast/requests",
      read: () => readAllRequests({ dataDir, name, clock: host.clock, readOwn }),
      frameMs: REQUESTS_FRAME_MS,
    },
    clients: { path: "/trimast/clients", read: () => buildClientsFrame(dataDir, nowMs), frameMs: CLIENTS_FRAME_MS },
  };
}
