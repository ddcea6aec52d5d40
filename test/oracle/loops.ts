import { until } from "../kit/until.ts";
import { FAKE_NODE_NAMES, startFakeNodes } from "./fake-nodes/index.ts";
import { isList, parseJson, valueAt } from "./player/json.ts";
import { Server } from "./player/server.ts";

interface ControlPlane {
  readonly kubeconfig: string;
  stop(): Promise<void>;
}

async function waitForFakeNodes(kubeconfig: string): Promise<void> {
  const server = Server.fromKubeconfig(kubeconfig);
  await until("the fake nodes are ready", async () => {
    const nodes = valueAt(parseJson((await server.send({ method: "GET", path: "/api/v1/nodes" })).body), "items");
    return isList(nodes) && nodes.filter((node) => valueAt(node, "spec.taints") === undefined).length === FAKE_NODE_NAMES.length;
  }).finally(() => server.close());
}

/** Adds the fake nodes that the scenarios count on to a control plane with controllers. Stopping the result stops both. */
export async function addFakeNodes(plane: ControlPlane): Promise<ControlPlane> {
  const nodes = await startFakeNodes(plane.kubeconfig).catch(async (error: unknown) => {
    await plane.stop();
    throw error;
  });
  const stop = (): Promise<void> => {
    nodes.stop();
    return plane.stop();
  };
  await waitForFakeNodes(plane.kubeconfig).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { kubeconfig: plane.kubeconfig, stop };
}
