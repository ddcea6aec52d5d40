import type { OciConfig, OciDevice, OciHook, OciMount } from "../oci/index.ts";

/** A device node, as a description names it: what it does not say is the machine's. */
export interface DeviceNode {
  readonly path: string;
  readonly hostPath?: string;
  readonly type?: string;
  readonly major?: number;
  readonly minor?: number;
  readonly fileMode?: number;
  readonly permissions?: string;
  readonly uid?: number;
  readonly gid?: number;
}
export interface CdiMount {
  readonly hostPath: string;
  readonly containerPath: string;
  readonly type?: string;
  readonly options?: readonly string[];
}
export interface CdiHook extends OciHook {
  readonly hookName: string;
}
/** What a container gets for a device. */
export interface ContainerEdits {
  readonly env?: readonly string[];
  readonly deviceNodes?: readonly DeviceNode[];
  readonly mounts?: readonly CdiMount[];
  readonly hooks?: readonly CdiHook[];
  readonly additionalGids?: readonly number[];
}

/** A container's configuration with what its devices bring. `readDevice`: the machine's device of a path. */
export function withEdits(
  config: OciConfig,
  edits: readonly ContainerEdits[],
  readDevice: (path: string) => OciDevice | undefined,
): OciConfig {
  if (edits.length === 0) return config;
  const { process, linux } = config;
  const nodes = edits.flatMap(({ deviceNodes = [] }) => deviceNodes).map((node) => ({ node, device: toDevice(node, readDevice) }));
  const paths = new Set(nodes.map(({ node }) => node.path));
  const rules = nodes.map(({ node, device: { type, major, minor } }) => ({
    allow: true,
    access: node.permissions ?? "rwm",
    type,
    major,
    minor,
  }));
  const env = edits.flatMap((one) => one.env ?? []);
  const gids = edits.flatMap((one) => one.additionalGids ?? []);
  const mounts = edits.flatMap((one) => one.mounts ?? []).map(toMount);
  return {
    ...config,
    process: {
      ...process,
      env: replaced(process.env, env),
      user: { ...process.user, additionalGids: [...new Set([...process.user.additionalGids, ...gids])] },
    },
    mounts: [...config.mounts, ...mounts.sort((a, b) => depthOf(a) - depthOf(b))],
    linux: {
      ...linux,
      devices: [...linux.devices.filter(({ path }) => !paths.has(path)), ...nodes.map(({ device }) => device)],
      ...(linux.resources === undefined
        ? {}
        : { resources: { ...linux.resources, devices: [...(linux.resources.devices ?? []), ...rules] } }),
    },
    hooks: hooksOf(edits.flatMap((one) => one.hooks ?? [])),
  };
}

const nameOf = (variable: string): string => variable.split("=", 1)[0] ?? "";
const replaced = (env: readonly string[], more: readonly string[]): readonly string[] => [
  ...new Map([...env, ...more].map((variable) => [nameOf(variable), variable])).values(),
];
const toMount = ({ hostPath, containerPath, type = "bind", options = [] }: CdiMount): OciMount => ({
  destination: containerPath,
  source: hostPath,
  type,
  options: type === "bind" && !options.some((option) => /^r?bind$/.test(option)) ? ["rbind", ...options] : options,
});
const depthOf = ({ destination }: OciMount): number => destination.split("/").filter((part) => part !== "").length;

function toDevice(node: DeviceNode, readDevice: (path: string) => OciDevice | undefined): OciDevice {
  const source = node.hostPath ?? node.path;
  const found = readDevice(source);
  const { type = found?.type, major = found?.major, minor = found?.minor } = node;
  if ((type !== "c" && type !== "b") || major === undefined || minor === undefined)
    throw new Error(`${source} is no device of this machine`);
  const { fileMode = found?.fileMode ?? 0o666, uid = found?.uid ?? 0, gid = found?.gid ?? 0 } = node;
  return { path: node.path, type, major, minor, fileMode, uid, gid };
}
function hooksOf(hooks: readonly CdiHook[]): NonNullable<OciConfig["hooks"]> {
  const byName: Record<string, OciHook[]> = {};
  for (const { hookName, ...hook } of hooks) byName[hookName] = [...(byName[hookName] ?? []), hook];
  return byName;
}
