import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { replaceFile } from "../../../cluster/directory/index.ts";
import { type NodeNetwork, ROUTE_PROTOCOL } from "../../../networking/network/index.ts";
import { removeForwardRules } from "./forward-rules.ts";
import { removeTables, tableName } from "./table-name.ts";
import { DEVICE as TUNNEL_DEVICE } from "./tunnel-plan.ts";

// A node changes the machine's network: it adds nftables tables, routes, a tunnel, and its pods' gateway addresses.
// This module removes them after the node has exited.

const gatewaysFilePath = (folder: string): string => join(folder, "gateways.json");

/**
 * Records the addresses that a node adds to the loopback device, so that they can be removed later. Unlike its routes
 * and rules, they cannot be recognized by a tag. `folder` is the node's state directory.
 */
export function recordGateways(folder: string, addresses: readonly string[]): void {
  // Skip the write if nothing changed, so that a restart works on a full disk.
  if (readGateways(folder).join() !== addresses.join()) replaceFile(gatewaysFilePath(folder), `${JSON.stringify(addresses)}\n`);
}

/**
 * Undoes a node's changes to the machine's network after its process has exited. `linkGroup` is the number of the interface group (as
 * in `ip link set group`) of the node's pod interfaces. The node's nftables tables are named after it. The routes and the tunnel are
 * shared by all nodes on the machine, and are removed too.
 */
export async function removeNodeNetworking(
  network: NodeNetwork,
  { folder, linkGroup }: { readonly folder: string; readonly linkGroup: number },
): Promise<void> {
  await removeTables(network, linkGroup);
  await removeForwardRules(network, tableName(linkGroup));
  // `network.try` runs a command and tolerates its failure, for example if there is nothing to delete.
  for (const family of ["-4", "-6"]) await network.try(["ip", family, "route", "flush", "proto", ROUTE_PROTOCOL]);
  await network.try(["ip", "link", "delete", TUNNEL_DEVICE]);
  for (const address of readGateways(folder))
    await network.try(["ip", "address", "delete", `${address}/${isIP(address) === 6 ? 128 : 32}`, "dev", "lo"]);
}
/** Returns no addresses for a node that never had a pod CIDR. */
function readGateways(folder: string): readonly string[] {
  try {
    return (JSON.parse(readFileSync(gatewaysFilePath(folder), "utf8")) as readonly string[]).filter((address) => isIP(address) !== 0);
  } catch {
    return [];
  }
}
