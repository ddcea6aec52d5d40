import {
  type AuthConfig,
  type ContainerConfig as ProtoContainer,
  Protocol,
  type Mount as ProtoMount,
  type PodSandboxConfig as ProtoPod,
  type SecurityProfile as ProtoProfile,
  SecurityProfileProfileType,
  Signal,
  SupplementalGroupsPolicy,
  type UserNamespace,
} from "../../../lib/wire/gen/cri-runtime.ts";
import {
  type ContainerConfig,
  CriError,
  type PodSandboxConfig,
  type PortMapping,
  type RegistryCredentials,
  type SecurityProfile,
} from "../api/index.ts";
import { labelsOf, mountOf, namespacesOf, resourcesOf } from "../messages/index.ts";

/** The interface's messages as configurations. */

const nameOf = <T extends string>(table: Readonly<Record<T, number>>, number: number): T | undefined =>
  (Object.keys(table) as T[]).find((name) => table[name] === number);

export function podConfigOf(config: ProtoPod | undefined): PodSandboxConfig {
  const linux = config?.linux;
  const security = linux?.securityContext;
  return {
    identity: config?.metadata ?? { name: "", namespace: "", uid: "", attempt: 0 },
    hostname: config?.hostname ?? "",
    logDirectory: config?.logDirectory ?? "",
    ...(config?.dnsConfig === undefined ? {} : { dns: config.dnsConfig }),
    ports: (config?.portMappings ?? []).map((port): PortMapping => ({ ...port, protocol: nameOf(Protocol, port.protocol) ?? "TCP" })),
    labels: labelsOf(config?.labels ?? []),
    annotations: labelsOf(config?.annotations ?? []),
    namespaces: namespacesOf(security?.namespaceOptions),
    sysctls: labelsOf(linux?.sysctls ?? []),
    cgroupParent: linux?.cgroupParent ?? "",
    security: {
      privileged: security?.privileged ?? false,
      ...ids(security),
      supplementalGroups: security?.supplementalGroups ?? [],
      ...groupsPolicyOf(security),
      seccomp: profileOf(security?.seccomp, security?.seccompProfilePath),
      ...(security?.selinuxOptions === undefined ? {} : { selinux: security.selinuxOptions }),
    },
    ...(linux?.resources === undefined && linux?.overhead === undefined
      ? {}
      : { size: { containers: resourcesOf(linux.resources), overhead: resourcesOf(linux.overhead) } }),
  };
}

export function containerConfigOf(config: ProtoContainer): ContainerConfig {
  const security = config.linux?.securityContext;
  const image = config.image?.image ?? "";
  // Kubelets always send a user with a group. Without one it would be a guess.
  if (security?.runAsGroup !== undefined && security.runAsUser === undefined && security.runAsUsername === "") {
    throw new CriError("invalid", "run_as_group is set without run_as_user");
  }
  for (const mount of config.mounts) checkOwners(mount, security?.namespaceOptions?.usernsOptions);
  return {
    name: config.metadata?.name ?? "",
    attempt: config.metadata?.attempt ?? 0,
    image: { requested: config.image?.userSpecifiedImage || image, ref: image },
    command: config.command,
    args: config.args,
    workingDirectory: config.workingDir,
    env: config.envs.map(({ key, value }) => [key, value] as const),
    mounts: config.mounts.map(mountOf),
    devices: config.devices,
    ...(config.cdiDevices.length === 0 ? {} : { cdiDevices: config.cdiDevices.map(({ name }) => name) }),
    labels: labelsOf(config.labels),
    annotations: labelsOf(config.annotations),
    logPath: config.logPath,
    stdin: config.stdin,
    stdinOnce: config.stdinOnce,
    tty: config.tty,
    namespaces: namespacesOf(security?.namespaceOptions),
    resources: resourcesOf(config.linux?.resources),
    security: {
      privileged: security?.privileged ?? false,
      addCapabilities: security?.capabilities?.addCapabilities ?? [],
      dropCapabilities: security?.capabilities?.dropCapabilities ?? [],
      ...ids(security?.runAsUsername ? { ...security, runAsUser: undefined } : security),
      ...(security?.runAsUsername ? { runAsUserName: security.runAsUsername } : {}),
      ...groupsPolicyOf(security),
      supplementalGroups: security?.supplementalGroups ?? [],
      readOnlyRoot: security?.readonlyRootfs ?? false,
      noNewPrivileges: security?.noNewPrivs ?? false,
      maskedPaths: security?.maskedPaths ?? [],
      readOnlyPaths: security?.readonlyPaths ?? [],
      seccomp: profileOf(security?.seccomp, security?.seccompProfilePath),
      ...(security?.selinuxOptions === undefined ? {} : { selinux: security.selinuxOptions }),
      // Without one the container gets the runtime's, unlike with seccomp. Source: containerd.
      apparmor: profileOf(security?.apparmor, security?.apparmorProfile || "runtime/default"),
    },
    stopSignal:
      config.stopSignal === Signal.RUNTIME_DEFAULT
        ? ""
        : (nameOf(Signal, config.stopSignal) ?? "").replace("PLUS", "+").replace("MINUS", "-"),
  };
}

interface Ids {
  readonly runAsUser: { readonly value: number } | undefined;
  readonly runAsGroup: { readonly value: number } | undefined;
}
const ids = (security: Ids | undefined): { readonly runAsUser?: number; readonly runAsGroup?: number } => ({
  ...(security?.runAsUser === undefined ? {} : { runAsUser: security.runAsUser.value }),
  ...(security?.runAsGroup === undefined ? {} : { runAsGroup: security.runAsGroup.value }),
});

/** Kubelets map the owners of a mount as the users of its pod. */
function checkOwners({ containerPath, uidMappings, gidMappings }: ProtoMount, users: UserNamespace | undefined): void {
  if (uidMappings.length + gidMappings.length === 0) return;
  if (JSON.stringify([uidMappings, gidMappings]) !== JSON.stringify([users?.uids, users?.gids]))
    throw new CriError("invalid", `${containerPath}: the owners of a mount are mapped as the users of its pod, or not at all`);
}

const groupsPolicyOf = (security: { readonly supplementalGroupsPolicy: number } | undefined): { readonly hasOnlyTheseGroups?: true } =>
  security?.supplementalGroupsPolicy === SupplementalGroupsPolicy.Strict ? { hasOnlyTheseGroups: true } : {};

/** `text`: how older clients name a profile. */
function profileOf(profile: ProtoProfile | undefined, text = ""): SecurityProfile {
  if (profile === undefined) return profileNamed(text);
  if (profile.profileType === SecurityProfileProfileType.Unconfined) return { kind: "unconfined" };
  const isLocal = profile.profileType === SecurityProfileProfileType.Localhost;
  return isLocal ? { kind: "localhost", path: profile.localhostRef } : { kind: "runtimeDefault" };
}
function profileNamed(text: string): SecurityProfile {
  if (text === "" || text === "unconfined") return { kind: "unconfined" };
  if (text === "runtime/default" || text === "docker/default") return { kind: "runtimeDefault" };
  const [, path] = /^localhost\/(.+)/.exec(text) ?? [];
  if (path === undefined) throw new CriError("invalid", `invalid security profile ${JSON.stringify(text)}`);
  return { kind: "localhost", path };
}

/** `auth` has a name and a password in one, as the files of `docker login` do. */
export function credentialsOf({ username, password, auth, registryToken, identityToken }: AuthConfig): RegistryCredentials {
  const tokens = { token: identityToken, ...(registryToken === "" ? {} : { registryToken }) };
  if (username !== "" || auth === "") return { username, password, ...tokens };
  const text = Buffer.from(auth, "base64").toString("utf8").replaceAll("\0", "");
  const end = text.indexOf(":");
  if (end < 0) throw new CriError("invalid", "auth is no base64 of NAME:PASSWORD");
  return { username: text.slice(0, end), password: text.slice(end + 1), ...tokens };
}
