import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { linkGroup, machineNetwork } from "../../networking/network/index.ts";
import { imageSocket, runtimeDirectory } from "../containers/index.ts";
import { isSocketListening } from "../images/service/index.ts";
import { removeMachineLeftovers } from "../kubelet/index.ts";
import { killNodePods } from "./end-pods.ts";
import { removeNodeNetworking } from "./traffic/leftovers.ts";

/**
 * Removes everything that stopped nodes have left on this machine: their pods, network rules, and other leftovers.
 * `root` has one folder for each node. Throws if a node is still running.
 */
export async function cleanUpStoppedNodes(root: string): Promise<void> {
  const names = existsSync(root) ? readdirSync(root) : [];
  for (const nodeName of names) {
    const folder = resolve(root, nodeName);
    const runtime = runtimeDirectory(folder);
    if (runtime === undefined) continue;
    // A running node listens on the socket of its image service.
    if (await isSocketListening(imageSocket(runtime)))
      throw new Error(`the node ${nodeName} still runs in ${root}: stop its process first`);
    // The node uses the machine's own network, so there is no separate network namespace to pass.
    await killNodePods(folder, undefined);
    // `linkGroup` is the Linux interface group of the node's pods, which also identifies its nftables tables.
    await removeNodeNetworking(machineNetwork(), { folder, linkGroup: linkGroup(join(folder, "runtime")) });
    await removeMachineLeftovers({ nodeName, root: folder });
  }
}
