import { isTolerated } from "../../../control-plane/scheduler/cycle/index.ts";
import type { Node, Pod } from "../../../kube/api/index.ts";
import { dottedSysctl } from "../config/index.ts";
import { infoOf, nodeWith, shortageOf, shortageText } from "./room.ts";

/** Why a node does not take a pod, in the kubelet's words. */
export interface Rejection {
  readonly reason: string;
  readonly message: string;
}

/** Settings that cannot harm other pods. Source: the kubelet's safe sysctls. */
const SAFE_SYSCTLS: ReadonlySet<string> = new Set([
  "kernel.shm_rmid_forced",
  "net.ipv4.ip_local_port_range",
  "net.ipv4.ip_local_reserved_ports",
  "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range",
  "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",
  "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time",
  "net.ipv4.tcp_notsent_lowat",
  "net.ipv4.tcp_rmem",
  "net.ipv4.tcp_slow_start_after_idle",
  "net.ipv4.tcp_syncookies",
  "net.ipv4.tcp_wmem",
]);

const predicate = (name: string, message: string): Rejection => ({ reason: name, message: `Predicate ${name} failed: ${message}` });

/** Profiles cannot be enforced on a machine without AppArmor. Source: pkg/security/apparmor. */
export function refuseProfiles({ spec, metadata: { annotations = {} }, status }: Pod, hasAppArmor: boolean): Rejection | undefined {
  // Those that run already were taken by a machine that had it.
  if (hasAppArmor || (status?.phase ?? "Pending") !== "Pending") return undefined;
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const profiles = [spec, ...containers].map(({ securityContext }) => securityContext?.appArmorProfile?.type ?? "Unconfined");
  const noted = Object.entries(annotations).find(([key]) => key.startsWith(APPARMOR_ANNOTATION))?.[1] ?? "unconfined";
  if (profiles.every((type) => type === "Unconfined") && noted === "unconfined") return undefined;
  return { reason: "AppArmor", message: "Cannot enforce AppArmor: AppArmor is not enabled on the host" };
}
/** From before there was a field. */
const APPARMOR_ANNOTATION = "container.apparmor.security.beta.kubernetes.io/";

/** undefined: the node takes it. `others`: the pods that count on the node already. A scheduler saw to most of it, but not every pod had one. */
export function refusePod(pod: Pod, node: Node, others: readonly Pod[]): Rejection | undefined {
  const { spec } = pod;
  if (spec.os !== undefined && spec.os.name !== "linux")
    return { reason: "PodOSNotSupported", message: "Failed to admit pod as the OS field doesn't match node OS" };
  if (spec.securityContext?.supplementalGroupsPolicy === "Strict" && node.status?.features?.supplementalGroupsPolicy !== true)
    return { reason: "SupplementalGroupsPolicyNotSupported", message: "SupplementalGroupsPolicy=Strict is not supported in this node" };
  const sysctl = spec.securityContext?.sysctls?.find(({ name }) => !SAFE_SYSCTLS.has(dottedSysctl(name)));
  if (sysctl !== undefined)
    return { reason: "SysctlForbidden", message: `forbidden sysctl: ${JSON.stringify(sysctl.name)} not allowlisted` };
  const info = nodeWith(node, others);
  const shortage = shortageOf(pod, info);
  if (shortage !== undefined) return { reason: `OutOf${shortage.resource}`, message: shortageText(shortage) };
  const { requiredNodes, ports } = infoOf(pod);
  if (requiredNodes?.(info) === false) return predicate("NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
  if (ports.some((port) => info.isPortTaken(port)))
    return predicate("NodePorts", "node(s) didn't have free ports for the requested pod ports");
  const isDriven = info.taints.some((taint) => taint.effect === "NoExecute" && !isTolerated(taint, spec.tolerations ?? []));
  return isDriven ? predicate("TaintToleration", "node(s) had taints that the pod didn't tolerate") : undefined;
}
