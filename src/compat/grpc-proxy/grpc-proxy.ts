import { get as getHttp } from "node:http";
import { get as getHttps } from "node:https";
import { hostname } from "node:os";
import { text } from "node:stream/consumers";
import { DEFAULT_STORE, type MasterSpec, type ServingSettings } from "../../cluster/settings/index.ts";
import { EXPOSITION_TYPE, memberId, utf8 } from "../../lib/base/index.ts";
import { endpointOf, isSecure, type Log, type TlsSettings } from "../../lib/host/index.ts";
import { clientTrustOptions } from "../../lib/host/trust/index.ts";
import { logExceededLimits } from "../../lib/wire/socket/index.ts";
import {
  type HandleHttp,
  type HttpResponse,
  loadTlsConfig,
  notFound,
  openClientPorts,
  toServerOptions,
} from "../../master/process/index.ts";
import { type CallContext, type EtcdApi, EtcdError, rangeRequest } from "../../store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions, type RemoteTls } from "../../store/etcd/rpc/client/index.ts";
import { etcdMethods, GRPC_OVERHEAD_BYTES, statusOf } from "../../store/etcd/rpc/index.ts";

export interface ProxyOptions {
  /** Endpoints of the cluster behind the proxy. */
  readonly endpoints: readonly string[];
  readonly remoteTls?: RemoteTls;
  /** How often the cluster's members are asked for their addresses; 0: never. */
  readonly syncMs: number;
  readonly listenUrls: readonly string[];
  readonly metricsUrls: readonly string[];
  readonly tls?: TlsSettings;
  readonly serving: ServingSettings;
  /** What clients are told to be the only member, so that they stay here; "": the members themselves. */
  readonly advertise: string;
  readonly requestBytesMax: number;
  /** For a certificate of its own. */
  readonly dataDir: string;
  readonly log: Log;
}

/** A server of etcd's API that keeps nothing: each call goes on to a member that answers. */
export async function startProxy(options: ProxyOptions): Promise<{ close(): Promise<void> }> {
  const { endpoints, remoteTls, log } = options;
  const api = new Behind({ endpoints, ...(remoteTls === undefined ? {} : { tls: remoteTls }) }, options.advertise);
  const spec: MasterSpec = {
    name: "proxy",
    clientUrls: options.listenUrls,
    advertiseClientUrls: options.listenUrls,
    peerUrls: [],
    advertisePeerUrls: [],
    metricsUrls: options.metricsUrls,
    serving: options.serving,
    ...(options.tls === undefined ? {} : { tls: options.tls }),
  };
  const cluster = { name: "proxy", masters: [spec], store: DEFAULT_STORE };
  const security = await loadTlsConfig(cluster, spec, { dataDir: options.dataDir, clusterDir: options.dataDir, log });
  const serving = {
    methods: etcdMethods(api),
    observe: () => {},
    receiveBytesMax: options.requestBytesMax + GRPC_OVERHEAD_BYTES,
    nowMs: () => performance.now(),
    ...toServerOptions(options.serving),
  };
  const ports = await openClientPorts(spec, security, { admit: undefined, serving, handle: pages(api, options) });
  const limitLog = logExceededLimits(log);
  const timer = options.syncMs > 0 ? setInterval(() => void follow(api, log), options.syncMs) : undefined;
  return {
    close: async () => {
      clearInterval(timer);
      await Promise.all(ports.map((port) => port.close()));
      api.close();
      limitLog.stop();
    },
  };
}

const ASK_MS = 5_000;
const soon = (): CallContext => ({ deadlineMonotonicMs: performance.now() + ASK_MS });

async function follow(api: Behind, log: Log): Promise<void> {
  try {
    const { members } = await api.members();
    const urls = members.filter((m) => !m.isLearner).flatMap((m) => m.clientUrls);
    if (urls.length > 0 && api.moveTo(urls)) log.info("endpoints changed", { endpoints: urls.join() });
  } catch (error) {
    log.warn("cannot list endpoints", { why: error instanceof Error ? error.message : String(error) });
  }
}

/** Clients that follow the list of members would go past the proxy: they are told of it alone. */
class Behind extends RemoteEtcd {
  readonly #address: string;
  constructor(options: RemoteOptions, address: string) {
    super(options, { keepsWatches: true });
    this.#address = address;
  }
  members(): ReturnType<RemoteEtcd["memberList"]> {
    return super.memberList(soon(), { linearizable: false });
  }
  override async memberList(...asked: Parameters<RemoteEtcd["memberList"]>): ReturnType<RemoteEtcd["memberList"]> {
    const known = await super.memberList(...asked);
    if (this.#address === "") return known;
    const member = { id: memberId(0n), name: hostname(), peerUrls: [], clientUrls: [this.#address], isLearner: false };
    return { header: known.header, members: [member] };
  }
}

// ---------------------------------------------------------------- pages

const TEXT = { "content-type": "text/plain; charset=utf-8" };

function pages(api: EtcdApi, { endpoints, remoteTls }: ProxyOptions): HandleHttp {
  return async (request) => {
    if (request.path === "/health" || request.path === "/proxy/health") return health(api);
    if (request.path === "/metrics") return metricsBehind(endpoints, remoteTls);
    return notFound(request);
  };
}

async function health(api: EtcdApi): Promise<HttpResponse> {
  const reason = await api.range(soon(), rangeRequest({ key: utf8("a") })).then(
    () => "",
    (error: unknown) => (error instanceof EtcdError && error.code === "permissionDenied" ? "" : `GET ERROR:${statusOf(error).message}`),
  );
  const body = JSON.stringify({ health: reason === "" ? "true" : "false", reason });
  return { status: reason === "" ? 200 : 503, headers: TEXT, body };
}

/** As etcd's proxy: those of a member. */
async function metricsBehind(endpoints: readonly string[], tls: RemoteTls | undefined): Promise<HttpResponse> {
  for (const url of endpoints) {
    const body = await pageOf(url, tls).catch(() => undefined);
    if (body !== undefined) return { status: 200, headers: { "content-type": EXPOSITION_TYPE }, body };
  }
  return { status: 503, headers: TEXT, body: "no member answers\n" };
}

function pageOf(url: string, tls: RemoteTls | undefined): Promise<string | undefined> {
  const endpoint = endpointOf(url);
  const at = endpoint.kind === "unix" ? { socketPath: endpoint.path } : { host: endpoint.host, port: endpoint.port };
  const secure = isSecure(url) || (tls !== undefined && !url.includes("://"));
  const { insecureSkipVerify = false, ...files } = tls ?? {};
  const pem = Object.fromEntries(Object.entries(files).map(([name, bytes]) => [name, Buffer.from(bytes)]));
  return new Promise((resolve, reject) => {
    const options = { ...at, path: "/metrics", timeout: ASK_MS, agent: false };
    const asked = secure
      ? getHttps({ ...options, ...pem, ...clientTrustOptions(pem), rejectUnauthorized: !insecureSkipVerify })
      : getHttp(options);
    asked.on("timeout", () => asked.destroy(new Error("no answer in time")));
    asked.on("error", reject);
    asked.on("response", (response) => resolve(text(response).then((body) => (response.statusCode === 200 ? body : undefined))));
  });
}
