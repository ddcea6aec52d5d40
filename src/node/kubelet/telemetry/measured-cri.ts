import type { CriApi } from "../../cri/api/index.ts";
import type { NodeMetrics } from "./node-metrics.ts";

/** The kubelet's names for what it asks of a runtime. Streams are left out: they last as long as their clients. */
const OPERATIONS: Partial<Readonly<Record<keyof CriApi, string>>> = {
  info: "status",
  setPodCidr: "update_runtime_config",
  runPodSandbox: "run_podsandbox",
  stopPodSandbox: "stop_podsandbox",
  removePodSandbox: "remove_podsandbox",
  podSandboxStatus: "podsandbox_status",
  listPodSandboxes: "list_podsandbox",
  createContainer: "create_container",
  startContainer: "start_container",
  stopContainer: "stop_container",
  removeContainer: "remove_container",
  containerStatus: "container_status",
  listContainers: "list_containers",
  updateContainerResources: "update_container",
  reopenContainerLog: "reopen_container_log",
  checkpointContainer: "checkpoint_container",
  execSync: "exec_sync",
  listContainerUsage: "list_container_stats",
  listImages: "list_images",
  imageStatus: "image_status",
  pullImage: "pull_image",
  removeImage: "remove_image",
  imageFilesystem: "image_fs_info",
};

/** The same runtime, whose operations are counted and timed. */
export function measuredCri(cri: CriApi, metrics: NodeMetrics): CriApi {
  return new Proxy(cri, {
    get(_, key) {
      const value: unknown = Reflect.get(cri, key, cri);
      if (typeof value !== "function") return value;
      const call = (...args: readonly unknown[]): unknown => Reflect.apply(value, cri, args);
      const operation = OPERATIONS[key as keyof CriApi];
      return operation === undefined ? call : (...args: readonly unknown[]) => metrics.runtime(operation, async () => call(...args));
    },
  });
}
