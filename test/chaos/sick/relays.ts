import { connect, createServer, type Socket } from "node:net";

/** Relays between members. A member is known by its source address, or by the ID in the head of etcd's first request. */
export class Links {
  readonly ids = new Map<string, number>();
  /** Delays in ms, keyed by "from>to". Infinity holds the bytes back until the link is healed, as TCP does. */
  readonly delays = new Map<string, number>();
  /** Each chunk is delayed by a random time up to this, in addition. */
  jitterMs = 0;
  readonly #sockets = new Set<Socket>();
  readonly #servers: { close(): void }[] = [];

  relay(to: number, port: number, target: number, host = "127.0.0.1"): void {
    const server = createServer((near) => {
      const far = connect(target, host);
      let id = this.ids.has(near.remoteAddress ?? "") ? near.remoteAddress : undefined;
      // Members connect before their ids are known here.
      const from = (): number | undefined => this.ids.get(id ?? "");
      near.on("data", (chunk) => {
        id ??= /X-Server-From: (\w+)/i.exec(chunk.toString("latin1"))?.[1];
      });
      this.#carry(near, far, () => `${from()}>${to}`);
      this.#carry(far, near, () => `${to}>${from()}`);
    });
    this.#servers.push(server.listen(port, host));
  }

  #carry(source: Socket, sink: Socket, way: () => string): void {
    let last: Promise<unknown> = Promise.resolve();
    this.#sockets.add(source.setNoDelay());
    source.on("error", () => {});
    source.on("close", () => void last.then(() => sink.destroy()));
    source.on("data", (chunk) => {
      const sentMs = performance.now() + Math.random() * this.jitterMs;
      last = last.then(async () => {
        while (performance.now() - sentMs < (this.delays.get(way()) ?? 0) && !sink.destroyed)
          await new Promise((done) => setTimeout(done, 10));
        sink.write(chunk);
      });
    });
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
