import type { ConnectionOptions } from "node:tls";
import { temporaryPki } from "../../src/cluster/pki/index.ts";
import { type ApiServerOptions, type RunningApiServer, startApiServer } from "../../src/control-plane/apiserver/index.ts";
import { loopbackTransport, loopbackUser, RestClient } from "../../src/kube/client/index.ts";
import type { Clock } from "../../src/lib/host/index.ts";
import { SILENT } from "../../src/lib/host/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { openInMemory } from "../../src/master/memory/index.ts";
import type { EtcdApi } from "../../src/store/etcd/api/index.ts";
import { TestCa } from "./certificates.ts";

/** The whole apiserver in this process on a port of its own, with an authority whose key the test has. */
export interface SecureApi {
  readonly ca: TestCa;
  readonly api: RunningApiServer;
  /** Where it keeps its objects. */
  readonly etcd: EtcdApi;
  /** How a client reaches it, without credentials. */
  readonly trust: ConnectionOptions;
  /** In this process, as somebody. */
  as(user: string, groups?: readonly string[]): RestClient;
  stop(): Promise<void>;
}

export async function openSecureApi(
  more: Partial<ApiServerOptions> & { readonly clock?: Clock } = {},
  { waits = true } = {},
): Promise<SecureApi> {
  const ca = new TestCa();
  const store = await openInMemory();
  const clock = more.clock ?? createNodeClock();
  const server = ca.issue("kube-apiserver", { usages: ["server"] });
  const client = ca.issue("kube-apiserver-kubelet-client", { organizations: ["system:masters"], usages: ["client"] });
  const api = await startApiServer({
    etcd: store.api,
    clock,
    log: SILENT,
    tokenKey: temporaryPki().serviceAccountKey,
    kubeletClient: { key: client.keyPem, cert: client.certPem },
    caPem: ca.ca.certPem,
    advertise: { ip: "192.0.2.1", port: 6443, scope: "none" },
    tls: { key: server.keyPem, cert: server.certPem, ca: ca.ca.certPem },
    listen: [{ host: "127.0.0.1", port: 0 }],
    ...more,
  });
  if (waits) await api.ready;
  return {
    ca,
    api,
    etcd: store.api,
    trust: { host: "127.0.0.1", port: api.listeners[0]?.port ?? 0, ca: ca.ca.certPem },
    as: (user, groups = []) =>
      new RestClient({
        transport: loopbackTransport({ handle: (r) => api.server.handle(r), identity: loopbackUser(user, groups) }),
        clock,
        userAgent: "test",
      }),
    stop: async () => {
      await api.stop();
      await store.stop();
      ca.remove();
    },
  };
}
