import { describe, expect, test } from "vitest";
import { capabilityNames, toOciConfig } from "../../../../src/node/containers/oci/index.ts";
import type { ContainerConfig, Mount, SecurityContext } from "../../../../src/node/cri/api/index.ts";
import type { ImageConfig } from "../../../../src/node/images/format/index.ts";
import { CONTAINER, IMAGE } from "../samples.ts";
import { PARTS } from "./parts.ts";

const configOf = (container: Partial<ContainerConfig>, image: Partial<ImageConfig> = {}): ReturnType<typeof toOciConfig> =>
  toOciConfig({ ...PARTS, container: { ...CONTAINER, ...container }, image: { ...IMAGE, ...image } });
const secured = (security: Partial<SecurityContext>): ReturnType<typeof toOciConfig> =>
  configOf({ command: ["x"], security: { ...CONTAINER.security, ...security } });

describe("what runs", () => {
  const image = { entrypoint: ["/entry"], command: ["a", "b"] };
  test.each([
    ["nothing: the image's", {}, ["/entry", "a", "b"]],
    ["arguments: the image's entry point stays", { args: ["c"] }, ["/entry", "c"]],
    ["a command: nothing of the image stays", { command: ["/own"] }, ["/own"]],
    ["both", { command: ["/own"], args: ["c"] }, ["/own", "c"]],
  ])("the pod says %s", (_, container, expected) => {
    expect(configOf(container, image).process.args).toEqual(expected);
  });
  test("without any command there is no container", () => {
    expect(() => configOf({})).toThrow("no command specified");
  });

  test("the container's environment replaces the image's, and that the defaults", () => {
    const { env } = configOf({ command: ["x"], env: [["A", "pod"]] }, { env: ["A=image", "PATH=/image"] }).process;
    expect(env).toEqual(["PATH=/image", "HOSTNAME=web", "A=pod"]);
  });
});

describe("what it may do", () => {
  const bounding = (security: Partial<SecurityContext>): readonly string[] => secured(security).process.capabilities.bounding;
  test("the usual capabilities, and changes by name", () => {
    expect(bounding({})).toHaveLength(14);
    expect(bounding({ dropCapabilities: ["ALL"], addCapabilities: ["NET_BIND_SERVICE"] })).toEqual(["CAP_NET_BIND_SERVICE"]);
    expect(bounding({ addCapabilities: ["ALL"], dropCapabilities: ["cap_sys_admin"] })).toHaveLength(40);
  });
  test("on a machine without some capabilities a container goes without them, unless it asks for one", () => {
    const without = (security: Partial<SecurityContext>): readonly string[] => {
      const container = { ...CONTAINER, command: ["x"], security: { ...CONTAINER.security, ...security } };
      // Neither MKNOD nor SYS_RESOURCE.
      return toOciConfig({ ...PARTS, container, possibleCapabilities: capabilityNames("1fff6ffffff") }).process.capabilities.bounding;
    };
    expect(without({})).toHaveLength(13);
    expect(without({ addCapabilities: ["ALL"] })).toHaveLength(39);
    expect(() => without({ addCapabilities: ["CAP_SYS_RESOURCE"] })).toThrow("capability SYS_RESOURCE cannot be added: this machine");
  });

  test("a privileged container has everything", () => {
    const { linux, process } = secured({ privileged: true });
    expect(process.capabilities.effective).toHaveLength(41);
    expect(linux).toMatchObject({ maskedPaths: [], readonlyPaths: [], resources: { devices: [{ allow: true, access: "rwm" }] } });
    expect(linux).not.toHaveProperty("seccomp");
  });

  test("the default profile refuses new namespaces unless the container administrates the system", () => {
    const allowed = (security: Partial<SecurityContext>): readonly string[] => {
      const { syscalls } = secured(security).linux.seccomp as {
        syscalls: readonly { names: readonly string[]; action: string; args?: readonly unknown[] }[];
      };
      return syscalls.flatMap(({ names, action, args = [] }) => (action === "SCMP_ACT_ALLOW" && args.length === 0 ? names : []));
    };
    expect(allowed({})).toEqual(expect.arrayContaining(["read", "execve", "chroot"]));
    expect(allowed({})).not.toEqual(expect.arrayContaining(["unshare"]));
    expect(allowed({ dropCapabilities: ["SYS_CHROOT"] })).not.toContain("chroot");
    expect(allowed({ addCapabilities: ["SYS_ADMIN"] })).toEqual(expect.arrayContaining(["unshare", "mount", "clone", "clone3"]));
  });

  test("a container without an AppArmor profile of its own has the default one, where there is one", () => {
    const profileOf = (apparmor: SecurityContext["apparmor"], more: Partial<SecurityContext> = {}): string | undefined => {
      const container = { ...CONTAINER, command: ["x"], security: { ...CONTAINER.security, apparmor, ...more } };
      return toOciConfig({ ...PARTS, container, defaultProfile: "default" }).process.apparmorProfile;
    };
    expect(profileOf({ kind: "runtimeDefault" })).toBe("default");
    expect(profileOf({ kind: "localhost", path: "own" })).toBe("own");
    expect(profileOf({ kind: "unconfined" })).toBeUndefined();
    expect(profileOf({ kind: "runtimeDefault" }, { privileged: true })).toBeUndefined();
  });

  test("enough open files for servers, and few enough for programs that close each that they may have", () => {
    const limits = (openFilesMax: number): unknown => toOciConfig({ ...PARTS, openFilesMax }).process.rlimits;
    expect(limits(1_073_741_816)).toEqual([{ type: "RLIMIT_NOFILE", soft: 65_536, hard: 1_048_576 }]);
    expect(limits(4_096)).toEqual([{ type: "RLIMIT_NOFILE", soft: 4_096, hard: 4_096 }]);
  });

  test("limits of zero are none; without cgroups there are none at all", () => {
    const resources = { ...CONTAINER.resources, memoryLimitBytes: 5, cpuShares: 2 };
    expect(configOf({ command: ["x"], resources }).linux.resources).toEqual({
      devices: [{ allow: false, access: "rwm" }],
      memory: { limit: 5 },
      cpu: { shares: 2 },
    });
    const linux = toOciConfig({ ...PARTS, cgroupPath: undefined }).linux;
    expect(linux).not.toHaveProperty("resources");
    expect(linux).not.toHaveProperty("cgroupsPath");
  });
});

describe("what it sees", () => {
  const mount = (containerPath: string, rest: Partial<Mount> = {}): Mount => ({
    hostPath: `/host${containerPath}`,
    containerPath,
    isReadOnly: false,
    propagation: "private",
    ...rest,
  });
  test("the kubelet's files replace the pod's, and outer directories are mounted first", () => {
    const mounts = [mount("/data/inner"), mount("/data", { isReadOnly: true }), mount("/etc/hostname", { propagation: "hostToContainer" })];
    const { mounts: all, linux } = configOf({ command: ["x"], mounts });
    expect(all.filter(({ type }) => type === "bind").map(({ source, options }) => `${source} ${options.join()}`)).toEqual([
      "/host/data rbind,rprivate,ro",
      "/host/data/inner rbind,rprivate,rw",
      "/host/etc/hostname rbind,rslave,rw",
    ]);
    expect(linux.rootfsPropagation).toBe("slave");
  });

  test.each([
    ["its own processes", "container", undefined, { type: "pid" }],
    ["the pod's", "pod", "/proc/7/ns/pid", { type: "pid", path: "/proc/7/ns/pid" }],
    ["the machine's", "node", undefined, undefined],
  ] as const)("%s", (_, mode, path, expected) => {
    const container = { ...CONTAINER, namespaces: { ...CONTAINER.namespaces, pid: mode } };
    const { linux } = toOciConfig({ ...PARTS, container, namespaces: path === undefined ? {} : { pid: path } });
    expect(linux.namespaces.find(({ type }) => type === "pid")).toEqual(expected);
  });
  test("the machine's processes and queues in a user namespace, which may mount neither", () => {
    const mountsOf = (mode: "node" | "pod"): readonly string[] => {
      const container = { ...CONTAINER, namespaces: { ...CONTAINER.namespaces, pid: mode, ipc: mode } };
      return toOciConfig({ ...PARTS, container, mountsMachineState: false }).mounts.map(
        ({ destination, type }) => `${type} ${destination}`,
      );
    };
    expect(mountsOf("pod")).toEqual(expect.arrayContaining(["proc /proc", "mqueue /dev/mqueue"]));
    expect(mountsOf("node")).toContain("bind /proc");
    expect(mountsOf("node").join()).not.toMatch(/proc \/proc|mqueue/);
  });
});
