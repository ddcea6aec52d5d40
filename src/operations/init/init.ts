import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import {
  hasMemberData,
  MACHINE_FORMAT,
  type MachineFile,
  type MasterSettings,
  masterDirectory,
  readMachineFile,
  replaceFile,
  writeMachineFile,
} from "../../cluster/directory/index.ts";
import { type ClusterSpec, DEFAULT_STORE, LOOPS, readSettingsFile } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { buildMasterSpec, MACHINE_LIMITS, settingsPath, withSettingsFile } from "../../master/machine/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import {
  alreadySetUpError,
  bootstrapCluster,
  chooseMachineSetup,
  type LaunchEvent,
  launchService,
  type MachineSetupOptions,
  runPreflightChecks,
  throwIfPortsInUse,
  throwIfSettingsUnusable,
  throwIfSetupDiffers,
  throwIfUninstalling,
  validateMachineSettingsFile,
  virtualIpSettings,
} from "../machine/index.ts";
import { validateReferencedFiles } from "../start/index.ts";
import type { JoinCommand } from "../tokens/index.ts";

// `trimast init` sets up a machine to run a master (a control-plane process). The master's settings have two layers: the initial settings
// in machine.json, and the operator's settings.yaml, which overrides them. Both files are in the data directory.

export interface InitOptions extends MachineSetupOptions {
  /** The path of a configuration file, which becomes the machine's settings.yaml. */
  readonly config?: string | undefined;
  /** The value of --front: a virtual IP for the API, which the masters assign to one of their own machines, as kube-vip does. */
  readonly front?: string | undefined;
  /** Extra SANs for the API server's certificate. They must not conflict with the configuration file or an earlier `init`. */
  readonly tlsSan?: ClusterSpec["tlsSan"] | undefined;
}

export type InitEvent = Warning | LaunchEvent | { readonly kind: "clusterCreated" | "clusterExists"; readonly machine: MachineFile };

const NEW_CLUSTER_SETTINGS: MasterSettings = {
  cluster: { name: "trimast", loops: LOOPS, seccompDefault: true, store: DEFAULT_STORE },
  ports: MACHINE_LIMITS.PORTS,
  // The kind "cluster" means that the certificates are issued by the cluster's own CAs.
  tls: { client: { kind: "cluster" }, peer: { kind: "cluster" } },
};

/**
 * Implements `trimast init`, like `kubeadm init`: it creates a cluster with this machine as its only master, and starts the systemd
 * service. Returns the `trimast join` commands with which other machines can join, or undefined if the cluster was already set up.
 * Running it again completes an interrupted run.
 */
export async function initMachine(options: InitOptions, report: Report<InitEvent>): Promise<readonly JoinCommand[] | undefined> {
  const { dataDir, systemdUnit } = options;
  const existing = readMachineFile(dataDir);
  const startsFromScratch = existing === undefined || wasInterruptedBeforeFirstWrite(dataDir, existing);
  const machine = startsFromScratch ? await createMachineFile(options) : await checkRepeatedInit(existing, options, report);

  const joinCommands = needsBootstrap(machine) ? await bootstrapCluster(dataDir, machine) : undefined;
  report({ kind: joinCommands ? "clusterCreated" : "clusterExists", machine });
  await launchService({ dataDir, machine, systemdUnit }, report);
  return joinCommands;
}

const needsBootstrap = ({ phase }: MachineFile): boolean => phase.kind === "founding";

const wasInterruptedBeforeFirstWrite = (dataDir: string, machine: MachineFile): boolean =>
  needsBootstrap(machine) && !hasMemberData(masterDirectory(dataDir, machine.name));

/** Validates the options, runs the preflight checks, and writes machine.json and settings.yaml for a new cluster. */
async function createMachineFile(options: InitOptions): Promise<MachineFile> {
  const { dataDir, front, tlsSan } = options;
  const setup = chooseMachineSetup(options);
  const cluster = {
    ...NEW_CLUSTER_SETTINGS.cluster,
    ...(front !== undefined && virtualIpSettings(front, NEW_CLUSTER_SETTINGS.ports)),
    ...omitUndefined({ tlsSan }),
  };
  const initialSettings = { ...NEW_CLUSTER_SETTINGS, cluster };
  const configText = options.config === undefined ? undefined : await readPortableSettings(options.config, dataDir);
  const effectiveSettings = await withSettingsFile(initialSettings, options.config ?? settingsPath(dataDir));
  throwIfConfigOverridesFlags(options, initialSettings.cluster, effectiveSettings.cluster);

  const master = buildMasterSpec(effectiveSettings, setup.name, setup.address);
  const spec = { ...effectiveSettings.cluster, masters: [master] };
  throwIfSettingsUnusable(spec);
  await runPreflightChecks(dataDir, setup, options.systemdUnit);
  await throwIfPortsInUse(master);
  await validateReferencedFiles(spec);

  const machine = writeMachineFile(dataDir, {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "founding" },
    role: "master",
    ...setup,
    settings: initialSettings,
  });
  if (configText !== undefined) replaceFile(settingsPath(dataDir), configText);
  return machine;
}

function throwIfConfigOverridesFlags(
  { dataDir, front, tlsSan, config = settingsPath(dataDir) }: InitOptions,
  fromFlags: MasterSettings["cluster"],
  effective: MasterSettings["cluster"],
): void {
  const fix = "leave one of them out";
  // `front` is the API's address, and `holdFront` makes the masters assign it as a virtual IP. The flag --front sets both.
  const keepsVirtualIp = effective.front === fromFlags.front && effective.holdFront;
  if (front !== undefined && !keepsVirtualIp)
    throw new OperationError("wrongValue", `--front and ${config} both set the shared API address`, { fix });
  if (tlsSan !== undefined && !isDeepStrictEqual(effective.tlsSan, fromFlags.tlsSan))
    throw new OperationError("wrongValue", `--tls-san and ${config} both set tlsSan`, { fix });
}

/**
 * Reads the configuration file, and rejects relative paths, because the text is copied into each master's data
 * directory.
 */
async function readPortableSettings(file: string, dataDir: string): Promise<string> {
  // Parse the file twice: once with paths resolved relative to its own location, and once relative to the location of its copy. The
  // results differ if it contains a relative path.
  const [atOriginalPath, atTargetPath] = [await readSettingsFile(file), await readSettingsFile(file, settingsPath(dataDir))];
  if (isDeepStrictEqual(atOriginalPath, atTargetPath)) return readText(file);
  throw new OperationError("wrongSettings", `${file} has relative paths, and is copied to each master`, { fix: "use absolute paths" });
}

/** Checks that a repeated `trimast init` is consistent with the machine's existing setup, and throws otherwise. */
async function checkRepeatedInit(machine: MachineFile, options: InitOptions, report: Report<Warning>): Promise<MachineFile> {
  const { dataDir } = options;
  const { phase, role, name, token } = machine;
  if (phase.kind === "recovering")
    throw new OperationError("wrongMachineState", `the recovery of ${name} has not finished`, { fix: "trimast recover" });
  throwIfUninstalling(machine);
  // A stored token shows that the machine was set up by `trimast join`, not by `init`. A token with an empty ID does not count: it is
  // left by a join attempt that was never accepted.
  const hasUsedJoinToken = token !== undefined && token.id !== "";
  if (hasUsedJoinToken && !needsBootstrap(machine))
    throw new OperationError(
      "wrongMachineState",
      `this machine ${phase.kind === "ready" ? "has joined" : "is joining"} a cluster as the ${role} ${name}`,
    );

  throwIfSetupDiffers(options, machine);
  await throwIfClusterSettingsDiffer(options, machine);
  await runPreflightChecks(dataDir, machine, options.systemdUnit);
  if (needsBootstrap(machine)) {
    // The interrupted run may have stored objects already, so settings.yaml must not have dropped a setting such as encryption at rest.
    const warnings = await validateMachineSettingsFile(dataDir, machine);
    for (const text of warnings) report({ kind: "warning", text });
  }
  return machine;
}

async function throwIfClusterSettingsDiffer({ dataDir, front, tlsSan, config }: InitOptions, machine: MachineFile): Promise<void> {
  const stored = machine.settings?.cluster;
  if (front !== undefined && virtualIpSettings(front, NEW_CLUSTER_SETTINGS.ports).front !== stored?.front)
    throw alreadySetUpError(machine, "--front");

  const settingsFile = settingsPath(dataDir);
  const storedText = existsSync(settingsFile) ? readText(settingsFile) : undefined;
  const changedFlagError = (flag: string): OperationError =>
    new OperationError("wrongMachineState", alreadySetUpError(machine, flag).message, {
      fix: `edit ${settingsFile} on each master, then: trimast restart --rolling`,
    });
  if (tlsSan && !isDeepStrictEqual(tlsSan, stored?.tlsSan)) throw changedFlagError("--tls-san");
  if (config !== undefined && (await readPortableSettings(config, dataDir)) !== storedText) throw changedFlagError("--config");
}
