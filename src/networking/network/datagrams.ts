import type { Socket } from "node:dgram";
import type { AddressAndPort, Listener, NodeNetwork } from "./node-network.ts";

/** Clients of one port. A new one takes the place of the one that was silent longest. */
const CLIENTS_MAX = 1_024;
/** Source: the kernel forgets flows of UDP after as long. */
const SILENT_MS_MAX = 30_000;

interface Flow {
  readonly socket: Promise<Socket>;
  readonly to: AddressAndPort;
  readonly timer: NodeJS.Timeout;
}

export interface DatagramRelay {
  /** Where clients are. */
  readonly from: Pick<NodeNetwork, "bindUdp">;
  /** Where backends are: often the same. */
  readonly to: Pick<NodeNetwork, "bindUdp">;
  /** undefined: the client's datagrams are dropped. */
  choose(client: string): AddressAndPort | undefined;
}

/** Passes datagrams on. Each client has a socket of its own towards its backend, by which answers find back. */
export async function relayDatagrams(at: AddressAndPort, { from, to: network, choose }: DatagramRelay): Promise<Listener> {
  const front = await from.bindUdp(at);
  /** In the order of their last datagram. */
  const flows = new Map<string, Flow>();
  const end = (key: string): void => {
    const flow = flows.get(key);
    flows.delete(key);
    clearTimeout(flow?.timer);
    flow?.socket.then((socket) => socket.close()).catch(() => {});
  };
  const begin = (key: string, client: AddressAndPort, to: AddressAndPort): Flow => {
    const [oldest] = flows.keys();
    if (flows.size >= CLIENTS_MAX && oldest !== undefined) end(oldest);
    const socket = network.bindUdp({ address: "0.0.0.0", port: 0 }).then((back) => {
      back.on("error", () => end(key));
      return back.on("message", (bytes) => front.send(bytes, client.port, client.address, () => {}));
    });
    return { socket, to, timer: setTimeout(() => end(key), SILENT_MS_MAX).unref() };
  };
  front.on("error", () => {});
  front.on("message", (bytes, { address, port }) => {
    const key = `${address} ${port}`;
    const to = choose(address);
    if (to === undefined) return end(key);
    const flow = flows.get(key) ?? begin(key, { address, port }, to);
    flows.delete(key);
    flows.set(key, flow);
    flow.timer.refresh();
    flow.socket.then((socket) => socket.send(bytes, flow.to.port, flow.to.address, () => {})).catch(() => end(key));
  });
  return {
    port: front.address().port,
    close: () => {
      front.close();
      for (const key of [...flows.keys()]) end(key);
    },
  };
}
