import { existsSync, writeFileSync } from "node:fs";
import { type ClusterSpec, findWeakened } from "../../cluster/settings/index.ts";
import { type MasterJoinResponse, readIntendedRemovals, resolveMachineSpec, settingsPath } from "../../master/machine/index.ts";
import { OperationError } from "../base/index.ts";
import { inTemporaryDirectory } from "../machine/index.ts";

// `trimast join` adds a master (control-plane process) to a cluster. A single master that lacks a security setting, such as encryption at
// rest or the audit log, would weaken the whole cluster. This module therefore computes the spec (the effective settings) that the
// joining master would run with. It compares that spec with the cluster's, and with the machine's current spec if there is one.

/** An existing master sends the cluster's initial settings, the text of its own settings.yaml, and the spec that it is running with. */
type ClusterSettingsResponse = Pick<MasterJoinResponse, "settings" | "settingsFile" | "specInForce">;

const ABORT_HINT = "The cluster already lists this machine. To cancel the join, run trimast remove NAME on a master";

/** Each machine may grant access to its own users, host names and origins. */
const PER_MACHINE_KEYS = ["allowedUsers", "allowedHosts", "allowedOrigins"];

/** Throws if this master's settings after joining would be less secure than the cluster's or than its current ones. Returns warnings. */
export function checkSecuritySettingsForJoin(
  dataDir: string,
  response: ClusterSettingsResponse,
  currentSpec: ClusterSpec | undefined,
): Promise<readonly string[]> {
  return inTemporaryDirectory("trimast-join-", async (temporaryDir) => {
    // A master's spec is the cluster's initial settings, overridden by a settings.yaml.
    const resolveSpec = async (file: string): Promise<ClusterSpec> => (await resolveMachineSpec(response.settings, file)).spec;

    // The joining master keeps its own settings.yaml if it has one, and otherwise uses the one that the cluster has sent.
    const ownFile = settingsPath(dataDir);
    const receivedFile = settingsPath(temporaryDir);
    if (response.settingsFile !== undefined) writeFileSync(receivedFile, response.settingsFile);
    const hasOwnFile = existsSync(ownFile);
    const nextFile = hasOwnFile ? ownFile : receivedFile;
    const nextSpec = await resolveSpec(nextFile);

    // A security setting may be dropped on purpose, by listing it in the file's `spec.unset`. Merely omitting the setting is not enough,
    // because the file may just be outdated.
    const { unset = [] } = await readIntendedRemovals(nextFile);
    const findKeysWeakerThan = (previous: ClusterSpec): readonly string[] => findWeakened({ previous, next: nextSpec, file: { unset } });

    // A master that cannot read its cluster.json does not send the spec that it runs with.
    const clusterSpec = response.specInForce ?? (await resolveSpec(receivedFile));
    const weakerThanCluster = findKeysWeakerThan(clusterSpec);
    const exemptKeys = hasOwnFile ? PER_MACHINE_KEYS : [];
    const disallowed = weakerThanCluster.filter((key) => !exemptKeys.includes(key));
    if (disallowed.length > 0) throw weakensClusterError(disallowed, ownFile, hasOwnFile);

    const weakerThanCurrent = currentSpec === undefined ? [] : findKeysWeakerThan(currentSpec);
    if (weakerThanCurrent.length > 0) throw weakensMachineError(weakerThanCurrent, ownFile);

    // Only the exempt keys remain at this point.
    return weakerThanCluster.map((key) => `${ownFile} allows more in ${key} than the master through which this machine joins`);
  });
}

function weakensClusterError(keys: readonly string[], ownFile: string, hasOwnFile: boolean): OperationError {
  const advice = hasOwnFile
    ? `update ${ownFile} to match an existing master's file, or delete it so that the cluster's file is copied`
    : "the master's settings.yaml was edited after the master started: undo the edit, or run trimast restart --rolling there";
  return new OperationError("wrongSettings", `this master would weaken the cluster's ${keys.join(", ")}`, {
    fix: `${advice}; then repeat the command. ${ABORT_HINT}`,
  });
}

function weakensMachineError(keys: readonly string[], ownFile: string): OperationError {
  const keyList = keys.join(", ");
  const alternative = `if the loss is intended, add \`unset: [${keyList}]\` to its spec here`;
  return new OperationError("wrongSettings", `the cluster's settings would weaken this machine's ${keyList}`, {
    fix: `add these settings to ${ownFile} on each master; ${alternative}. ${ABORT_HINT}`,
  });
}
