import type { Pod, VolumeMount } from "../../../kube/api/index.ts";
import { ConfigError } from "../config/index.ts";
import type { NodeContext } from "./context.ts";
import { handlerOf } from "./sandbox.ts";

/** Whether what is mounted below a container's mount is read-only too. Rejects, as kubelets do, where that is asked for and cannot hold. */
export async function isReadOnlyBelow(context: NodeContext, pod: Pod, mount: VolumeMount): Promise<boolean> {
  const { name, readOnly, recursiveReadOnly: wish = "Disabled", mountPropagation = "None" } = mount;
  if (wish === "Disabled") return false;
  const refuse = (why: string): ConfigError => new ConfigError(`volume "${name}" requested recursive read-only mode, but it is not ${why}`);
  if (readOnly !== true) throw refuse("read-only");
  if (mountPropagation !== "None") throw refuse(`compatible with propagation "${mountPropagation}"`);
  const handler = await handlerOf(context, pod);
  const { handlers = [] } = await context.cri.info();
  const isPossible = handlers.find((one) => one.name === handler)?.recursiveReadOnlyMounts === true;
  if (!isPossible && wish === "Enabled") throw refuse("supported by the runtime");
  return isPossible;
}
