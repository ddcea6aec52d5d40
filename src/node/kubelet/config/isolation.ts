import type { AppArmorProfile, Container, Pod, PodSecurityContext, SELinuxOptions, SeccompProfile } from "../../../kube/api/index.ts";
import type { Image, Namespaces, SecurityContext, SecurityProfile } from "../../cri/api/index.ts";
import { ConfigError } from "./config-error.ts";
import { podText } from "./pod.ts";

export const namespacesOf = ({ spec }: Pod): Namespaces => ({
  network: spec.hostNetwork ? "node" : "pod",
  pid: spec.hostPID ? "node" : spec.shareProcessNamespace ? "pod" : "container",
  ipc: spec.hostIPC ? "node" : "pod",
});

/** With dots between its parts, in whichever of the two ways it was written. Source: component-helpers/node/util/sysctl. */
export function dottedSysctl(name: string): string {
  if (/[./]/.exec(name)?.[0] !== "/") return name;
  return name.replaceAll(/[./]/g, (sign) => (sign === "." ? "/" : "."));
}

const MASKED_PATHS = [
  "/proc/asound",
  "/proc/acpi",
  "/proc/interrupts",
  "/proc/kcore",
  "/proc/keys",
  "/proc/latency_stats",
  "/proc/timer_list",
  "/proc/timer_stats",
  "/proc/sched_debug",
  "/proc/scsi",
  "/sys/firmware",
  "/sys/devices/virtual/powercap",
];
const READ_ONLY_PATHS = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

const UNCONFINED: SecurityProfile = { kind: "unconfined" };
/** Where profiles of the node's own lie. */
const SECCOMP_ROOT = "/var/lib/kubelet/seccomp";
/** `unnamed`: what those get that name none. */
function seccompOf(profile: SeccompProfile | undefined, unnamed: SecurityProfile): SecurityProfile {
  if (profile === undefined) return unnamed;
  if (profile.type === "RuntimeDefault") return { kind: "runtimeDefault" };
  if (profile.type === "Localhost") return { kind: "localhost", path: `${SECCOMP_ROOT}/${profile.localhostProfile}` };
  return UNCONFINED;
}

function apparmorOf(profile: AppArmorProfile | undefined): SecurityProfile {
  if (profile?.type === "Localhost") return { kind: "localhost", path: profile.localhostProfile ?? "" };
  return { kind: profile?.type === "Unconfined" ? "unconfined" : "runtimeDefault" };
}

export const selinuxOf = (options: SELinuxOptions | undefined): Pick<SecurityContext, "selinux"> =>
  options === undefined ? {} : { selinux: { user: "", role: "", type: "", level: "", ...options } };

/** Groups for the volumes of a pod, and those that it names. */
export const groupsOf = ({ supplementalGroups = [], fsGroup }: PodSecurityContext = {}): readonly number[] => [
  ...supplementalGroups,
  ...(fsGroup === undefined ? [] : [fsGroup]),
];

/** The image's user where the pod names none. Its group does not count: Kubernetes takes the one of /etc/passwd. */
const userOf = (asked: number | undefined, ofImage: Image["user"]): Pick<SecurityContext, "runAsUser" | "runAsUserName"> => {
  if (asked !== undefined) return { runAsUser: asked };
  return ofImage !== undefined && "name" in ofImage ? { runAsUserName: ofImage.name } : { runAsUser: ofImage?.uid ?? 0 };
};

/** Default user and capabilities of containers that specify none. */
export interface Unnamed {
  readonly user: Image["user"];
  readonly seccomp: SecurityProfile;
}
/** A container's own settings win over the pod's. */
export function securityOf({ spec }: Pod, container: Container, unnamed: Unnamed): SecurityContext {
  const own = container.securityContext ?? {};
  const all = spec.securityContext ?? {};
  const privileged = own.privileged === true;
  const runAsGroup = own.runAsGroup ?? all.runAsGroup;
  const isMasked = !privileged && own.procMount !== "Unmasked";
  return {
    privileged,
    addCapabilities: own.capabilities?.add ?? [],
    dropCapabilities: own.capabilities?.drop ?? [],
    ...userOf(own.runAsUser ?? all.runAsUser, unnamed.user),
    ...(runAsGroup === undefined ? {} : { runAsGroup }),
    supplementalGroups: groupsOf(all),
    ...(all.supplementalGroupsPolicy === "Strict" ? { hasOnlyTheseGroups: true } : {}),
    readOnlyRoot: own.readOnlyRootFilesystem === true,
    noNewPrivileges: own.allowPrivilegeEscalation === false,
    maskedPaths: isMasked ? MASKED_PATHS : [],
    readOnlyPaths: isMasked ? READ_ONLY_PATHS : [],
    seccomp: privileged ? UNCONFINED : seccompOf(own.seccompProfile ?? all.seccompProfile, unnamed.seccomp),
    apparmor: privileged ? UNCONFINED : apparmorOf(own.appArmorProfile ?? all.appArmorProfile),
    ...selinuxOf(own.seLinuxOptions ?? all.seLinuxOptions),
  };
}

/** Throws if a container that must not run as root would. A user by name could be anyone. */
export function refuseRoot(pod: Pod, container: Container, user: Image["user"]): void {
  const own = container.securityContext ?? {};
  const all = pod.spec.securityContext ?? {};
  if (!(own.runAsNonRoot ?? all.runAsNonRoot)) return;
  const where = `(pod: "${podText(pod)}", container: ${container.name})`;
  const asked = own.runAsUser ?? all.runAsUser;
  if (asked === 0) throw new ConfigError(`container's runAsUser breaks non-root policy ${where}`);
  if (asked !== undefined) return;
  if (user !== undefined && "name" in user)
    throw new ConfigError(
      `container has runAsNonRoot and image has non-numeric user (${user.name}), cannot verify user is non-root ${where}`,
    );
  if (user === undefined || user.uid === 0) throw new ConfigError(`container has runAsNonRoot and image will run as root ${where}`);
}
