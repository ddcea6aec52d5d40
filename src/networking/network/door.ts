import { rm } from "node:fs/promises";
import { connect, createServer, type Socket } from "node:net";
import { joinSockets } from "../../lib/host/node/index.ts";
import type { AddressAndPort, Listener, NodeNetwork } from "./node-network.ts";

/**
 * A unix socket through which other processes of the same user reach pods and services in a network that is not the machine's. A connection begins
 * with the line `ADDRESS PORT`. The answer is one character: connected, not an address of this network, or a failure, whose code is the rest.
 */
const [CONNECTED, FOREIGN, FAILED] = ["+", "-", "!"];
const CONNECTIONS_MAX = 1_024;
const REQUEST = /^(\d{1,3}(?:\.\d{1,3}){3}) (\d{1,5})\n$/;

export async function openDoor(path: string, network: NodeNetwork, isInside: (address: string) => boolean): Promise<Listener> {
  // An earlier process may have left its socket.
  await rm(path, { force: true });
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => {});
    socket.once("data", (line) => {
      socket.pause();
      void answer(socket, line.toString("latin1"), { network, isInside });
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen(path, resolve));
  return { port: 0, close: () => void server.close() };
}

interface Inside {
  readonly network: NodeNetwork;
  isInside(address: string): boolean;
}
async function answer(socket: Socket, line: string, { network, isInside }: Inside): Promise<void> {
  const [, address = "", port = ""] = REQUEST.exec(line) ?? [];
  if (!isInside(address)) {
    socket.end(FOREIGN);
    return;
  }
  try {
    const inner = await network.connect({ address, port: Number(port) });
    socket.write(CONNECTED ?? "");
    joinSockets(socket, inner);
  } catch (error) {
    socket.end(`${FAILED}${(error as NodeJS.ErrnoException).code ?? "EIO"}`);
  }
}

/** undefined: there is no door, or the address is not behind it. Rejects as a socket that cannot connect. */
export function throughDoor(path: string, { address, port }: AddressAndPort, signal: AbortSignal): Promise<Socket | undefined> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path, allowHalfOpen: true });
    const leave = (): void => {
      socket.destroy();
      reject(signal.reason);
    };
    signal.addEventListener("abort", leave, { once: true });
    const settle = (result: Socket | undefined): void => {
      signal.removeEventListener("abort", leave);
      if (result === undefined) socket.destroy();
      resolve(result);
    };
    // Stays: an error before the connection is used would otherwise be uncaught.
    socket.on("error", () => settle(undefined));
    socket.once("end", () => settle(undefined));
    if (signal.aborted) return leave();
    socket.write(`${address} ${port}\n`);
    socket.once("readable", () => {
      const said: Buffer | null = socket.read(1);
      if (said?.toString() === CONNECTED) {
        socket.removeAllListeners("end");
        settle(socket);
      } else if (said?.toString() === FAILED) {
        const code = socket.read()?.toString() ?? "EIO";
        socket.destroy();
        signal.removeEventListener("abort", leave);
        reject(Object.assign(new Error(`connect ${code} ${address}:${port}`), { code }));
      } else settle(undefined);
    });
  });
}
