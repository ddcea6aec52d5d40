import { existsSync, writeFileSync } from "node:fs";
import { type ClusterSpec, findWeakened } from "../../cluster/settings/index.js";
import { type MasterJoinResponse, readUnset, resolveMachineSpec, settingsPath } from "../../master/machine/index.js";
import { OperationError } from "../base/index.js";
import { inTemporaryDirectory } from "../machine/index.js";

// A single master without a security setting (such as encryption at rest or the audit log) would weaken the whole
// cluster, so `trimast join` checks the joining master's settings.

type ClusterSettingsResponse = Pick<MasterJoinResponse, "settings" | "settingsFile" | "specInForce">;

const ABORT_HINT = "The cluster already lists this machine: to give up, run trimast remove NAME on a master";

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
    const { unset = [] } = await readUnset(file);
    const findWeakerThan = (baseline: ClusterSpec): readonly string[] => findWeakened({ previous: baseline, next, file: { unset } });

    // `specInForce` is the effective spec of the responding master. Older versions do not send it.
    const weakerThanCluster = findWeakerThan(
      clusterSettings.specInForce ?? (await resolveMachineSpec(clusterSettings.settings, clusterFile)).spec,
    );
    const disallowed = weakerThanCluster.filter((key) => !(hasOwnFile && PER_MACHINE_KEYS.includes(key)));
    if (disallowed.length > 0)
      throw new OperationError("wrongSettings", `this master would weaken the cluster's ${disallowed.join(", ")}`, {
        fix: hasOwnFile
          ? `update ${ownFile} from that of a master, or delete it to get a copy; then repeat the command. ${ABORT_HINT}`
          : `the master's settings.yaml was edited since its start: undo that, or run trimast restart --rolling there; then repeat the command. ${ABORT_HINT}`,
      });
    const weakerThanCurrent = current === undefined ? [] : findWeakerThan(current);
    if (weakerThanCurrent.length > 0)
      throw new OperationError("wrongSettings", `the cluster's settings would weaken this machine's ${weakerThanCurrent.join(", ")}`, {
        fix: `set that in ${ownFile} on each master; if the loss is intended, add \`unset: [${weakerThanCurrent.join(", ")}]\` to its spec here. ${ABORT_HINT}`,
      });
    return weakerThanCluster.map((key) => `${ownFile} has a wider ${key} than the master at which this machine joins`);
  });
}
