import { existsSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { FileNotText, readText } from "../../lib/host/text/index.ts";
import { ConfigError } from "./error.ts";
import type { FileSettings } from "./parse.ts";
import type { ClusterSpec, MasterSpec } from "./spec.ts";
import { DEFAULT_STORE } from "./store-keys.ts";

export const SHIPPED = { 1: "one-master.yaml", 3: "three-masters.yaml", 5: "five-masters.yaml" } as const;
export type MastersCount = keyof typeof SHIPPED;
export const isMastersCount = (n: number): n is MastersCount => n in SHIPPED;

export const CLUSTER_NAMES = { 1: "one-master", 3: "three-masters", 5: "five-masters" } as const;

/** What cluster-configs/*.yaml say, without reading YAML: a start must not wait for a parser. test/cluster/config.test.ts holds the two
 *  equal. */
export function defaultClusterSpec(count: MastersCount): ClusterSpec {
  return {
    name: CLUSTER_NAMES[count],
    front: "https://127.0.0.1:6443",
    masters: Array.from({ length: count }, (_, i) => shippedMaster(i)),
    store: DEFAULT_STORE,
  };
}

function shippedMaster(i: number): MasterSpec {
  const prefix = i === 0 ? "" : String(i + 1);
  const client = [`http://127.0.0.1:${prefix}2379`];
  const peer = [`http://127.0.0.1:${prefix}2380`];
  const urls = { clientUrls: client, advertiseClientUrls: client, peerUrls: peer, advertisePeerUrls: peer };
  return { name: `m${i + 1}`, ...urls, apiUrl: `https://127.0.0.1:${i + 1}6443` };
}

/** The package's folder of configurations, from wherever this code was bundled to. */
export function defaultConfigPath(count: MastersCount): string {
  for (let at = import.meta.dirname; ; at = dirname(at)) {
    const path = join(at, "cluster-configs", SHIPPED[count]);
    if (existsSync(path) || dirname(at) === at) return path;
  }
}

/** Returns the package's file for a path such as `cluster-configs/five-masters.yaml`, unless the user has a folder of that name. */
export function resolveConfigPath(path: string): string {
  const count = ([1, 3, 5] as const).find((each) => normalize(path) === join("cluster-configs", SHIPPED[each]));
  return count === undefined || existsSync("cluster-configs") ? path : defaultConfigPath(count);
}

/** Reads a configuration file; the YAML reader is loaded only here. */
export async function readClusterConfig(file: string, defaultMasters?: readonly MasterSpec[]): Promise<ClusterSpec> {
  const text = readConfigText(file);
  return (await import("./parse.ts")).parseClusterConfig(text, file, defaultMasters);
}

/** Reads a configuration that names no masters. Relative paths in it are resolved beside `place`. */
export async function readSettingsFile(file: string, place = file): Promise<FileSettings> {
  const text = readConfigText(file);
  return (await import("./parse.ts")).parseSettings(text, { file, place });
}

function readConfigText(file: string): string {
  try {
    return readText(file);
  } catch (error) {
    if (error instanceof FileNotText) throw new ConfigError(file, { line: error.line, col: 1 }, error.reason);
    throw new ConfigError(file, { line: 1, col: 1 }, `cannot be read: ${(error as Error).message}`);
  }
}
