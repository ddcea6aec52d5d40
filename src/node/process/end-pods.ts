import { join } from "node:path";
import { createNodeClock } from "../../lib/host/node/index.js";
import { ContainerRuntime } from "../containers/index.js";
import { unmountBelow } from "../kubelet/index.js";
import { removeTables } from "./traffic/table-name.js";

/** What a machine that loses power does to a node's pods. Its process was killed before. `folder`: the node's, absolute. */
export async function killNodePods(folder: string, nodeNetwork: string | undefined): Promise<void> {
  const directory = join(folder, "runtime");
  const runtime = await ContainerRuntime.open({
    directory,
    clock: createNodeClock(),
    ...(nodeNetwork === undefined ? {} : { nodeNetwork }),
  });
  try {
    await Promise.all((await runtime.listPodSandboxes()).map(({ id }) => runtime.shutDownPodSandbox(id, 0)));
    await removeTables(runtime.network, runtime.linkGroup);
  } finally {
    runtime.close();
  }
  await unmountBelow(folder);
}
