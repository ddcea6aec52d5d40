import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import type { ClusterFile } from "../../cluster/directory/index.js";
import {
  describePortOwner,
  findExposedUrls,
  findLoadBalancerPortInUse,
  findPortsInUse,
  ownerOfPort,
  type PortTaken,
  replaceTakenPorts,
  withFreeApiPorts,
  withFreePorts,
} from "../../cluster/processes/index.js";
import { type ClusterSpec, changedKeys, readFlagOrEnv } from "../../cluster/settings/index.js";
import { OperationError } from "../../operations/base/index.js";
import { copiedDirectoryError } from "../../operations/observe/index.js";
import { checkNewSettings, readSchedulerWarnings } from "../../operations/start/index.js";
import { validateContainerNodes } from "../nodes/count.js";
import { stripHttpScheme } from "../printers.js";
import { flagName, isAutoPorts, type ResolvedSettings, readSettingFlags, resolveUpSettings, type SettingFlags } from "../settings.js";

// Works out the cluster that `trimast up` will start, and checks its flags and ports before any process starts.
// `previous` is the cluster that the data directory already holds, if any. `spec.front` is the URL of the load balancer
// in front of the masters' API servers.

export interface UpFlags extends SettingFlags {
  readonly dataDir?: string;
  readonly detach?: boolean;
  readonly json?: boolean;
  readonly ports?: string;
  readonly listen?: string;
  readonly restart?: boolean;
  /** If false, no context is added to the user's kubeconfig. */
  readonly context?: boolean;
}

export interface UpPlan extends ResolvedSettings {
  readonly dataDir: string;
}

/** Resolves the settings of `up`, and completes them with this machine's free ports and addresses. */
export async function planUp(dataDir: string, previous: ClusterFile | undefined, flags: UpFlags): Promise<UpPlan> {
  const resolved = await resolveUpSettings(flags, previous);
  const useAutoPorts = isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env));
  const hasStoredApiPorts = previous?.spec.masters[0]?.apiUrl !== undefined;
  const needsFreePorts = !hasStoredApiPorts && (useAutoPorts || resolved.ports === "auto");
  const specWithPorts = needsFreePorts ? await (previous === undefined ? withFreePorts : withFreeApiPorts)(resolved.spec) : resolved.spec;
  const specWithListen = withListen(specWithPorts, flags);
  const spec = previous !== undefined && useAutoPorts ? await replaceTakenPorts(specWithListen) : specWithListen;
  // Reject newly added addresses that would be reachable from the network without TLS.
  const nonLoopbackUrl = findExposedUrls(spec.masters).find((url) => !findExposedUrls(previous?.spec.masters ?? []).includes(url));
  if (nonLoopbackUrl !== undefined)
    throw new OperationError("notLoopback", `${stripHttpScheme(nonLoopbackUrl)} in ${resolved.origin} is not a loopback address`);
  // Only a cluster with an API has nodes. Throw if nodes that run containers are requested without a runtime, or if
  // lowering their number would drop a node that has volumes.
  if (spec.front !== undefined) validateContainerNodes(dataDir, spec);
  if (flags.images !== undefined && spec.runtime === undefined)
    throw new OperationError("wrongValue", "--images is for nodes that run containers", { fix: "add --runtime containers" });
  // Validate only a new scheduler configuration. The previous one may have been deleted, in which case its stored copy
  // is used.
  if (spec.schedulerConfig !== previous?.spec.schedulerConfig) await readSchedulerWarnings(spec.schedulerConfig);
  await checkNewSettings(spec, previous?.spec);
  const keepsPorts = useAutoPorts && resolved.ports === "fixed" && !needsFreePorts && spec === specWithListen;
  const warnings = [
    ...resolved.warnings,
    ...(keepsPorts ? ["--ports auto: keeping the ports stored in the data directory, because they are free"] : []),
  ];
  return {
    ...resolved,
    dataDir,
    spec,
    warnings,
    // `origins` records where each setting came from. If --listen changed `front`, that is a flag.
    origins: { ...resolved.origins, ...(specWithListen !== specWithPorts && { front: "flag" }) },
  };
}

/** Returns the flags and keys that differ from the running cluster, and so would take effect only after a restart. */
export async function findPendingSettings(running: ClusterFile, flags: UpFlags): Promise<readonly string[]> {
  try {
    const { spec, origins } = await resolveUpSettings(flags, running);
    const changed = changedKeys({ nodes: 0, ...running.spec }, { nodes: 0, ...withListen(spec, flags) }).map(({ key }) => key);
    if (spec.masters[0]?.serving?.grpcServer !== running.spec.masters[0]?.serving?.grpcServer) changed.push("grpcServer");
    return changed
      .map((key) => (Reflect.get(origins, key) === "flag" ? `--${flagName(key)}` : key))
      .filter((name) => name !== "--container-nodes");
  } catch (error) {
    return [`${flags.masters === undefined ? "the settings" : "--masters"} (${(error as Error).message})`];
  }
}

export async function assertPortsAvailable({ spec }: UpPlan, previous: ClusterFile | undefined): Promise<void> {
  // Check the ports of the masters first, and then the port of the load balancer.
  const portInUse = (await findPortsInUse(spec.masters))[0] ?? (await findLoadBalancerPortInUse(spec));
  if (portInUse === undefined) return;
  const error = portError(portInUse, previous !== undefined);
  // `copiedFrom` is set if the data directory is a copy of another, whose cluster may be the one that uses the port.
  throw previous?.copiedFrom === undefined ? error : copiedDirectoryError(error.reason, error.message, previous.copiedFrom);
}

/** Throws for invalid or conflicting flags. The parsed values are not needed here. */
export function checkFlags(flags: UpFlags): void {
  readSettingFlags(flags);
  isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env));
  if (flags.detach && flags.restart)
    throw new OperationError("wrongValue", "--restart cannot be used with --detach: `up` must keep running to restart masters", {
      fix: "leave --detach or --restart out",
    });
}

/** Applies `--listen`: the API also gets an address that other machines can reach, while the masters stay on loopback. */
function withListen(spec: ClusterSpec, flags: UpFlags): ClusterSpec {
  const requested = readFlagOrEnv(flags.listen, "listen", process.env);
  if (requested === undefined || spec.front === undefined) return spec;
  const addresses = Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address));
  const { value, from } = requested;
  if (!addresses.includes(value))
    throw new OperationError(
      "wrongValue",
      `${from} ${value}: must be an address of this machine: ${addresses.filter(isRoutable).join(", ")}`,
      {
        fix: `trimast up --listen ${addresses.find(isRoutable) ?? "127.0.0.1"}`,
      },
    );
  const url = new URL(spec.front);
  return { ...spec, front: `https://${isIP(value) === 6 ? `[${value}]` : value}:${url.port || "443"}` };
}
const isRoutable = (address: string): boolean => !/^(127\.|::1$|fe80:)/.test(address);

function portError(portInUse: PortTaken, hasStoredPorts: boolean): OperationError {
  if (portInUse.code !== "EADDRINUSE")
    return new OperationError(
      "cannotListen",
      `${stripHttpScheme(portInUse.url)} (${portInUse.use} address of ${portInUse.member}): ${portInUse.code}`,
    );
  const owner = ownerOfPort(portInUse.port);
  const killHint = owner ? `end it (kill ${owner.pid})` : "end it";
  let fix = `trimast up --ports auto     or ${killHint}`;
  if (!hasStoredPorts) fix = "trimast up --ports auto     or other ports with --config";
  else if (portInUse.use === "peer")
    fix = `${killHint}: a member is known to the others by this address; or trimast up --data-dir OTHER --ports auto`;
  return new OperationError(
    "portInUse",
    `port ${portInUse.port} (${portInUse.use} address of ${portInUse.member}) is used by ${describePortOwner(portInUse.port)}`,
    { fix },
  );
}
