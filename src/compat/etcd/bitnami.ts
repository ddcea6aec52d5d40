import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { readSecretFile } from "../../lib/host/text/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { type Env, type EtcdSettings, flagKind } from "./flags.ts";
import type { StartContext } from "./initial-cluster.ts";
import { dataDirOf } from "./member-config.ts";

// Bitnami's image runs a script before etcd, which has variables and defaults of its own. If only the image of a compose file is swapped,
// that script is gone. This module keeps such a member from starting empty, unreachable or unprotected.

const VOLUME = "/bitnami/etcd";
const DATA_DIR = `${VOLUME}/data`;
const CONFIG_FILE = "/opt/bitnami/etcd/conf/etcd.yaml";

const VARIABLES = ["ALLOW_NONE_AUTHENTICATION", "ETCD_ROOT_PASSWORD", "ETCD_ROOT_PASSWORD_FILE"];

/** The script exports this variable. If it has started the member, it has applied its settings, and enables authentication itself. */
const isStartedByScript = (env: Env): boolean => Boolean(env["BITNAMI_ROOT_DIR"]);
const isYes = (value: string | undefined): boolean => /^(1|yes|true)$/i.test(value ?? "");

/** Returns the password that the user root is to get. As in Bitnami's script, the file takes precedence. */
export function readRootPassword(env: Env): string | undefined {
  if (isStartedByScript(env)) return undefined;
  const file = env["ETCD_ROOT_PASSWORD_FILE"];
  const password = file ? readPasswordFile(file) : env["ETCD_ROOT_PASSWORD"] || undefined;
  const allowsNone = env["ALLOW_NONE_AUTHENTICATION"];
  if (password === undefined && allowsNone && !isYes(allowsNone))
    throw new OperationError("wrongValue", "ALLOW_NONE_AUTHENTICATION requires authentication, but ETCD_ROOT_PASSWORD is not set", {
      fix: "set ETCD_ROOT_PASSWORD or ETCD_ROOT_PASSWORD_FILE, or remove ALLOW_NONE_AUTHENTICATION",
    });
  return password;
}

function readPasswordFile(file: string): string {
  try {
    return readSecretFile(file);
  } catch (error) {
    const fix = "name a readable file that holds the password";
    throw new OperationError("wrongValue", `ETCD_ROOT_PASSWORD_FILE ${(error as Error).message}`, { fix });
  }
}

interface Surroundings extends StartContext {
  readonly env: Env;
  /** With a configuration file, no variable sets a flag, as in etcd. */
  readonly hasConfigFile: boolean;
  readonly exists?: (path: string) => boolean;
}

/** Throws if the member would overlook data or settings that Bitnami's script would have given it. */
export function checkBitnamiSetup(settings: EtcdSettings, { env, hasConfigFile, hasData, log, exists = existsSync }: Surroundings): void {
  if (isStartedByScript(env)) return;
  if (!hasConfigFile) throwIfSettingsOverlooked(env, exists);
  if (!hasData && isYes(env["ETCD_START_FROM_SNAPSHOT"]))
    throw new OperationError("etcdFlagUnsupported", "ETCD_START_FROM_SNAPSHOT is not supported, and the member would start empty", {
      fix: "restore the snapshot into the data directory first, as in docs/store/replacing-etcd.md; or remove the variable",
    });

  const hasVolume = exists(VOLUME);
  const variable = VARIABLES.find((name) => env[name]);
  if (!hasVolume && variable === undefined) return;
  const missing = [
    ...(settings.get("data-dir") ? [] : [`ETCD_DATA_DIR=${hasVolume || exists(dirname(VOLUME)) ? DATA_DIR : dataDirOf(settings)}`]),
    ...(settings.get("listen-client-urls") ? [] : ["ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379"]),
  ];
  if (missing.length === 0) return;
  const needsAdvertising = !settings.get("listen-client-urls") && !settings.get("advertise-client-urls");
  const lines = [...missing, ...(needsAdvertising ? ["ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379"] : [])];
  const what = `${hasVolume ? VOLUME : variable} suggests a setup for Bitnami's image, whose data directory and client address are not the defaults here`;
  // A member that has run here keeps running, because clients may have used its data.
  if (hasData) return log.warn(what, { "data-dir": dataDirOf(settings), fix: "set --data-dir and --listen-client-urls explicitly" });
  throw new OperationError("wrongSettings", what, { fix: `set these explicitly, for example: ${lines.join(" ")}` });
}

/** These settings may be certificates or the data directory. The script turns them into etcd's own. */
function throwIfSettingsOverlooked(env: Env, exists: (path: string) => boolean): void {
  for (const [variable, value] of Object.entries(env)) {
    const replacement = value ? toEtcdVariable(variable) : undefined;
    if (replacement !== undefined)
      throw new OperationError("etcdFlagUnsupported", `${variable} is a variable of Bitnami's image, and is not supported`, {
        fix: `set ${replacement} instead`,
      });
  }
  if (exists(CONFIG_FILE))
    throw new OperationError("wrongSettings", `Bitnami's image would read ${CONFIG_FILE}, but this member does not`, {
      fix: `set ETCD_CONFIG_FILE=${CONFIG_FILE}, or remove that file`,
    });
}

const isFlag = (suffix: string): boolean => flagKind(suffix.toLowerCase().replaceAll("_", "-")) !== undefined;

/** Translates ETCD_CFG_NAME, which sets a key of the configuration file, and ETCD_NAME_FILE, which names a file with the value. */
function toEtcdVariable(variable: string): string | undefined {
  if (!variable.startsWith("ETCD_") || isFlag(variable.slice("ETCD_".length))) return undefined;
  const key = /^ETCD_CFG_(\w+)$/.exec(variable)?.[1]?.replace(/(^|^PEER_|^CLIENT_)CA_FILE$/, "$1TRUSTED_CA_FILE");
  const candidates = key === undefined ? [/^ETCD_(\w+)_FILE$/.exec(variable)?.[1]] : [key, key.replace(/^CLIENT_/, "")];
  const flag = candidates.find((candidate) => candidate !== undefined && isFlag(candidate));
  return flag && `ETCD_${flag}`;
}
