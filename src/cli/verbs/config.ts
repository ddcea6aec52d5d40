import { getClusterNameOfDirectory, type MasterSettings, readClusterFile, readMachineFile } from "../../cluster/directory/index.ts";
import {
  type ClusterSpec,
  effectiveKeys,
  flagName,
  formatEffectiveValue,
  nameInFile,
  readFlagOrEnv,
  SettingsRefused,
} from "../../cluster/settings/index.ts";
import { resolveMachineSpec, settingsPath } from "../../master/machine/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import {
  type ClusterFlags,
  hasConfigOrMastersOption,
  type ResolvedSettings,
  readRequestedCluster,
  resolveMasterSettings,
  resolveUpSettings,
} from "../settings.ts";
import { paint, table } from "../style.ts";
import { printWarnings } from "../warnings.ts";

export interface ConfigFlags extends ClusterFlags {
  readonly dataDir?: string;
  readonly showOrigin?: boolean;
  readonly output?: string;
}

/** Prints the settings that the next start would have, and where each comes from. */
export async function configPrint(flags: ConfigFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const { spec, origins, origin, warnings } = await nextStart(dataDir, flags);
  printWarnings(warnings, out);
  const keys = effectiveKeys(spec);
  if (flags.output === "json") {
    // The fields of the file, or of the directory, stay for programs that read them.
    const settings = Object.fromEntries(keys.map(({ key, value }) => [key, value]));
    const { spec: requested } = await readRequestedCluster(flags, readClusterFile(dataDir));
    out.print(JSON.stringify({ ...requested, settings }, undefined, 2));
    return EXIT.done;
  }
  const named = readFlagOrEnv(flags.config, "config", process.env) ?? readFlagOrEnv(flags.masters, "masters", process.env);
  const file = `${named !== undefined ? "file" : readClusterFile(dataDir) ? "data directory" : "default"} (${origin})`;
  const sourceOf = (key: string): string => {
    const [, from = "file"] = Object.entries(origins).find(([setting]) => nameInFile(setting) === key.split(".")[0]) ?? [];
    const flag = `environment (${readFlagOrEnv(undefined, flagName(key), process.env)?.from})`;
    return { flag, file, chosen: "data directory", unknown: "data directory (origin unknown)", default: "default" }[from];
  };
  const chosen = readFlagOrEnv(flags.dataDir, "data-dir", process.env);
  const rows = [
    ["dataDir", dataDir, chosen ? `${chosen.origin} (${chosen.from})` : "default"],
    ...keys.map((row) => [row.key, formatEffectiveValue(row), row.isDefault ? "default" : sourceOf(row.key)]),
  ];
  out.print(
    table(rows.map(([key = "", value = "", from = ""]) => (flags.showOrigin ? [key, value, paint(out.style, "dim", from)] : [key, value]))),
  );
  return EXIT.done;
}

async function nextStart(dataDir: string, flags: ConfigFlags): Promise<ResolvedSettings> {
  const stored = readClusterFile(dataDir);
  const founded = readMachineFile(dataDir)?.settings;
  if (stored && founded && !hasConfigOrMastersOption(flags)) return nextStartOfMachine(settingsPath(dataDir), founded, stored.spec);
  const typed = getClusterNameOfDirectory(dataDir) === undefined ? flags : { ...flags, ports: "auto" };
  try {
    return await (stored?.startedBy === "master" && hasConfigOrMastersOption(flags) ? resolveMasterSettings : resolveUpSettings)(
      typed,
      founded ? undefined : stored,
    );
  } catch (error) {
    if (!(error instanceof SettingsRefused)) throw error;
    const alone = await resolveUpSettings(typed, undefined);
    return { ...alone, warnings: [`shown for a new cluster; ${dataDir} would refuse this: ${error.message}`] };
  }
}

async function nextStartOfMachine(file: string, founded: MasterSettings, last: ClusterSpec): Promise<ResolvedSettings> {
  const { masters } = last;
  try {
    return { ...(await resolveMachineSpec(founded, file, { masters, previousSpec: last })), origin: file };
  } catch (error) {
    if (!(error instanceof SettingsRefused)) throw error;
    const refusal = `the next start would be refused: ${error.message}${error.fix === undefined ? "" : `   fix: ${error.fix}`}`;
    const unguarded = await resolveMachineSpec(founded, file, { masters });
    return { ...unguarded, origin: file, warnings: [refusal, ...unguarded.warnings] };
  }
}
