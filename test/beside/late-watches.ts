import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Random } from "../../src/lib/base/index.ts";
import { holding } from "../sim/loops/streams.ts";

/** The bytes are encrypted, so a connection counts as a watch once its client has been silent for this long. */
const WATCH_AFTER_MS = 3_000;
const DELAY_MS_MAX = 1_500;

export interface Relay {
  readonly port: number;
  stop(): void;
}

/** Relays HTTP/1.1 connections to an apiserver on loopback, and delays each watch by itself, as the simulator does. */
export async function relayWithLateWatches(apiPort: number, random: Random): Promise<Relay> {
  const relay = (client: Socket): void => {
    const api = connect({ port: apiPort, host: "127.0.0.1", noDelay: true });
    let askedMs = performance.now();
    const isLate = (): boolean => performance.now() - askedMs > WATCH_AFTER_MS && random.chance(1, 3);
    const gate = holding(async () => isLate() && sleep(random.below(DELAY_MS_MAX)));
    client.on("data", (bytes) => {
      askedMs = performance.now();
      api.write(bytes);
    });
    api.on("data", (bytes) => gate(() => client.write(bytes)));
    // An error closes its socket, and that closes the other one.
    api.on("error", () => {}).on("close", () => gate(() => client.end()));
    client.on("error", () => {}).on("close", () => api.destroy());
  };
  const server = createServer({ noDelay: true }, relay);
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  return { port: (server.address() as AddressInfo).port, stop: () => void server.close() };
}
