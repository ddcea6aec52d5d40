import { BlockList } from "node:net";
import type { Service, ServicePort } from "../../../kube/api/index.js";
import { portKey } from "../../../kube/meta/index.js";
import { type Listener, listenOnMachine, type NodeNetwork, openDatagramPort, relayTo } from "../../../networking/network/index.js";
import { relayedPorts } from "../balancing/index.js";

const CONNECTIONS_MAX = 4_096;

/** The ports of one Service on this machine. */
export interface Balancer {
  /** Maps each `portKey` to the port that is open for it. */
  readonly ports: Readonly<Record<string, number>>;
  close(): void;
}

/** Opens all ports or none. */
export async function openBalancer(network: NodeNetwork, service: Service): Promise<Balancer> {
  const listeners = new Map<string, Listener>();
  const close = (): void => {
    for (const listener of listeners.values()) listener.close();
  };
  for (const one of relayedPorts(service)) {
    const listener = await openPort(network, service, one).catch((error: NodeJS.ErrnoException) => error);
    if (!(listener instanceof Error)) {
      listeners.set(portKey(one), listener);
      continue;
    }
    close();
    // One that stands for a port below 1024 is named by the message.
    const usedPort = listener.syscall === "listen" ? "something else uses it" : listener.message;
    const why = listener.code === "EADDRINUSE" ? `${usedPort}; free it, or give the service another port` : listener.message;
    throw new Error(`port ${one.port} of this machine cannot be opened: ${why}`);
  }
  return { ports: Object.fromEntries([...listeners].map(([key, { port }]) => [key, port])), close };
}

async function openPort(network: NodeNetwork, { spec }: Service, { port, protocol }: ServicePort): Promise<Listener> {
  const [at, to] = [
    { address: "0.0.0.0", port },
    { address: spec.clusterIP ?? "", port },
  ];
  const isAllowed = clientsOf(spec.loadBalancerSourceRanges ?? []);
  if (protocol === "UDP") return openDatagramPort(network, at, (client) => (isAllowed(client) ? to : undefined));
  const relay = relayTo(() => network.connect(to), { connectionsMax: CONNECTIONS_MAX });
  const listener = await listenOnMachine(network, at, (socket) => {
    if (isAllowed(socket.remoteAddress ?? "")) relay.accept(socket);
    else socket.destroy();
  });
  const close = (): void => {
    listener.close();
    relay.close();
  };
  return { port: listener.port, close };
}

/** Without ranges every source is allowed. */
function clientsOf(ranges: readonly string[]): (address: string) => boolean {
  if (ranges.length === 0) return () => true;
  const list = new BlockList();
  for (const range of ranges) {
    const [address = "", bits = ""] = range.trim().split("/");
    list.addSubnet(address, Number(bits), address.includes(":") ? "ipv6" : "ipv4");
  }
  return (address) => list.check(address, address.includes(":") ? "ipv6" : "ipv4");
}
