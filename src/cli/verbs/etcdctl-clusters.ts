// Finds the cluster for an etcdctl command line that names no endpoints.
import { TEMPORARY_CLUSTER_VARIABLE } from "../../cluster/settings/index.ts";
import { CommandFailure, type Environment, type LocalCluster } from "../../compat/etcdctl/index.ts";
import { errorText } from "../error-text.ts";
import { toCliError } from "../errors.ts";
import { PLAIN } from "../style.ts";
import { directoryOf } from "../which-cluster.ts";

/** This is etcdctl's exit code for a general error. */
const FAILED = 1;

export async function findTemporaryCluster(): Promise<LocalCluster | undefined> {
  if (!process.env[TEMPORARY_CLUSTER_VARIABLE]) return undefined;
  const { readTls } = await import("../../operations/store-tls/index.ts");
  const fileOf = (name: string) => ({ value: process.env[name] || undefined, from: name });
  const tls = readTls({ ca: fileOf("ETCD_CACERT"), cert: fileOf("ETCD_CERT"), key: fileOf("ETCD_KEY") });
  return {
    endpoints: (process.env["ETCD_ENDPOINTS"] ?? "").split(",").filter((url) => url !== ""),
    optionsFor: (endpoints) => ({ endpoints, ignoreProxy: true, ...(tls && { tls }) }),
  };
}

type Choice = Parameters<NonNullable<Environment["findCluster"]>>[0];

export async function findCluster({ name, dataDir }: Choice, args: readonly string[]): Promise<LocalCluster | undefined> {
  const { createClientOptionsFactory, hasNoTarget, resolveStoreEndpoints } = await import("../store-target.ts");
  try {
    const directory = name === undefined ? dataDir : directoryOf(name);
    const flags = directory === undefined ? {} : { dataDir: directory };
    if (hasNoTarget(flags)) return undefined;
    return { endpoints: resolveStoreEndpoints(flags), optionsFor: createClientOptionsFactory(flags) };
  } catch (error) {
    throw new CommandFailure(FAILED, errorText(PLAIN, toCliError(error), ["etcdctl", ...args]));
  }
}
