import { conditionOf, instruction, type Node, transitionTime } from "./objects.ts";

const CAPACITY = { cpu: "8", memory: "32Gi", pods: "110", "ephemeral-storage": "100Gi" };
const KUBELET_PORT = 10_250;
const HEALTHY = [
  { type: "MemoryPressure", status: "False", reason: "KubeletHasSufficientMemory", message: "kubelet has sufficient memory available" },
  { type: "DiskPressure", status: "False", reason: "KubeletHasNoDiskPressure", message: "kubelet has no disk pressure" },
  { type: "PIDPressure", status: "False", reason: "KubeletHasSufficientPID", message: "kubelet has sufficient PID available" },
  { type: "Ready", status: "True", reason: "KubeletReady", message: "kubelet is posting ready status" },
];
const NODE_INFO = {
  machineID: "",
  systemUUID: "",
  bootID: "",
  kernelVersion: "6.1.0",
  osImage: "Fake Linux",
  containerRuntimeVersion: "fake://1.0.0",
  kubeletVersion: "v1.36.0",
  kubeProxyVersion: "",
  operatingSystem: "linux",
  architecture: "amd64",
};

/** Returns the status that a fake node reports. It preserves any capacity and addresses that a scenario has set. */
export function nodeStatus(node: Node, { address, now }: { readonly address: string; readonly now: string }): object {
  const existing = node.status ?? {};
  const conditions = HEALTHY.map((healthy) => {
    const status = instruction(node, `condition.${healthy.type}`) || healthy.status;
    const forced = status === healthy.status ? {} : { status, reason: "FakeCondition", message: "set by annotation" };
    const lastTransitionTime = transitionTime(conditionOf(existing.conditions, healthy.type), status, now);
    return { ...healthy, ...forced, lastHeartbeatTime: now, lastTransitionTime };
  });
  const capacity = { ...CAPACITY, ...existing.capacity };
  return {
    conditions,
    capacity,
    allocatable: { ...capacity, ...existing.allocatable },
    daemonEndpoints: { kubeletEndpoint: { Port: KUBELET_PORT } },
    addresses: existing.addresses ?? [
      { type: "InternalIP", address },
      { type: "Hostname", address: node.metadata.name },
    ],
    nodeInfo: NODE_INFO,
  };
}
