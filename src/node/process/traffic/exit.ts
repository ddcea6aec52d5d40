import { type Listener, machineNetwork, type NodeNetwork, openRelay, relayTo } from "../../../networking/network/index.ts";
import { EXIT_MARK } from "../../../networking/proxy/index.ts";

/** To the world at a time. */
const CONNECTIONS_MAX = 4_096;
/** Packets with the mark find their way in this table of routes. */
const EXIT_ROUTES = "8192";

/**
 * The way out of a network that ends at this machine: accepts what pods send to addresses outside of the cluster, and connects there from the
 * machine's own network. That works for TCP; names are answered by the node.
 */
export async function openExit(network: NodeNetwork, nodeAddress: string): Promise<Listener> {
  const machine = machineNetwork();
  const relay = relayTo(({ localAddress = "", localPort = 0 }) => machine.connect({ address: localAddress, port: localPort }), {
    connectionsMax: CONNECTIONS_MAX,
  });
  // The node has its address here too, for pods in its network, and a route without which it would not even try.
  await network.run(["ip", "address", "replace", `${nodeAddress}/32`, "dev", "lo"]);
  await network.run(["ip", "route", "replace", "default", "dev", "lo", "src", nodeAddress]);
  const rule = ["fwmark", `${EXIT_MARK}/${EXIT_MARK}`, "lookup", EXIT_ROUTES];
  // Nodes in the same network add the same rule, maybe at the same time.
  const added = await network.try(["ip", "rule", "add", ...rule]);
  if (added.exitCode !== 0 && !added.stderr.includes("exists")) throw new Error(`ip rule add: ${added.stderr.trim()}`);
  await network.run(["ip", "route", "replace", "local", "default", "dev", "lo", "table", EXIT_ROUTES]);
  return openRelay(relay, (accept) => network.listen({ address: "0.0.0.0", port: 0 }, accept, { isTransparent: true }));
}
