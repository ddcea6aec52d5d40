import { existsSync, readFileSync } from "node:fs";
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
} from "../../cluster/directory/index.js";
import { type ClusterSpec, DEFAULT_STORE, LOOPS, readSettingsFile } from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { readText } from "../../lib/host/text/index.js";
import { buildMasterSpec, MACHINE_LIMITS, settingsPath, withSettingsFile } from "../../master/machine/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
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
} from "../machine/index.js";
import { validateNewlyReferencedFiles } from "../start/index.js";
import type { JoinCommand } from "../tokens/index.js";

// A master is a control-plane machine. Its settings have two layers: the initial settings, which `init` stores in machine.json, and the
// operator's settings.yaml, which overrides them. Both files are in the data directory.
//
// Two settings describe the API address that all masters share. `front` is its URL. If `holdFront` is true, its host is a virtual IP
// that the masters assign to one of their own machines, as kube-vip does.

export interface InitOptions extends MachineSetupOptions {
  /** The path of a configuration file, which becomes the machine's settings.yaml. */
  readonly config?: string | undefined;
  /** The value of --front: a virtual IP for the API. It sets both `front` and `holdFront`. */
  readonly front?: string | undefined;
  /** Extra SANs for the API server's certificate. They must not conflict with the configuration file or an earlier `init`. */
  readonly tlsSan?: ClusterSpec["tlsSan"] | undefined;
}

/** The event is "founded" if this run has created the cluster, and "foundedEarlier" if the cluster already existed. */
export type InitEvent = Warning | LaunchEvent | { readonly kind: "founded" | "foundedEarlier"; readonly machine: MachineFile };

const NEW_CLUSTER_SETTINGS: MasterSettings = {
  // `loops` lists the control loops that the masters run, such as the scheduler and the controllers.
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
  const { dataDir, unit: systemdUnit } = options;
  const existing = readMachineFile(dataDir);
  // machine.json records how far the setup has got. The phase is "founding" while the new cluster is being bootstrapped. If an earlier
  // run was interrupted in that phase before it had written any etcd data, start over.
  const keepsExistingSetup =
    existing !== undefined && (existing.phase.kind !== "founding" || hasMemberData(masterDirectory(dataDir, existing.name)));
  const machine = keepsExistingSetup ? await checkRepeatedInit(existing, options, report) : await createMachineFile(options);
  const joinCommands = machine.phase.kind === "founding" ? await bootstrapCluster(dataDir, machine) : undefined;
  report({ kind: joinCommands ? "founded" : "foundedEarlier", machine });
  await launchService({ dataDir, machine, unit: systemdUnit }, report);
  return joinCommands;
}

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
  // Reject a configuration file that overrides the value of an explicit flag.
  if (
    options.front !== undefined &&
    (effectiveSettings.cluster.front !== initialSettings.cluster.front || !effectiveSettings.cluster.holdFront)
  )
    throw new OperationError("wrongValue", `--front and ${options.config} both set the shared API address`, {
      fix: "leave one of them out",
    });
  if (options.tlsSan !== undefined && !isDeepStrictEqual(effectiveSettings.cluster.tlsSan, initialSettings.cluster.tlsSan))
    throw new OperationError("wrongValue", `--tls-san and ${options.config} both set tlsSan`, { fix: "leave one of them out" });
  const master = buildMasterSpec(effectiveSettings, setup.name, setup.address);
  // Check that this machine can assign the virtual IP, and has the files that the settings refer to.
  throwIfSettingsUnusable({ ...effectiveSettings.cluster, masters: [master] });
  await runPreflightChecks(dataDir, setup, options.unit);
  await throwIfPortsInUse(master);
  // A new cluster has no previous settings, so every file that the settings refer to counts as new, and is validated.
  await validateNewlyReferencedFiles({ ...effectiveSettings.cluster, masters: [master] }, /* previous */ undefined);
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
  // A machine that was added with `trimast join` has a token in machine.json, and must not run `init`. A token with an empty ID does
  // not count. It is a placeholder that `trimast join` writes on the machine that created the cluster, until the join is accepted.
  const hasUsedJoinToken = token !== undefined && token.id !== "";
  if (hasUsedJoinToken && phase.kind !== "founding")
    throw new OperationError(
      "wrongMachineState",
      `this machine ${phase.kind === "ready" ? "has joined" : "is joining"} a cluster as the ${role} ${name}`,
    );
  throwIfSetupDiffers(options, machine);
  if (options.front !== undefined && virtualIpSettings(options.front, NEW_CLUSTER_SETTINGS.ports).front !== machine.settings?.cluster.front)
    throw alreadySetUpError(machine, "--front");
  const storedSettingsText = existsSync(settingsPath(dataDir)) ? readFileSync(settingsPath(dataDir), "utf8") : undefined;
  const hasOtherTlsSan = options.tlsSan && !isDeepStrictEqual(options.tlsSan, machine.settings?.cluster.tlsSan);
  if (hasOtherTlsSan || (options.config !== undefined && (await readPortableSettings(options.config, dataDir)) !== storedSettingsText))
    throw new OperationError("wrongMachineState", alreadySetUpError(machine, hasOtherTlsSan ? "--tls-san" : "--config").message, {
      fix: `edit ${settingsPath(dataDir)} on each master, then: trimast restart --rolling`,
    });
  await runPreflightChecks(dataDir, machine, options.unit);
  // The interrupted run may have stored objects already, so check that no security setting, such as encryption at rest, has been
  // removed from settings.yaml since.
  if (phase.kind === "founding") for (const text of await validateMachineSettingsFile(dataDir, machine)) report({ kind: "warning", text });
  return machine;
}
