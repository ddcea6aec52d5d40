import { type ClusterSpec, type MasterSpec, toClientBindUrls } from "../../cluster/settings/index.ts";
import { withClientFaults } from "../../faults/store/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { getMemoryBudget, ResponseQueue } from "../../lib/wire/socket/index.ts";
import type { MemberApi, StoreMember } from "../../store/etcd/member/index.ts";
import { type ClientPort, etcdMethods, GRPC_OVERHEAD_BYTES, type RpcMethod } from "../../store/etcd/rpc/index.ts";
import type { MasterFaults } from "../faults/index.ts";
import { type Instance, listInstances, withInstanceUrls } from "./client-ports/instances.ts";
import { openClientPorts, type ServeClients, toServerOptions } from "./client-ports/ports.ts";
import type { Departure } from "./departure.ts";
import { handleHttp, type Served } from "./http.ts";
import { type Metrics, sumTraffic } from "./metrics.ts";
import type { Security } from "./security.ts";
import { createSlowRequestLogger } from "./slow-requests.ts";

interface PortDependencies extends Pick<ServeClients, "admit"> {
  /** The health pages read through this API, which a learner serves too, as in etcd. */
  readonly probed: Served;
  readonly cluster: ClusterSpec;
  readonly spec: MasterSpec;
  readonly security: Security;
  /** Each port is added as soon as it is open, so that it is closed if a later one fails. */
  readonly clientPorts: ClientPort[];
}

export async function serveClients(
  { cluster, spec, security, admit, probed, clientPorts }: PortDependencies,
  rpc: RpcDependencies,
): Promise<void> {
  const handle = handleHttp(probed);
  const boundSpec = { ...spec, clientUrls: toClientBindUrls(cluster, spec) };
  for (const instance of [undefined, ...listInstances(cluster, spec)]) {
    const serving = buildRpcOptions(spec, rpc, instance);
    clientPorts.push(...(await openClientPorts(instance?.spec ?? boundSpec, instance?.security ?? security, { admit, serving, handle })));
  }
  rpc.metrics.traffic = () => sumTraffic(clientPorts.map((p) => p.traffic()));
}

interface RpcDependencies {
  readonly member: StoreMember;
  readonly storeApi: MemberApi;
  readonly metrics: Metrics;
  readonly faults: MasterFaults;
  readonly admin: readonly RpcMethod[];
  readonly departure: Departure;
}

/** Returns the RPC methods and the limits of the client ports. */
function buildRpcOptions(spec: MasterSpec, dependencies: RpcDependencies, instance: Instance | undefined) {
  const { member, storeApi, metrics, faults, admin, departure } = dependencies;
  // `member.parts` exposes the dependencies and the configuration with which the member was opened.
  const { clock, log } = member.parts.host;
  // An injected fault applies to one user's requests. `member.gate` authenticates each request, and so determines its user.
  const deps = { api: storeApi, authenticator: member.gate, clock, injector: faults.clients.store, isLeaving: () => departure.hasBegun };
  const withFaults = instance ? withInstanceUrls(withClientFaults({ ...deps, instance: instance.name }), instance) : withClientFaults(deps);
  const etcd = etcdMethods(withFaults, new ResponseQueue(getMemoryBudget()), () => member.isLearner);
  const methods = [...metrics.counted(departure.openEndedCalls.track(etcd)), ...admin];
  return {
    ...withRequestMetrics(methods, { metrics, log, slowMs: spec.serving?.slowRequestMs }),
    receiveBytesMax: member.parts.config.requestBytesMax + GRPC_OVERHEAD_BYTES,
    nowMs: () => clock.monotonicMs(),
    keepsUserAgent: faults.clients.store.onNote !== undefined,
    ...toServerOptions(spec.serving),
  };
}

interface RequestMetricsOptions {
  readonly metrics: Metrics;
  readonly log: Log;
  readonly slowMs: number | undefined;
}
function withRequestMetrics(methods: readonly RpcMethod[], { metrics, log, slowMs }: RequestMetricsOptions) {
  const slow = slowMs === undefined ? undefined : createSlowRequestLogger(methods, { slowMs, log });
  const observe = (path: string, code: number, tookMs?: number): void => {
    metrics.handled(path, code, tookMs);
    if (tookMs !== undefined) slow?.(path, tookMs);
  };
  return { methods, observe };
}
