import {
  CgroupDriver,
  type ContainerConfigInit,
  type PodSandboxConfigInit,
  Protocol,
  type SecurityProfileInit,
  SecurityProfileProfileType,
  Signal,
  SupplementalGroupsPolicy,
} from "../../../lib/wire/gen/cri-runtime.ts";
import type { ContainerConfig, PodSandboxConfig, SecurityContext, SecurityProfile } from "../api/index.ts";
import { toEntries, toMount, toNamespaces, toResources } from "../messages/index.ts";

/** Domain types as the interface's messages. */

const wrapped = (value: number | undefined): { readonly value: number } | undefined => (value === undefined ? undefined : { value });

export function sandboxConfig(config: PodSandboxConfig): PodSandboxConfigInit {
  const { identity, dns, security, size } = config;
  return {
    metadata: identity,
    hostname: config.hostname,
    logDirectory: config.logDirectory,
    dnsConfig: dns,
    portMappings: config.ports.map((port) => ({ ...port, protocol: Protocol[port.protocol] })),
    labels: toEntries(config.labels),
    annotations: toEntries(config.annotations),
    linux: {
      cgroupParent: config.cgroupParent,
      sysctls: toEntries(config.sysctls),
      resources: size && toResources(size.containers),
      overhead: size && toResources(size.overhead),
      securityContext: {
        namespaceOptions: toNamespaces(config.namespaces),
        privileged: security.privileged,
        runAsUser: wrapped(security.runAsUser),
        runAsGroup: wrapped(security.runAsGroup),
        supplementalGroups: security.supplementalGroups,
        supplementalGroupsPolicy: groupsPolicy(security),
        seccomp: profile(security.seccomp),
        selinuxOptions: security.selinux,
      },
    },
  };
}
const groupsPolicy = ({ hasOnlyTheseGroups }: Pick<SecurityContext, "hasOnlyTheseGroups">): number =>
  SupplementalGroupsPolicy[hasOnlyTheseGroups ? "Strict" : "Merge"];

export function containerConfig(config: ContainerConfig): ContainerConfigInit {
  const { security, image } = config;
  return {
    metadata: { name: config.name, attempt: config.attempt },
    image: { image: image.ref, userSpecifiedImage: image.requested },
    command: config.command,
    args: config.args,
    workingDir: config.workingDirectory,
    envs: config.env.map(([key, value]) => ({ key, value })),
    mounts: config.mounts.map((mount) => toMount(mount, config.namespaces.users)),
    devices: config.devices,
    cdiDevices: (config.cdiDevices ?? []).map((name) => ({ name })),
    labels: toEntries(config.labels),
    annotations: toEntries(config.annotations),
    logPath: config.logPath,
    stdin: config.stdin,
    stdinOnce: config.stdinOnce,
    tty: config.tty,
    stopSignal: signalOf(config.stopSignal),
    linux: {
      resources: toResources(config.resources),
      securityContext: {
        capabilities: { addCapabilities: security.addCapabilities, dropCapabilities: security.dropCapabilities },
        privileged: security.privileged,
        namespaceOptions: toNamespaces(config.namespaces),
        runAsUser: wrapped(security.runAsUser),
        runAsUsername: security.runAsUserName,
        runAsGroup: wrapped(security.runAsGroup),
        supplementalGroups: security.supplementalGroups,
        supplementalGroupsPolicy: groupsPolicy(security),
        readonlyRootfs: security.readOnlyRoot,
        noNewPrivs: security.noNewPrivileges,
        maskedPaths: security.maskedPaths,
        readonlyPaths: security.readOnlyPaths,
        seccomp: profile(security.seccomp),
        selinuxOptions: security.selinux,
        // Runtimes use their default unasked; asked for it, those on machines without AppArmor refuse the container.
        apparmor: security.apparmor.kind === "runtimeDefault" ? undefined : profile(security.apparmor),
      },
    },
  };
}

/** SIGRTMIN+3 is SIGRTMINPLUS3 here. */
const signalOf = (name: string): number =>
  Signal[name.replace("+", "PLUS").replace("-", "MINUS") as keyof typeof Signal] ?? Signal.RUNTIME_DEFAULT;

function profile(value: SecurityProfile): SecurityProfileInit {
  const { RuntimeDefault, Unconfined, Localhost } = SecurityProfileProfileType;
  if (value.kind === "localhost") return { profileType: Localhost, localhostRef: value.path };
  return { profileType: value.kind === "runtimeDefault" ? RuntimeDefault : Unconfined };
}

export const cgroupDriver = (value: number | undefined): "cgroupfs" | "systemd" =>
  value === CgroupDriver.SYSTEMD ? "systemd" : "cgroupfs";
