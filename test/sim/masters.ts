import { signerOf, temporaryPki } from "../../src/cluster/pki/index.ts";
import { connectedMajority, type Links, mastersDown } from "../../src/cluster/processes/index.ts";
import { LOOPS } from "../../src/cluster/settings/index.ts";
import { type ApiRequest, type ApiResponse, type RunningApiServer, startApiServer } from "../../src/control-plane/apiserver/index.ts";
import { StepAsideGate } from "../../src/control-plane/apiserver/step-aside-gate.ts";
import type { Webhooks } from "../../src/control-plane/apiserver/webhooks/index.ts";
import {
  ApiServers,
  loopbackTransport,
  loopbackUser,
  RestClient,
  type Transport,
  TransportError,
  type TransportRequest,
} from "../../src/kube/client/index.ts";
import { CONNECTION_CHECK_MS, READINESS_TIMEOUT_MS, SILENT_AFTER_CHECKS } from "../../src/kube/client/limits.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import type { SimClock } from "../../src/lib/host/sim/index.ts";
import { type RunningLoops, releaseLeases, startLoops } from "../../src/master/loops/index.ts";
import { StepAside } from "../../src/master/process/api/step-aside.ts";
import { AbsentPeers, type StoreMember } from "../../src/store/etcd/member/index.ts";
import { identifiersOf } from "../../src/testing/cluster/virtual.ts";
import { type BugHooks, delegate } from "./bug-hooks.ts";
import type { Stage } from "./stage.ts";
import type { Node } from "./world.ts";

const ADMIN = loopbackUser("kubernetes-admin", ["system:masters"]);
const ADVERTISED = { ip: "192.0.2.1", port: 6443, scope: "none" } as const;
const LATENCY_MS = 1;
const READYZ = { method: "GET", path: "/readyz", headers: {}, body: undefined, signal: undefined, stream: false };

let keys: ReturnType<typeof temporaryPki> | undefined;

interface Master {
  readonly life: number;
  readonly api: RunningApiServer;
  /** The transport for external clients. It goes through the gate that an unhealthy master closes. */
  readonly door: Transport;
  loops?: RunningLoops | undefined;
}

export type Handle = (request: ApiRequest) => Promise<ApiResponse>;
export interface MastersOptions {
  /** Whether the masters run the scheduler and the controllers. */
  readonly hasLoops: boolean;
  readonly webhooksOf?: (node: Node) => Webhooks;
  /** Intercepts external requests before they reach the step-aside gate. */
  readonly door?: ((handle: Handle) => Handle) | undefined;
  /** Intercepts the requests of a master's scheduler and controllers to its apiserver. */
  readonly loopsDoor?: (handle: Handle, node: Node) => Handle;
  readonly store?: BugHooks["store"];
  readonly steppedAside?: () => void;
}

/** In a master, these facts reach the loops as messages from the store's thread. */
function linksOf(member: StoreMember): Links {
  let onLost = (): void => {};
  const absent = new AbsentPeers(member, () => onLost());
  return {
    isDown: (master) => mastersDown(member, absent).includes(master),
    connectedMajority: () => connectedMajority(member),
    onLost: (run) => {
      onLost = run;
      return absent;
    },
  };
}

/** Runs an apiserver, scheduler and controllers on each member, wired as in a master. Chaos tests cover sockets, TLS and HTTP/2. */
export class Masters {
  readonly #stage: Stage;
  readonly #masters = new Map<string, Master>();
  readonly #options: MastersOptions;

  constructor(stage: Stage, options: MastersOptions) {
    this.#options = options;
    this.#stage = stage;
  }

  async start(node: Node): Promise<void> {
    keys ??= temporaryPki({ notBefore: new Date(Date.UTC(2000, 0, 1)), days: 36_500 });
    const { clock, life, name } = node;
    const [member, etcd] = [assertDefined(node.member, "a member"), assertDefined(node.api, "its API")];
    const random = this.#stage.world.random.fork(`api ${name} ${life}`);
    const host = { clock, random, log: this.#stage.world.logOf(node) };
    const api = await startApiServer({
      ...host,
      etcd: this.#options.store?.(etcd) ?? etcd,
      ids: identifiersOf(random.fork("ids")),
      dial: () => Promise.reject(new Error("nothing is dialled here")),
      webhooks: this.#options.webhooksOf?.(node),
      tokenKey: keys.serviceAccountKey,
      kubeletClient: keys.kubeletClient,
      caPem: keys.ca,
      advertise: ADVERTISED,
      isSick: () => member.health.sickness !== undefined,
      isSlow: () => member.health.isSlow,
      tls: { key: "", cert: "", ca: keys.ca },
      listen: [],
    });
    await api.ready;
    const gate = new StepAsideGate();
    const handle: Handle = (request) => gate.handleRequest(request, (passed) => api.server.handle(passed));
    const door = loopbackTransport({ identity: ADMIN, handle: this.#options.door?.(handle) ?? handle });
    const master: Master = { life, api, door };
    this.#masters.set(name, master);
    const inner: Handle = (request) => api.server.handle(request);
    const server = delegate(api.server, { handle: this.#options.loopsDoor?.(inner, node) ?? inner });
    const parts = { host, api: delegate(api, { server }), name, caPem: keys.ca };
    const loops = this.#options.hasLoops
      ? startLoops({ ...parts, links: linksOf(member), loops: LOOPS.filter((loop) => loop !== "registry"), signer: signerOf(keys) })
      : undefined;
    master.loops = loops;
    const others = this.#stage.world.nodes.map((each) => each.name).filter((other) => other !== name);
    let ready: string | undefined;
    new StepAside({
      health: member.health,
      host,
      probeOtherMasters: async (path) => {
        const found = await this.#findReady(others, path);
        ready = found.ready;
        return ready !== undefined ? "ready" : found.silent.length > 0 ? "inconclusive" : "noneReady";
      },
      sendAway: ({ endsWatches }) => endsWatches && gate.endWatches(),
      stepAside: (why) => {
        this.#stage.world.note(`${name} steps aside: ${why}`);
        gate.stepAside(why);
        this.#options.steppedAside?.();
        if (loops === undefined) return;
        loops.setSuspended(true);
        releaseLeases(this.client(clock, [assertDefined(ready, "a ready master")]), name).catch((error) =>
          this.#stage.world.note(`${name} keeps its Leases: ${error.message}`),
        );
      },
      comeBack: () => {
        gate.comeBack();
        loops?.setSuspended(false);
      },
    });
  }

  /** Stops the scheduler and controllers gracefully, so that they release their Leases. */
  async stopLoops(node: Node): Promise<void> {
    await this.#masters.get(node.name)?.loops?.stop();
  }

  isServing(node: Node): boolean {
    return this.#masters.get(node.name)?.life === node.life;
  }

  /** Returns undefined while the master is not serving. */
  doorOf(node: Node): Transport | undefined {
    return this.isServing(node) ? this.#masters.get(node.name)?.door : undefined;
  }

  /** Returns a client that starts with the first of `names`, and fails over between masters as a node does. */
  client(clock: SimClock, names: readonly string[], onRequest = (_sent: TransportRequest): void => {}): RestClient {
    const servers = new ApiServers(assertDefined(names[0], "a master"), names.slice(1));
    const doubt = (name: string, why: "silent" | "unreachable" | "aside") => servers.doubt(name, why, (all) => this.#findReady(all));
    // A paused client sends nothing until it runs again, and a dead one never.
    const running = (): Promise<void> => new Promise((resolve) => clock.deliver(resolve));
    const request: Transport["request"] = async (sent) => {
      onRequest(sent);
      for (let failovers = 0; ; failovers++) {
        await running();
        const name = servers.current;
        const connection = this.#connect(name, servers, () => doubt(name, "silent"));
        if (connection === undefined) await doubt(name, "unreachable");
        const response = await connection?.request(sent);
        const isAside = response?.header("trimast-aside") !== undefined;
        if (isAside) await doubt(name, "aside");
        if ((response === undefined || isAside) && failovers === 0) continue;
        if (response === undefined) throw new TransportError("ECONNREFUSED", `${name} is down`);
        return response;
      }
    };
    return new RestClient({ transport: { request, close: () => {} }, clock, userAgent: "simulator" });
  }

  /** Opens a connection for one request. It breaks if the master dies, or is paused and the client has switched to another. */
  #connect(name: string, servers: ApiServers | undefined, onSilent: () => void): Pick<Transport, "request"> | undefined {
    const stage = this.#stage;
    const node = stage.world.nodes.find((each) => each.name === name) as Node;
    const master = this.#masters.get(name);
    if (master?.life !== node.life) return undefined;
    return {
      request: async (sent) => {
        const state = { isOver: false, isBroken: false };
        const broken = (async (): Promise<never> => {
          for (let silent = 0; !state.isOver && master.life === node.life && !(node.clock.paused && servers?.current !== name);) {
            await stage.sleep(CONNECTION_CHECK_MS);
            silent = node.clock.paused ? silent + 1 : 0;
            if (silent >= SILENT_AFTER_CHECKS) onSilent();
          }
          state.isBroken = true;
          throw new TransportError("ECONNRESET", `the connection to ${name} broke`);
        })();
        broken.catch(() => {});
        const arrived = new Promise<void>((resolve) => stage.later(LATENCY_MS, () => node.clock.deliver(resolve)));
        const response = await Promise.race([
          // A master that runs again reads the disconnect before it stores the write (lib/host/idle-write-delay.ts).
          arrived.then(() => (state.isBroken ? broken : master.door.request({ ...sent, wantsValue: false, shared: false }))),
          broken,
        ]);
        state.isOver = !sent.stream || response.status >= 400;
        const chunks = async function* () {
          const source = response.chunks()[Symbol.asyncIterator]();
          try {
            for (let next = await Promise.race([source.next(), broken]); !next.done; next = await Promise.race([source.next(), broken]))
              yield next.value;
          } finally {
            state.isOver = true;
            void source.return?.();
          }
        };
        return { status: response.status, header: response.header, bytes: response.bytes, chunks };
      },
    };
  }

  async #findReady(names: readonly string[], path = READYZ.path) {
    const found = { ready: undefined as string | undefined, unready: [] as string[], silent: [...names] };
    for (const name of names) {
      const answered = (status?: number): void => {
        found.silent = found.silent.filter((each) => each !== name);
        if (status === 200) found.ready ??= name;
        else if (status !== undefined) found.unready.push(name);
      };
      const connection = this.#connect(name, undefined, () => {});
      if (connection === undefined) answered();
      else
        connection.request({ ...READYZ, path }).then(
          ({ status }) => answered(status),
          () => {},
        );
    }
    await this.#stage.waitFor(READINESS_TIMEOUT_MS, () => found.ready !== undefined || found.silent.length === 0);
    return { ...found };
  }
}
