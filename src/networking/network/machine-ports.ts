import type { Socket } from "node:net";
import { relayDatagrams } from "./datagrams.ts";
import { machineNetwork } from "./machine-network.ts";
import type { AddressAndPort, Listener, NodeNetwork } from "./node-network.ts";
import { openRelay, relayTo } from "./relay.ts";

/** Connections through one port at a time. */
const CONNECTIONS_MAX = 1_024;
/** Ordinary users may not listen below 1024: 80 becomes 8080. */
const SHIFT = 8_000;
const SHIFTED_BELOW = 1_024;
/** Addresses that stand for many, or for the machine itself, by those of IPv6 that mean the same. */
const SECOND: Readonly<Record<string, string>> = { "0.0.0.0": "::", "127.0.0.1": "::1" };

/** Listens at a TCP port of the machine, or at the shifted one where this user may not; over IPv6 too, where the machine has it. */
export const listenOnMachine = (network: NodeNetwork, at: AddressAndPort, accept: (socket: Socket) => void): Promise<Listener> =>
  openOnMachine(at, async (place) => {
    refuseReserved(network, place.port);
    return machineNetwork().listen(place, accept);
  });

/** Opens a port of the machine that leads to a place in the node's own network. */
export function openMachinePort(
  network: NodeNetwork,
  at: AddressAndPort,
  to: AddressAndPort,
  protocol: "tcp" | "udp" = "tcp",
): Promise<Listener> {
  if (protocol === "tcp") {
    const relay = relayTo(() => network.connect(to), { connectionsMax: CONNECTIONS_MAX });
    return openRelay(relay, (accept) => listenOnMachine(network, at, accept));
  }
  return openDatagramPort(network, at, () => to);
}
/** `choose`: where a client's datagrams go; undefined: nowhere. */
export const openDatagramPort = (
  network: NodeNetwork,
  at: AddressAndPort,
  choose: (client: string) => AddressAndPort | undefined,
): Promise<Listener> => openOnMachine(at, (place) => relayDatagrams(place, { from: machineNetwork(), to: network, choose }));

async function openOnMachine(at: AddressAndPort, open: (at: AddressAndPort) => Promise<Listener>): Promise<Listener> {
  const first = await open(at).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EACCES" || at.port >= SHIFTED_BELOW) throw error;
    const port = at.port + SHIFT;
    return open({ ...at, port }).catch((second: NodeJS.ErrnoException) => {
      const why = second.code === "EADDRINUSE" ? "something else uses" : `${second.message} at`;
      throw Object.assign(new Error(`it needs root, and ${why} ${port}, which stands for it`, { cause: second }), { code: second.code });
    });
  });
  const address = SECOND[at.address];
  // A machine may have no IPv6, and the port may be another program's there: clients find it over IPv4.
  const second = address === undefined ? undefined : await open({ address, port: first.port }).catch(() => undefined);
  return {
    port: first.port,
    close: () => {
      first.close();
      second?.close();
    },
  };
}

/** Throws for the TCP port of a program that may be down at the moment, as if that had it: it could not start again. */
export function refuseReserved({ reservedPorts }: Pick<NodeNetwork, "reservedPorts">, port: number): void {
  if (reservedPorts().includes(port)) throw Object.assign(new Error("it is a port of this cluster's masters"), { code: "EADDRINUSE" });
}
