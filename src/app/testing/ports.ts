import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ApiRequest, type ApiResponse, listen, withPasswords } from "../../control-plane/apiserver/index.js";
import type { Injector } from "../../faults/injector/index.js";
import { withClientFaults } from "../../faults/store/index.js";
import { ANONYMOUS_USER } from "../../faults/table/index.js";
import { present } from "../../lib/base/index.js";
import { type CallContext, type EtcdApi, EtcdError } from "../../store/etcd/api/index.js";
import { clientEnvironment } from "../cluster/index.js";
import { openLoopbackPort } from "../master/client-ports/index.js";
import type { Masters } from "./masters.js";
import { tlsOf, type World } from "./world.js";

/** The identity of a client outside this process. */
export interface Credentials {
  /** Default: the administrator in the API, and system:anonymous in the store. */
  readonly user?: string;
  /** Default: system:masters, which may do everything. With [] RBAC decides. */
  readonly groups?: readonly string[];
}

interface Served {
  readonly world: World;
  readonly masters: Masters;
  readonly injector: Injector;
  readonly handle: (request: ApiRequest) => Promise<ApiResponse>;
  readonly etcd: EtcdApi;
}
interface Port {
  readonly port: number;
  close(): Promise<void>;
}

const HOST = "127.0.0.1";
const OWNER_ONLY = 0o600;

/** The sockets and files of a cluster. Each is made when it is first asked for. */
export class Ports {
  readonly #served: Served;
  #api: Promise<Port> | undefined;
  /** The store knows no users, so each has a port of its own. */
  readonly #stores = new Map<string, Promise<Port>>();
  #directory: string | undefined;
  #files = 0;
  #isClosed = false;

  constructor(served: Served) {
    this.#served = served;
  }

  async https({ user, groups }: Credentials = {}): Promise<{ readonly server: string; readonly kubeconfig: string }> {
    const { world } = this.#served;
    const handle = withPasswords((request) => {
      world.heard?.();
      return this.#served.handle(request);
    });
    this.#refuseIfClosed();
    this.#api ??= listen({ handle, clock: world.clock, tls: tlsOf(world.keys) }, [{ host: HOST, port: 0 }]).then(([one]) =>
      present(one, "a listener"),
    );
    const server = `https://${HOST}:${(await this.#api).port}`;
    return { server, kubeconfig: world.keys.kubeconfig(server, user, groups) };
  }

  async grpc({ user = ANONYMOUS_USER }: Credentials = {}): Promise<string> {
    this.#refuseIfClosed();
    const port = this.#stores.get(user) ?? this.#openStore(user);
    this.#stores.set(user, port);
    return `http://${HOST}:${(await port).port}`;
  }

  /** This process's environment, without what would lead a client to another cluster. */
  async env(credentials: Credentials = {}): Promise<NodeJS.ProcessEnv> {
    const [{ kubeconfig }, endpoint] = await Promise.all([this.https(credentials), this.grpc(credentials)]);
    this.#refuseIfClosed();
    this.#directory ??= mkdtempSync(join(this.#served.world.temporary ?? tmpdir(), "trimast-testing-"));
    const file = join(this.#directory, `kubeconfig-${++this.#files}`);
    writeFileSync(file, kubeconfig, { mode: OWNER_ONLY });
    return clientEnvironment({ kubeconfig: file, endpoints: [endpoint], temporary: this.#directory });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const opened = await Promise.allSettled([this.#api, ...this.#stores.values()]);
    await Promise.all(opened.map((port) => port.status === "fulfilled" && port.value?.close()));
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
  }

  #refuseIfClosed(): void {
    if (this.#isClosed) throw new Error("the cluster is stopped");
  }
  #openStore(portUser: string): Promise<Port> {
    const { world, masters, injector, etcd } = this.#served;
    const member = () => {
      if (masters.serving === undefined) throw new EtcdError("stopped");
      return masters.serving.store.member;
    };
    const gate = {
      get on() {
        return masters.serving?.store.member.gate.on === true;
      },
      identify: (context: CallContext) => member().gate.identify(context),
    };
    const api = withClientFaults({ api: etcd, injector, clock: world.clock, gate, portUser });
    return openLoopbackPort({ api, member, nowMs: () => world.clock.monotonicMs() });
  }
}
