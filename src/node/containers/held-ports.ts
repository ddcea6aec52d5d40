import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { type Listener, type NodeNetwork, refuseReserved } from "../../networking/network/index.ts";
import { CriError, type PortMapping } from "../cri/api/index.ts";
import { forwardsOf, secondForwardsOf } from "./host-ports.ts";

interface PodPorts {
  readonly ports: readonly PortMapping[];
  /** The pod has an address of IPv6 too. */
  readonly hasIpv6: boolean;
  readonly network: Pick<NodeNetwork, "reservedPorts">;
}
/**
 * Takes the machine's ports of a pod, so that its rules redirect no other program's connections, and no program opens a port whose connections it would
 * never see. Nothing is accepted here: the packet filter hands the connections to the pod.
 */
export async function holdPorts({ ports, hasIpv6, network }: PodPorts): Promise<readonly Listener[]> {
  const held: Listener[] = [];
  for (const place of placesOf(ports, hasIpv6)) {
    try {
      if (place.protocol === "TCP") refuseReserved(network, place.port);
      held.push(await (place.protocol === "UDP" ? holdUdp(place) : holdTcp(place)));
    } catch (error) {
      for (const listener of held) listener.close();
      throw new CriError("unavailable", `port ${place.port} of this machine cannot be opened: ${(error as Error).message}`, {
        cause: error,
      });
    }
  }
  return held;
}

interface Place {
  readonly protocol: PortMapping["protocol"];
  readonly address: string;
  readonly port: number;
}
/** The kernel alone opens those of SCTP. */
function placesOf(ports: readonly PortMapping[], hasIpv6: boolean): readonly Place[] {
  const at = (any: string) => (mapping: PortMapping) => ({
    protocol: mapping.protocol,
    address: mapping.hostIp || any,
    port: mapping.hostPort,
  });
  const all = [...forwardsOf(ports).map(at("0.0.0.0")), ...(hasIpv6 ? secondForwardsOf(ports).map(at("::")) : [])];
  return all.filter(({ protocol }) => protocol !== "SCTP");
}

function holdTcp({ address: host, port }: Place): Promise<Listener> {
  const server = createServer((socket) => socket.destroy());
  server.unref();
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen({ host, port, exclusive: true, ipv6Only: true }, () => resolve({ port, close: () => void server.close() }));
  });
}
function holdUdp({ address, port }: Place): Promise<Listener> {
  const socket = createSocket({ type: address.includes(":") ? "udp6" : "udp4", ipv6Only: address.includes(":") });
  socket.unref();
  return new Promise((resolve, reject) => {
    socket.once("error", reject);
    socket.bind({ address, port, exclusive: true }, () => resolve({ port, close: () => void socket.close() }));
  });
}
