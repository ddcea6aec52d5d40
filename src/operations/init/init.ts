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
  checkSettings,
  chooseMachineSetup,
  type LaunchEvent,
  launchService,
  type MachineSetupOptions,
  runPreflightChecks,
  throwIfPortsInUse,
  throwIfSettingsUnusable,
  throwIfSetupDiffers,
  throwIfUninstalling,
  virtualIpSettings,
} from "../machine/index.js";
import { checkNewSettings } from "../start/index.js";
import type { JoinCommand } from "../tokens/index.js";

export interface InitOptions extends MachineSetupOptions {
  /** The path of a configuration file, which becomes the machine's settings.yaml. */
  readonly config?: string | undefined;
  /** A virtual IP for the API, which moves between the masters. */
  readonly front?: string | undefined;
  /** Extra SANs for the API server's certificate. They must not conflict with the configuration file or an earlier `init`. */
  readonly tlsSan?: ClusterSpec["tlsSan"] | undefined;
  /** The SANs that apply if neither `tlsSan` nor the configuration file has any. */
  readonly defaultTlsSan?: ClusterSpec["tlsSan"] | undefined;
}

/** `founded` means that this run created the cluster, and `foundedEarlier` that it already existed. */
export type InitEvent = Warning | LaunchEvent | { readonly kind: "founded" | "foundedEarlier"; readonly machine: MachineFile };

const NEW_CLUSTER_SETTINGS: MasterSettings = {
  // `loops` lists the control loops that the masters run, such as the scheduler and the controllers.
  cluster: { name: "trimast", loops: LOOPS, seccompDefault: true, store: DEFAULT_STORE },
  ports: MACHINE_LIMITS.PORTS,
  // The kind "cluster" means that the certificates are issued by the cluster's own CAs.
  tls: { client: { kind: "cluster" }, peer: { kind: "cluster" } },
};

/**
 * Implements `trimast init`, like `kubeadm init`: it creates a cluster with this machine as its only master
 * (control-plane node), starts the service, and returns join tokens. It is idempotent: running it again completes an
 * interrupted run, and returns undefined if the cluster was already set up.
 */
export async function initMachine(options: InitOptions, report: Report<InitEvent>): Promise<readonly JoinCommand[] | undefined> {
  const { dataDir, unit } = options;
  const existing = readMachineFile(dataDir);
  // The phase "founding" means that the bootstrap has not completed. If it has written no data yet, start over.
  const canResume =
    existing !== undefined && (existing.phase.kind !== "founding" || hasMemberData(masterDirectory(dataDir, existing.name)));
  const machine = canResume ? await checkRepeatedInit(existing, options, report) : await createMachineFile(options);
  const joinTokens = machine.phase.kind === "founding" ? await bootstrapCluster(dataDir, machine) : undefined;
  report({ kind: joinTokens ? "founded" : "foundedEarlier", machine });
  await launchService({ dataDir, machine, unit }, report);
  return joinTokens;
}

async function createMachineFile(options: InitOptions): Promise<MachineFile> {
  const { dataDir, front, tlsSan = options.defaultTlsSan } = options;
  const setup = chooseMachineSetup(options);
  const cluster = {
    ...NEW_CLUSTER_SETTINGS.cluster,
    ...(front !== undefined && virtualIpSettings(front, NEW_CLUSTER_SETTINGS.ports)),
    ...omitUndefined({ tlsSan }),
  };
  const settings = { ...NEW_CLUSTER_SETTINGS, cluster };
  const text = options.config === undefined ? undefined : await readPortableSettings(options.config, dataDir);
  const effective = await withSettingsFile(settings, options.config ?? settingsPath(dataDir));
  // `front` is the API address that all masters share. `holdFront` makes it a virtual IP that they assign themselves.
  if (options.front !== undefined && (effective.cluster.front !== settings.cluster.front || !effective.cluster.holdFront))
    throw new OperationError("wrongValue", `--front and ${options.config} both set the shared address`, { fix: "leave one of them out" });
  if (options.tlsSan !== undefined && !isDeepStrictEqual(effective.cluster.tlsSan, settings.cluster.tlsSan))
    throw new OperationError("wrongValue", `--tls-san and ${options.config} both set tlsSan`, { fix: "leave one of them out" });
  const master = buildMasterSpec(effective, setup.name, setup.address);
  throwIfSettingsUnusable({ ...effective.cluster, masters: [master] });
  await runPreflightChecks(dataDir, setup, options.unit);
  await throwIfPortsInUse(master);
  await checkNewSettings({ ...effective.cluster, masters: [master] }, undefined);
  const machine = writeMachineFile(dataDir, {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "founding" },
    role: "master",
    ...setup,
    settings,
  });
  if (text !== undefined) replaceFile(settingsPath(dataDir), text);
  return machine;
}

/**
 * Reads the configuration file, and rejects relative paths, because the text is copied into each master's data
 * directory.
 */
async function readPortableSettings(file: string, dataDir: string): Promise<string> {
  const [atOriginalPath, atTargetPath] = [await readSettingsFile(file), await readSettingsFile(file, settingsPath(dataDir))];
  if (isDeepStrictEqual(atOriginalPath, atTargetPath)) return readText(file);
  throw new OperationError("wrongSettings", `${file} has relative paths, and is copied to each master`, { fix: "write absolute paths" });
}

/** Checks that a repeated `trimast init` is consistent with the machine's existing setup, and throws otherwise. */
async function checkRepeatedInit(machine: MachineFile, options: InitOptions, report: Report<Warning>): Promise<MachineFile> {
  const { dataDir } = options;
  const { phase, role, name, token } = machine;
  if (phase.kind === "recovering")
    throw new OperationError("wrongMachineState", `the recovery of ${name} has not finished`, { fix: "trimast recover" });
  throwIfUninstalling(machine);
  // The token ID is empty if this machine created the cluster, and a later `trimast join` on it was never accepted.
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
  // The interrupted run may have stored objects already, so check that settings.yaml has not been weakened since.
  if (phase.kind === "founding") for (const text of await checkSettings(dataDir, machine)) report({ kind: "warning", text });
  return machine;
}
