// Nodes that exist only as objects, for the scenarios of controllers and scheduler. ../README.md describes their behaviour.
import { Client } from "./client.ts";
import { Nodes } from "./nodes.ts";
import { Pods } from "./pods.ts";

const HEARTBEAT_MS = 5_000;
/** The recorded scenarios depend on these names. */
export const FAKE_NODE_NAMES: readonly string[] = ["node-0", "node-1", "node-2"];

export interface FakeNodes {
  stop(): void;
}

export async function startFakeNodes(kubeconfig: string, log: (message: string) => void = () => {}): Promise<FakeNodes> {
  const client = new Client(kubeconfig, log);
  const nodes: Nodes = new Nodes(client, FAKE_NODE_NAMES, (name) => pods.syncNode(name));
  const pods = new Pods(client, nodes);
  await nodes.register();
  void client.follow("/api/v1/nodes", nodes);
  void client.follow("/api/v1/pods?fieldSelector=spec.nodeName!%3D", pods);
  const timer = setInterval(() => nodes.sendHeartbeats(), HEARTBEAT_MS);
  return {
    stop: () => {
      clearInterval(timer);
      client.close();
    },
  };
}
