import { BlockList } from "node:net";
import type { Service, ServicePort } from "../../../kube/api/index.ts";
import { portKey } from "../../../kube/meta/index.ts";
import { type Listener, listenOnMachine, type NodeNetwork, openDatagramPort, relayTo } from "../../../networking/network/index.ts";
import { relayedPorts } from "../balancing/index.ts";

// Implements a LoadBalancer Service on one node: it listens on the Service's ports on the machine, and relays the
// traffic to the cluster IP.

const CONNECTIONS_MAX = 4_096;

/** The listeners that this machine has open for one LoadBalancer Service. */
export interface Balancer {
  /** Maps each port of the Service, by its `portKey`, to the port on this machine that is open for it. */
  readonly ports: Readonly<Record<string, number>>;
  close(): void;
}

/** Opens the Service's ports on this machine. If one fails, the others are closed again. */
export async function openBalancer(network: NodeNetwork, service: Service): Promise<Balancer> {
  const listeners = new Map<string, Listener>();
  const close = (): void => {
    for (const listener of listeners.values()) listener.close();
  };
  for (const servicePort of relayedPorts(service)) {
    const result = await openPort(network, service, servicePort).catch((error: NodeJS.ErrnoException) => error);
    if (!(result instanceof Error)) {
      listeners.set(portKey(servicePort), result);
      continue;
    }
    close();
    // If a privileged port needs root, `openPort` tries a higher port instead, such as 8080 for 80. An error from that second attempt
    // has no `syscall`, and its message is kept because it names the higher port.
    const inUseReason = result.syscall === "listen" ? "something else uses it" : result.message;
    const reason = result.code === "EADDRINUSE" ? `${inUseReason}; free it, or give the service another port` : result.message;
    throw new Error(`port ${servicePort.port} of this machine cannot be opened: ${reason}`);
  }
  return { ports: Object.fromEntries([...listeners].map(([key, { port }]) => [key, port])), close };
}

async function openPort(network: NodeNetwork, { spec }: Service, { port, protocol }: ServicePort): Promise<Listener> {
  const [listenAddress, serviceAddress] = [
    { address: "0.0.0.0", port },
    { address: spec.clusterIP ?? "", port },
  ];
  const isAllowed = sourceRangeFilter(spec.loadBalancerSourceRanges ?? []);
  if (protocol === "UDP") return openDatagramPort(network, listenAddress, (client) => (isAllowed(client) ? serviceAddress : undefined));
  const relay = relayTo(() => network.connect(serviceAddress), { connectionsMax: CONNECTIONS_MAX });
  const listener = await listenOnMachine(network, listenAddress, (socket) => {
    if (isAllowed(socket.remoteAddress ?? "")) relay.accept(socket);
    else socket.destroy();
  });
  const close = (): void => {
    listener.close();
    relay.close();
  };
  return { port: listener.port, close };
}

/** Returns a predicate for `loadBalancerSourceRanges`. An empty list allows every source address. */
function sourceRangeFilter(ranges: readonly string[]): (address: string) => boolean {
  if (ranges.length === 0) return () => true;
  const list = new BlockList();
  for (const range of ranges) {
    const [address = "", bits = ""] = range.trim().split("/");
    list.addSubnet(address, Number(bits), address.includes(":") ? "ipv6" : "ipv4");
  }
  return (address) => list.check(address, address.includes(":") ? "ipv6" : "ipv4");
}
