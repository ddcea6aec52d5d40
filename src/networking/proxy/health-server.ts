import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { CounterVec, encodeJson, type Family } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { HttpSockets, type Listener, listenOnMachine, type NodeNetwork } from "../network/index.ts";
import { OpenPorts } from "./open-ports.ts";
import type { ProxyHealth } from "./proxy-health.ts";
import type { ServiceHealth } from "./rules/index.ts";

const [OK, NOT_FOUND, UNAVAILABLE] = [200, 404, 503];
const codeOf = (isHealthy: boolean): number => (isHealthy ? OK : UNAVAILABLE);
/** Through all ports. */
const CONNECTIONS_MAX = 1_024;
const CODES = 2;
const ANY = "0.0.0.0";

export interface HealthServerOptions {
  readonly network: NodeNetwork;
  readonly clock: Clock;
  readonly log: Log;
  readonly health: ProxyHealth;
  /** Whether balancers may send more connections to this node. */
  isEligible(): boolean;
}

/** Tells balancers whether this node serves: at a port for all services, and at a port for each one that only nodes with endpoints serve. */
export class HealthServer {
  readonly #options: HealthServerOptions;
  readonly #ports: OpenPorts;
  readonly #sockets = new HttpSockets(
    createServer((request, response) => this.#answer(request, response)),
    CONNECTIONS_MAX,
  );
  readonly #answers = { "/healthz": new CounterVec(CODES), "/livez": new CounterVec(CODES) };
  #services: ReadonlyMap<number, ServiceHealth> = new Map();
  #own: Listener | undefined;
  #opening: Promise<void> | undefined;
  #isClosed = false;
  constructor(options: HealthServerOptions) {
    this.#options = options;
    const { clock, log } = options;
    this.#ports = new OpenPorts({ clock, log, failure: "a service's health cannot be told", open: (port) => this.#listen(port) });
  }

  /** The node's own health. Another program, or another node of this machine, may have the port. */
  open(port: number): Promise<void> {
    this.#opening ??= this.#open(port);
    return this.#opening;
  }
  async #open(port: number): Promise<void> {
    const { log } = this.#options;
    const failed = ({ message }: Error): void => log.warn("the health of the service proxy cannot be told", { port, why: message });
    this.#own = await this.#listen(port)
      .catch(async () => {
        const other = await this.#listen(0);
        log.info("the health of the service proxy is told at another port: its usual one is taken", { usual: port, port: other.port });
        return other;
      })
      .catch((error: Error) => void failed(error));
    if (this.#isClosed) this.#own?.close();
  }
  get port(): number | undefined {
    return this.#own?.port;
  }
  set(services: readonly ServiceHealth[]): void {
    this.#services = new Map(services.map((one) => [one.port, one]));
    this.#ports.set(this.#services.keys());
  }
  families(): readonly Family[] {
    return [
      this.#answers["/healthz"].family("kubeproxy_proxy_healthz_total", "Cumulative proxy healthz HTTP status"),
      this.#answers["/livez"].family("kubeproxy_proxy_livez_total", "Cumulative proxy livez HTTP status"),
    ];
  }
  close(): void {
    this.#isClosed = true;
    this.#own?.close();
    this.#ports.close();
    this.#sockets.close();
  }

  #listen(port: number): Promise<Listener> {
    return listenOnMachine(this.#options.network, { address: ANY, port }, this.#sockets.accept);
  }
  #answer(request: IncomingMessage, response: ServerResponse): void {
    request.resume();
    if (request.socket.localPort === this.port) this.#tellOwn(request, response);
    else this.#tellService(request, response);
  }
  #tellOwn({ url = "" }: IncomingMessage, response: ServerResponse): void {
    const path = url.split("?")[0];
    if (path !== "/healthz" && path !== "/livez") return void response.writeHead(NOT_FOUND, PLAIN).end("404 page not found\n");
    // A node that leaves is no place for new connections, and its proxy is well.
    const isEligible = path === "/healthz" ? this.#options.isEligible() : undefined;
    const report = this.#options.health.report(isEligible);
    const code = codeOf(report.healthy && isEligible !== false);
    this.#answers[path].add(`${code}`, () => ({ code: `${code}` }));
    response.writeHead(code, JSON_HEADERS).end(encodeJson(report));
  }
  #tellService({ socket }: IncomingMessage, response: ServerResponse): void {
    const { service, localEndpoints = 0 } = this.#services.get(socket.localPort ?? 0) ?? {};
    const serviceProxyHealthy = this.#options.health.isHealthy;
    const headers = { ...JSON_HEADERS, "x-load-balancing-endpoint-weight": localEndpoints };
    response.writeHead(codeOf(localEndpoints > 0 && serviceProxyHealthy), headers);
    response.end(encodeJson({ service, localEndpoints, serviceProxyHealthy }, undefined, "\t"));
  }
}
const COMMON = { "x-content-type-options": "nosniff", connection: "close" };
const JSON_HEADERS = { ...COMMON, "content-type": "application/json" };
const PLAIN = { ...COMMON, "content-type": "text/plain; charset=utf-8" };
