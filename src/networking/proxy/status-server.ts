import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { EXPOSITION_TYPE, type Family, familiesText } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { HttpSockets, type Listener, listenOnMachine, type NodeNetwork } from "../network/index.ts";

const [OK, NOT_FOUND] = [200, 404];
const CONNECTIONS_MAX = 64;
const TEXT_PLAIN = "text/plain; charset=utf-8";

export interface StatusServerOptions {
  readonly network: NodeNetwork;
  readonly log: Log;
  readonly mode: "nftables" | "userspace";
  /** Returns the Prometheus metric families. */
  families(): readonly Family[];
}

/**
 * Serves /metrics, /healthz and /proxyMode, like kube-proxy's `metricsBindAddress`. It requires no credentials, so it
 * listens only on loopback.
 */
export class StatusServer {
  readonly #options: StatusServerOptions;
  readonly #sockets = new HttpSockets(
    createServer((request, response) => this.#respond(request, response)),
    CONNECTIONS_MAX,
  );
  #listener: Listener | undefined;
  #opening: Promise<void> | undefined;
  #isClosed = false;
  constructor(options: StatusServerOptions) {
    this.#options = options;
  }

  /** Starts listening. If the port is in use, that is only logged, because the kubelet serves the same metrics. */
  open(port: number): Promise<void> {
    this.#opening ??= this.#open(port);
    return this.#opening;
  }
  async #open(port: number): Promise<void> {
    const { network, log } = this.#options;
    const logListenFailure = ({ message }: Error): undefined => {
      log.info("cannot listen on the service proxy's metrics port; the kubelet still serves its metrics", { port, why: message });
    };
    // Listen in the host's network namespace, even if the node has its own.
    this.#listener = await listenOnMachine(network, { address: "127.0.0.1", port }, this.#sockets.accept).catch(logListenFailure);
    if (this.#isClosed) this.#listener?.close();
  }
  get port(): number | undefined {
    return this.#listener?.port;
  }
  close(): void {
    this.#isClosed = true;
    this.#listener?.close();
    this.#sockets.close();
  }

  #respond(request: IncomingMessage, response: ServerResponse): void {
    request.resume();
    const send = (code: number, type: string, text: string): void => {
      response.writeHead(code, { "content-type": type, "x-content-type-options": "nosniff", connection: "close" }).end(text);
    };
    const path = request.url?.split("?")[0];
    if (path === "/metrics") send(OK, EXPOSITION_TYPE, familiesText(this.#options.families()));
    else if (path === "/proxyMode") send(OK, TEXT_PLAIN, this.#options.mode);
    else if (path === "/healthz") send(OK, TEXT_PLAIN, "ok");
    else send(NOT_FOUND, TEXT_PLAIN, "404 page not found\n");
  }
}
