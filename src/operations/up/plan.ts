import type { ClusterFile } from "../../cluster/directory/index.ts";
import {
  describePortOwner,
  findExposedUrls,
  findLoadBalancerPortInUse,
  findPortsInUse,
  ownerOfPort,
  type PortTaken,
  replaceTakenPorts,
  waitForEphemeralPorts,
  withFreeApiPorts,
  withFreePorts,
} from "../../cluster/processes/index.ts";
import { changedKeys, flagName, type Resolution, type SettingsLayer, stripHttpScheme, withBindUrls } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";
import { copiedDirectoryError } from "../observe/index.ts";
import { readSchedulerWarnings, validateNewlyReferencedFiles } from "../start/index.ts";
import { type ListenSettings, listenWarnings, withListenAddress, withOpenStore } from "./listen.ts";
import { validateContainerNodes } from "./node-count.ts";

// Works out the cluster that `trimast up` will start on this machine, and checks its settings and ports before any process
// starts. A cluster consists of masters (control-plane processes), each with a member of the etcd-compatible store and
// usually a Kubernetes API server. `previous` is the cluster that the data directory already holds, if any.
//
// Clients reach the API servers through a load balancer. Its URL is `spec.front`, which is unset if the cluster has no Kubernetes API.

type ResolvedSettings = Resolution & { readonly origin: string };

export interface UpSettings extends ListenSettings {
  /** Merges the requested settings with those that the data directory holds. It rejects if they conflict. */
  resolve(stored: ClusterFile | undefined): Promise<ResolvedSettings>;
  /** Whether a configuration file or a number of masters was given. */
  readonly specifiesMasters: boolean;
  readonly wantsAutoPorts: boolean;
  /** The settings that were given one by one, rather than in a file. */
  readonly overrides: SettingsLayer;
}

export interface UpPlan extends ResolvedSettings {
  readonly dataDir: string;
}

/** Resolves the settings of `up`, and completes them with this machine's free ports and addresses. */
export async function planUp(dataDir: string, previous: ClusterFile | undefined, settings: UpSettings): Promise<UpPlan> {
  const resolved = await settings.resolve(previous);
  const isAutoPortsRequested = settings.wantsAutoPorts;
  // `resolved.ports` is the cluster's port mode, which an earlier `up` may have stored: "auto" if Trimast picks the ports, or "fixed".
  const shouldPickPorts = isAutoPortsRequested || resolved.ports === "auto";
  // Ports are picked only once, and are then stored in the data directory. A new cluster needs all of its ports. An existing
  // cluster that has so far run without API servers needs ports only for the API servers.
  const hasStoredApiPorts = previous?.spec.masters[0]?.apiUrl !== undefined;
  const needsFreePorts = !hasStoredApiPorts && shouldPickPorts;
  const assignFreePorts = previous === undefined ? withFreePorts : withFreeApiPorts;
  const specWithPorts = withOpenStore(needsFreePorts ? await assignFreePorts(resolved.spec) : resolved.spec, settings);
  const specWithListenAddress = withListenAddress(specWithPorts, settings);
  // For an existing cluster, `--ports auto` replaces only the client and API ports that another process is now using.
  const spec = previous !== undefined && isAutoPortsRequested ? await replaceTakenPorts(specWithListenAddress) : specWithListenAddress;
  // Reject newly added addresses that would be reachable from the network without TLS.
  const nonLoopbackUrl = findExposedUrls(spec.masters).find((url) => !findExposedUrls(previous?.spec.masters ?? []).includes(url));
  const configPath = resolved.origin;
  if (nonLoopbackUrl !== undefined)
    throw new OperationError("notLoopback", `${stripHttpScheme(nonLoopbackUrl)} in ${configPath} is not a loopback address`);
  const hasKubernetesApi = spec.front !== undefined;
  // Throw if nodes that run containers are requested without a runtime, or if lowering their number would drop a node that has volumes.
  if (hasKubernetesApi) validateContainerNodes(dataDir, spec);
  if (settings.overrides.images !== undefined && spec.runtime === undefined)
    throw new OperationError("wrongValue", "--images applies only to nodes that run containers", { fix: "add --runtime containers" });
  // `readSchedulerWarnings` is called only because it throws for an invalid file. An unchanged path is not checked: that file
  // may have been deleted, in which case the copy in the data directory is used.
  if (spec.schedulerConfig !== previous?.spec.schedulerConfig) await readSchedulerWarnings(spec.schedulerConfig);
  await validateNewlyReferencedFiles(spec, previous?.spec);
  const hasReplacedPorts = spec !== specWithListenAddress;
  const autoPortsHadNoEffect = isAutoPortsRequested && resolved.ports === "fixed" && !needsFreePorts && !hasReplacedPorts;
  const warnings = [
    ...resolved.warnings,
    ...listenWarnings(spec, settings),
    ...(autoPortsHadNoEffect ? ["--ports auto: keeping the ports stored in the data directory, because they are free"] : []),
  ];
  const hasListenAddress = specWithListenAddress !== specWithPorts;
  return {
    ...resolved,
    dataDir,
    spec,
    warnings,
    // Record where each setting came from. With --listen, the load balancer's URL comes from a flag.
    origins: { ...resolved.origins, ...(hasListenAddress && { front: "flag" }) },
  };
}

/**
 * Returns the settings that differ from those of the running cluster, and so would take effect only after a restart. Each is
 * named by its flag if it was given as one, and otherwise by its configuration key. It rejects if the settings are invalid.
 */
export async function findPendingSettings(running: ClusterFile, settings: UpSettings): Promise<readonly string[]> {
  const { spec, origins } = await settings.resolve(running);
  // Default `nodes` to 0 on both sides, so that an unset count and an explicit 0 are equal.
  const requested = withListenAddress(withOpenStore(spec, settings), settings);
  const changed = changedKeys({ nodes: 0, ...running.spec }, { nodes: 0, ...requested }).map(({ key }) => key);
  // These two flags have no key in the configuration file.
  if (requested.apiBindHost !== running.spec.apiBindHost) changed.push("--listen");
  if (settings.openStore !== undefined && requested.storeBindHost !== running.spec.storeBindHost) changed.push("--open-store");
  // The `grpcServer` setting is stored with each master, so the first master's value is compared.
  if (spec.masters[0]?.serving?.grpcServer !== running.spec.masters[0]?.serving?.grpcServer) changed.push("grpcServer");
  // --container-nodes is omitted because the caller handles a change of it while the cluster is running.
  return changed
    .map((key) => (Reflect.get(origins, key) === "flag" ? `--${flagName(key)}` : key))
    .filter((name) => name !== "--container-nodes");
}

export async function assertPortsAvailable(plan: UpPlan, previous: ClusterFile | undefined): Promise<void> {
  const spec = withBindUrls(plan.spec);
  await waitForEphemeralPorts(spec.masters);
  // Check the ports of the masters first, and then the port of the load balancer.
  const portInUse = (await findPortsInUse(spec.masters))[0] ?? (await findLoadBalancerPortInUse(spec));
  if (portInUse === undefined) return;
  const error = portError(portInUse, previous !== undefined);
  // `copiedFrom` is set if the data directory is a copy of another, whose cluster may be the one that uses the port.
  throw previous?.copiedFrom === undefined ? error : copiedDirectoryError(error.reason, error.message, previous.copiedFrom);
}

/** Builds the error for a port that cannot be bound. `portInUse.use` is the port's purpose, such as "client" or "peer". */
function portError(portInUse: PortTaken, hasStoredPorts: boolean): OperationError {
  if (portInUse.code !== "EADDRINUSE")
    return new OperationError(
      "cannotListen",
      `${stripHttpScheme(portInUse.url)} (${portInUse.use} address of ${portInUse.member}): ${portInUse.code}`,
    );
  const owner = ownerOfPort(portInUse.port);
  const killHint = owner ? `stop that process (kill ${owner.pid})` : "stop that process";
  let fix = `trimast up --ports auto     or ${killHint}`;
  if (!hasStoredPorts) fix = "repeat the command with --ports auto, or stop that process; trimast ls shows your clusters";
  else if (portInUse.use === "peer")
    fix = `${killHint}, because the other members connect to this address; or run trimast up --data-dir OTHER --ports auto`;
  return new OperationError(
    "portInUse",
    `port ${portInUse.port} (${portInUse.use} address of ${portInUse.member}) is used by ${describePortOwner(portInUse.port)}`,
    { fix },
  );
}
