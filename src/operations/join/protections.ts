import { existsSync, writeFileSync } from "node:fs";
import { type ClusterSpec, findWeakened } from "../../cluster/settings/index.js";
import { type MasterJoinResponse, readIntendedRemovals, resolveMachineSpec, settingsPath } from "../../master/machine/index.js";
import { OperationError } from "../base/index.js";
import { inTemporaryDirectory } from "../machine/index.js";

// A single master without a security setting (such as encryption at rest or the audit log) would weaken the whole
// cluster, so `trimast join` checks the joining master's settings.

/**
 * The settings that an existing master sends to the joining one: the cluster's initial `settings`, the text of its settings.yaml
 * (`settingsFile`), which overrides them, and the spec that it is running with (`specInForce`).
 */
type ClusterSettingsResponse = Pick<MasterJoinResponse, "settings" | "settingsFile" | "specInForce">;

const ABORT_HINT = "The cluster already lists this machine. To cancel the join, run trimast remove NAME on a master";

/** Each machine may grant access to its own users, host names and origins. */
const PER_MACHINE_KEYS = ["allowedUsers", "allowedHosts", "allowedOrigins"];

/**
 * Throws if this master's settings after joining would be less secure than the cluster's, or than its own `current`
 * ones. The machine's existing settings.yaml may be outdated, so omitting a setting is not enough to drop it: it must
 * be listed in `spec.unset`. Returns warnings, and has no side effects.
 */
export function checkSecuritySettingsForJoin(
  dataDir: string,
  clusterSettings: ClusterSettingsResponse,
  current: ClusterSpec | undefined,
): Promise<readonly string[]> {
  return inTemporaryDirectory("trimast-join-", async (directory) => {
    const [ownFile, clusterFile] = [settingsPath(dataDir), settingsPath(directory)];
    if (clusterSettings.settingsFile !== undefined) writeFileSync(clusterFile, clusterSettings.settingsFile);
    const hasOwnFile = existsSync(ownFile);
    const file = hasOwnFile ? ownFile : clusterFile;
    const next = (await resolveMachineSpec(clusterSettings.settings, file)).spec;
    const { unset = [] } = await readIntendedRemovals(file);
    const findWeakerThan = (baseline: ClusterSpec): readonly string[] => findWeakened({ previous: baseline, next, file: { unset } });

    // Older versions do not send `specInForce`, so it is then computed from the other two fields.
    const weakerThanCluster = findWeakerThan(
      clusterSettings.specInForce ?? (await resolveMachineSpec(clusterSettings.settings, clusterFile)).spec,
    );
    const disallowed = weakerThanCluster.filter((key) => !(hasOwnFile && PER_MACHINE_KEYS.includes(key)));
    if (disallowed.length > 0)
      throw new OperationError("wrongSettings", `this master would weaken the cluster's ${disallowed.join(", ")}`, {
        fix: hasOwnFile
          ? `update ${ownFile} to match an existing master's file, or delete it so that the cluster's file is copied; then repeat the command. ${ABORT_HINT}`
          : `the master's settings.yaml was edited after the master started: undo the edit, or run trimast restart --rolling there; then repeat the command. ${ABORT_HINT}`,
      });
    const weakerThanCurrent = current === undefined ? [] : findWeakerThan(current);
    if (weakerThanCurrent.length > 0)
      throw new OperationError("wrongSettings", `the cluster's settings would weaken this machine's ${weakerThanCurrent.join(", ")}`, {
        fix: `add these settings to ${ownFile} on each master; if the loss is intended, add \`unset: [${weakerThanCurrent.join(", ")}]\` to its spec here. ${ABORT_HINT}`,
      });
    return weakerThanCluster.map((key) => `${ownFile} allows more in ${key} than the master through which this machine joins`);
  });
}
