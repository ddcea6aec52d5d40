import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../cluster/directory/index.ts";
import { type Node, RESOURCES } from "../../kube/api/index.ts";
import { InformerFactory, pickContext, type RestClient } from "../../kube/client/index.ts";
import type { Random } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import type { NodeNetwork } from "../../networking/network/index.ts";

export interface EngineNetworkOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly nodeName: string;
  /** Where the engine looks for configurations of the Container Network Interface. */
  readonly directory: string;
}
const FILE = "10-trimast.conflist";
/** What engines take for a configuration. */
const CONFIGURATION = /\.(conf|conflist|json)$/;

/**
 * Gives pods of containerd and CRI-O a network where none is configured: the node's range, over the usual plugins. A configuration of others stays, and
 * ours steps back for it. Returns a function that ends the wait for the range.
 */
export function ensureEngineNetwork({ directory, nodeName, log, ...parts }: EngineNetworkOptions): () => void {
  const informers = new InformerFactory(pickContext({ log, ...parts }));
  const write = ({ spec }: Node): void => {
    const ranges = spec?.podCIDRs ?? [];
    if (ranges.length === 0) return;
    void informers.stop();
    try {
      mkdirSync(directory, { recursive: true });
      if (configurationOfOthers(directory) !== undefined) return;
      replaceFile(join(directory, FILE), `${JSON.stringify(configuration(ranges), undefined, 2)}\n`);
    } catch (error) {
      log.warn("pods have no network: install a CNI configuration", { directory, why: (error as Error).message });
    }
  };
  const nodes = informers.of<Node>(RESOURCES.nodes, { fieldSelector: `metadata.name=${nodeName}` });
  nodes.addHandlers({ add: write, update: (_, node) => write(node) });
  informers.start();
  return () => void informers.stop();
}

/**
 * What carries services for the pods of an engine; undefined: nothing, so the node can do it. Where others made the pods' network, they or kube-proxy do,
 * perhaps as a pod that is still to come.
 */
export async function otherProxy(network: NodeNetwork, directory: string): Promise<string | undefined> {
  const other = configurationOfOthers(directory);
  if (other !== undefined) return `whoever wrote ${join(directory, other)}`;
  const isThere = async (...command: readonly string[]): Promise<boolean> =>
    (await network.try(command).catch(() => undefined))?.exitCode === 0;
  const hasTables =
    (await isThere("nft", "list", "table", "ip", "kube-proxy")) || (await isThere("iptables", "-t", "nat", "-S", "KUBE-SERVICES"));
  return hasTables ? "kube-proxy" : undefined;
}
const configurationOfOthers = (directory: string): string | undefined =>
  existsSync(directory) ? readdirSync(directory).find((name) => name !== FILE && CONFIGURATION.test(name)) : undefined;

/** A link for each pod and no bridge, as our own runtime has it. */
const configuration = (ranges: readonly string[]): object => ({
  cniVersion: "0.4.0",
  name: "trimast",
  plugins: [
    {
      type: "ptp",
      ipMasq: true,
      ipam: {
        type: "host-local",
        ranges: ranges.map((subnet) => [{ subnet }]),
        routes: ranges.map((range) => ({ dst: range.includes(":") ? "::/0" : "0.0.0.0/0" })),
      },
    },
    { type: "portmap", capabilities: { portMappings: true } },
  ],
});
