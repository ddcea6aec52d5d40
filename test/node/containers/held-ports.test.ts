// Needs Linux: other systems lack 127.0.0.2, and share ports by other rules.
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { holdPorts } from "../../../src/node/containers/held-ports.ts";
import type { PortMapping } from "../../../src/node/cri/api/index.ts";
import { freePorts } from "../../kit/ports.ts";

interface Program {
  readonly port: number;
  close(): void;
}
function program(protocol: "TCP" | "UDP", address: string): Promise<Program> {
  return new Promise((opened) => {
    if (protocol === "TCP") {
      const server = createServer().listen({ host: address, port: 0, ipv6Only: true }, () =>
        opened({ port: portOf(server), close: () => server.close() }),
      );
      return;
    }
    const socket = createSocket({ type: address.includes(":") ? "udp6" : "udp4", ipv6Only: address.includes(":") });
    socket.bind({ address, port: 0 }, () => opened({ port: portOf(socket), close: () => socket.close() }));
  });
}
const portOf = (of: { address(): unknown }): number => (of.address() as { readonly port: number }).port;
const mapping = (protocol: PortMapping["protocol"], hostIp: string, hostPort: number): PortMapping => ({
  protocol,
  hostIp,
  hostPort,
  containerPort: 80,
});

test.each<readonly [protocol: "TCP" | "UDP", used: string, wanted: string, hasIpv6: boolean, isRefused: boolean]>([
  ["TCP", "127.0.0.1", "", false, true],
  ["TCP", "127.0.0.1", "127.0.0.1", false, true],
  ["TCP", "127.0.0.1", "127.0.0.2", false, false],
  ["UDP", "127.0.0.1", "0.0.0.0", false, true],
  ["TCP", "::1", "", false, false],
  ["TCP", "::1", "", true, true],
  ["UDP", "::1", "", true, true],
  ["TCP", "::1", "::1", true, true],
])(
  "a program's port of %s at %s: a pod that wants it at '%s' (with IPv6: %s) is refused: %s",
  async (protocol, used, wanted, hasIpv6, isRefused) => {
    const other = await program(protocol, used);
    const [free = 0] = await freePorts(1);
    const ports = [mapping("TCP", "127.0.0.1", free), mapping(protocol, wanted, other.port)];
    try {
      const held = await holdPorts({ ports, hasIpv6, network: machineNetwork() }).catch((error: Error) => error.message);
      if (isRefused) expect(held).toContain(`port ${other.port} of this machine cannot be opened`);
      else for (const one of held as readonly Program[]) one.close();
      // Those before it are free again.
      const [again] = await holdPorts({ ports: ports.slice(0, 1), hasIpv6, network: machineNetwork() });
      again?.close();
    } finally {
      other.close();
    }
  },
);

test("a port that a master may use later is refused, and the kernel's own protocol is left to it", async () => {
  const [port = 0] = await freePorts(1);
  await expect(holdPorts({ ports: [mapping("TCP", "", port)], hasIpv6: false, network: machineNetwork(() => [port]) })).rejects.toThrow(
    "this cluster's masters",
  );
  expect(await holdPorts({ ports: [mapping("SCTP", "", port)], hasIpv6: true, network: machineNetwork() })).toEqual([]);
});
