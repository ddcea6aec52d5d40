import { join } from "node:path";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { ContainerRuntime } from "../containers/index.ts";
import { unmountBelow } from "../kubelet/index.ts";
import { removeTables } from "./traffic/table-name.ts";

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
