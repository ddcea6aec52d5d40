import { type Pod, RESOURCES, type RuntimeClass } from "../../../kube/api/index.ts";
import type { PodSandboxConfig } from "../../cri/api/index.ts";
import { containersOf, dnsOf, dottedSysctl, groupsOf, hostNamesOf, podSizeOf, selinuxOf } from "../config/index.ts";
import { type NodeContext, tell } from "./context.ts";
import { podLabels } from "./labels.ts";
import { machineNames } from "./machine-names.ts";
import { checkUsers, podNamespaces } from "./user-ranges.ts";

/** A pod's sandbox as the runtime is to make it. */
export function sandboxConfig(context: NodeContext, pod: Pod, attempt: number): PodSandboxConfig {
  const { name, namespace = "", uid, annotations = {} } = pod.metadata;
  const { spec } = pod;
  const { dns } = dnsOf(pod, context.dns, machineNames());
  const { runAsUser, runAsGroup, supplementalGroupsPolicy, seLinuxOptions, sysctls = [] } = spec.securityContext ?? {};
  const containers = containersOf(pod);
  return {
    identity: { name, namespace, uid, attempt },
    // The machine's name is not the pod's to change.
    hostname: spec.hostNetwork ? "" : hostNamesOf(pod, context.dns).hostname,
    logDirectory: context.logs.pathOf(pod.metadata),
    dns,
    ports: containers.flatMap(({ ports = [] }) =>
      ports
        .filter(({ hostPort }) => hostPort !== undefined && !spec.hostNetwork)
        .map(({ protocol, containerPort, hostPort = 0, hostIP = "" }) => ({ protocol, containerPort, hostPort, hostIp: hostIP })),
    ),
    labels: { ...pod.metadata.labels, ...podLabels(pod, context.nodeName) },
    annotations,
    namespaces: podNamespaces(context.root, pod),
    sysctls: Object.fromEntries(sysctls.map(({ name, value }) => [dottedSysctl(name), value])),
    cgroupParent: context.groups.pathOf(pod),
    security: {
      privileged: containers.some((c) => c.securityContext?.privileged === true),
      ...(runAsUser === undefined ? {} : { runAsUser }),
      ...(runAsGroup === undefined || runAsUser === undefined ? {} : { runAsGroup }),
      supplementalGroups: groupsOf(spec.securityContext),
      ...(supplementalGroupsPolicy === "Strict" ? { hasOnlyTheseGroups: true } : {}),
      // A profile that fits the containers may forbid what the sandbox's own process does.
      seccomp: { kind: "runtimeDefault" },
      ...selinuxOf(seLinuxOptions),
    },
    size: podSizeOf(pod),
  };
}

export async function makeSandbox(context: NodeContext, pod: Pod, attempt: number): Promise<void> {
  const handler = await handlerOf(context, pod);
  await checkUsers(context.cri, pod, handler);
  await context.logs.prepare(pod.metadata);
  const config = sandboxConfig(context, pod, attempt);
  if (dnsOf(pod, context.dns, machineNames()).isCut) {
    const message = `Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: ${config.dns?.servers.join(" ")}`;
    tell(context, pod, { type: "Warning", reason: "DNSConfigForming", message });
  }
  await context.groups.limit(pod);
  await context.cri.runPodSandbox(config, handler);
}

/** The runtime's handler that the pod's RuntimeClass names; "": the default one. */
export async function handlerOf({ client }: NodeContext, { spec: { runtimeClassName = "" } }: Pod): Promise<string> {
  if (runtimeClassName === "") return "";
  return (await client.resource<RuntimeClass>(RESOURCES.runtimeClasses).get(runtimeClassName)).handler;
}
