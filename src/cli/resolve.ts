import { defaultDataDir, isMachineDirectory } from "../cluster/directory/index.ts";
import { readFlagOrEnv } from "../cluster/settings/index.ts";
import { resolveIfOutsideCwd } from "../lib/host/folders/index.ts";
import { CliError } from "./errors.ts";
import { directoryOf } from "./which-cluster.ts";

type Env = Readonly<Record<string, string | undefined>>;

export const dataDirOf = (flag: string | undefined, env: Env): string => resolveIfOutsideCwd(chosenDataDir(flag, env) ?? defaultDataDir());

/** Returns the data directory for a command that starts, stops or deletes a cluster itself. It refuses a directory that belongs to a service. */
export function resolveNonServiceDataDir(flag: string | undefined, env: Env): string {
  const dataDir = dataDirOf(flag, env);
  if (!isMachineDirectory(dataDir)) return dataDir;
  throw new CliError("TE1001", `${dataDir} belongs to the service of trimast init or join`, {
    fix: "systemctl start trimast, systemctl stop trimast, or trimast uninstall; for a second cluster, name another --data-dir",
  });
}

export function chosenDataDir(flag: string | undefined, env: Env): string | undefined {
  const directory = readFlagOrEnv(flag, "data-dir", env);
  const name = readFlagOrEnv(undefined, "name", env);
  return directory?.value ?? (name && directoryOf(name.value, name.from));
}
