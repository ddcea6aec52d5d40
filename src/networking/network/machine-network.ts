import { createSocket } from "node:dgram";
import { connect, createServer } from "node:net";
import { runProgram, tryProgram } from "../../lib/host/programs/index.ts";
import { CONNECT_MS, connected, NO_PORTS, type NodeNetwork } from "./node-network.ts";

const [first, rest] = [(command: readonly string[]) => command[0] ?? "", (command: readonly string[]) => command.slice(1)];

/** The network of this process. */
export const machineNetwork = (reservedPorts = NO_PORTS): NodeNetwork => ({
  isMachine: true,
  reservedPorts,
  run: (command, options) => runProgram(first(command), rest(command), options),
  try: (command, options) => tryProgram(first(command), rest(command), options),
  listen: ({ address, port }, accept) =>
    new Promise((resolve, reject) => {
      const server = createServer({ allowHalfOpen: true }, accept);
      server.once("error", reject);
      server.listen({ host: address, port, ipv6Only: true }, () => {
        const at = server.address();
        resolve({ port: typeof at === "object" && at !== null ? at.port : port, close: () => void server.close() });
      });
    }),
  bindUdp: ({ address, port }) =>
    new Promise((resolve, reject) => {
      const socket = address.includes(":") ? createSocket({ type: "udp6", ipv6Only: true }) : createSocket("udp4");
      socket.once("error", reject);
      socket.bind({ address, port }, () => {
        socket.off("error", reject);
        resolve(socket);
      });
    }),
  connect: ({ address, port }) => connected(connect({ host: address, port, allowHalfOpen: true }), CONNECT_MS),
  close: () => {},
});
