import type { Socket } from "node:net";
import type { Listener } from "../network/index.ts";
import type { Directions, HttpFront, Received, ServerCertificate } from "./front/index.ts";
import type { Port, Ports } from "./routes/index.ts";

export interface EntrancesOptions {
  readonly front: HttpFront;
  /** Opens a port of the address that is served. */
  listen(port: number, accept: (socket: Socket) => void): Promise<Listener>;
  direct(at: Port, port: OpenedPort, request: Received): Directions;
  certificate(at: Port, host: string): ServerCertificate | undefined;
}
/** An ordinary user may not have the port that was asked for. */
export interface OpenedPort {
  readonly asked: number;
  readonly opened: number;
}
export interface OpenPorts {
  /** By the ports that were asked for. */
  readonly open: ReadonlyMap<number, number>;
  readonly problems: ReadonlyMap<number, string>;
}

/** The ports of one address, open as long as something is served there. */
export class Entrances {
  readonly #options: EntrancesOptions;
  readonly #listeners = new Map<number, { readonly isSecure: boolean; readonly listener: Listener }>();
  #ports: Ports = new Map();
  #isClosed = false;
  constructor(options: EntrancesOptions) {
    this.#options = options;
  }
  close(): void {
    this.#isClosed = true;
    // Connections that are kept alive outlive their listener, and must lose their routes too.
    this.#ports = new Map();
    for (const { listener } of this.#listeners.values()) listener.close();
  }

  /** Requests follow `ports` at once, those of open connections too. */
  async follow(ports: Ports): Promise<OpenPorts> {
    this.#ports = ports;
    const problems = new Map<number, string>();
    for (const [port, { isSecure, listener }] of this.#listeners)
      if (ports.get(port)?.isSecure !== isSecure) {
        this.#listeners.delete(port);
        listener.close();
      }
    for (const [port, { isSecure }] of ports)
      if (!this.#listeners.has(port) && !this.#isClosed)
        await this.#open(port, isSecure).catch(({ message }: Error) => problems.set(port, `port ${port} cannot be opened: ${message}`));
    return { open: new Map([...this.#listeners].map(([port, { listener }]) => [port, listener.port])), problems };
  }
  async #open(port: number, isSecure: boolean): Promise<void> {
    const { front, listen, direct, certificate } = this.#options;
    const at = (): Port => this.#ports.get(port) ?? { isSecure, table: new Map(), certificates: new Map() };
    let opened = port;
    const entrance = {
      isSecure,
      direct: (request: Received) => direct(at(), { asked: port, opened }, request),
      certificate: (host: string) => certificate(at(), host),
    };
    const listener = await front.open(entrance, (accept) => listen(port, accept));
    opened = listener.port;
    if (this.#isClosed) listener.close();
    else this.#listeners.set(port, { isSecure, listener });
  }
}
