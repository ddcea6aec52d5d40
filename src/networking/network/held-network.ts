import type { Socket as UdpSocket } from "node:dgram";
import { type Server, Socket, type SocketConstructorOpts } from "node:net";
import { runProgram, tryProgram } from "../../lib/host/programs/index.ts";
import { CONNECT_MS, connected, NO_PORTS, type NodeNetwork } from "./node-network.ts";
import { SocketSource } from "./socket-source.ts";

/** Another network namespace, by its file. This process needs the rights to enter it, and stays where it is. */
export function heldNetwork(file: string, reservedPorts = NO_PORTS): NodeNetwork {
  const enter = ["nsenter", `--net=${file}`];
  const inside = (command: readonly string[]): readonly [string, readonly string[]] => ["nsenter", [...enter.slice(1), ...command]];
  const sockets = new SocketSource(enter);
  return {
    isMachine: false,
    reservedPorts,
    run: (command, options) => runProgram(...inside(command), options),
    try: (command, options) => tryProgram(...inside(command), options),
    listen: async (at, accept, { isTransparent = false } = {}) => {
      const { port, handle } = await sockets.make("tcp", at, isTransparent);
      const server = handle as Server & { allowHalfOpen: boolean };
      server.allowHalfOpen = true;
      server.on("connection", accept);
      return { port, close: () => void server.close() };
    },
    bindUdp: async (at) => (await sockets.make("udp", at)).handle as UdpSocket,
    connect: async ({ address, port }) => {
      const { handle } = await sockets.make("connection", { address, port });
      // Read only when it is connected.
      const options = { handle, manualStart: true, allowHalfOpen: true } as SocketConstructorOpts;
      return connected(new Socket(options).connect({ host: address, port }), CONNECT_MS);
    },
    close: () => sockets.close(),
  };
}
