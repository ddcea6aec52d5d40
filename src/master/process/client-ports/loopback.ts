import { DEFAULT_STORE } from "../../../cluster/settings/index.ts";
import { assertDefined } from "../../../lib/base/index.ts";
import { createLocalUserFilter, createNodeLog, readAllowedUsers } from "../../../lib/host/node/index.ts";
import type { EtcdApi } from "../../../store/etcd/api/index.ts";
import type { StoreMember } from "../../../store/etcd/member/index.ts";
import { type ClientPort, etcdMethods, GRPC_OVERHEAD_BYTES } from "../../../store/etcd/rpc/index.ts";
import { type HandleHttp, handleHttp } from "../http.ts";
import { Metrics } from "../metrics.ts";
import { openClientPorts } from "./ports.ts";

export interface LoopbackStore {
  readonly api: EtcdApi;
  /** Returns the member whose health and version are served at /health and /version. */
  readonly member: () => StoreMember;
  readonly nowMs: () => number;
}

/**
 * Serves the etcd client API (gRPC and HTTP) of an in-process store on a free loopback port, so that real etcd clients
 * can connect to it. Only the current user of the machine may connect.
 */
export async function openLoopbackPort({ api, member, nowMs }: LoopbackStore): Promise<ClientPort> {
  const metrics = new Metrics();
  const handle: HandleHttp = (request) => handleHttp({ member: member(), api, metrics })(request);
  const grpcOptions = { methods: etcdMethods(api), receiveBytesMax: DEFAULT_STORE.requestBytesMax + GRPC_OVERHEAD_BYTES, nowMs };
  const spec = { clientUrls: ["http://127.0.0.1:0"], advertiseClientUrls: [] };
  const noTls = {};
  // The filter always admits the current user. Its first argument lists additional users.
  const admit = createLocalUserFilter(readAllowedUsers(), createNodeLog({ level: "warn" }));
  const [port] = await openClientPorts(spec, noTls, { admit, serving: grpcOptions, handle });
  return assertDefined(port, "expected a listener for the client URL");
}
