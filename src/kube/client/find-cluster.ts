import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { readText } from "../../lib/host/text/index.ts";
import { isObject } from "../meta/index.ts";
import { parseYaml } from "../schema/index.ts";
import type { HttpsOptions } from "./https-options.ts";
import { currentContextOf, inClusterConfig, type KubeconfigFile, readContext, SERVICE_ACCOUNT } from "./kubeconfig.ts";
import { KubeconfigError } from "./kubeconfig-error.ts";

/** The options of `findCluster`. */
export interface ClusterSearch {
  /** If set, only this file is read, and it must exist. */
  readonly kubeconfig?: string | undefined;
  /** Default: the current context. */
  readonly context?: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The directory in which a pod's service account token is mounted. */
  readonly serviceAccount?: string;
}

export interface FoundCluster {
  readonly https: HttpsOptions;
  readonly namespace: string;
}

function readKubeconfig(path: string): KubeconfigFile {
  try {
    const root = parseYaml(readText(path)).value ?? {};
    if (!isObject(root)) throw new Error("it is not a YAML mapping");
    return { root, directory: dirname(resolve(path)) };
  } catch (cause) {
    throw new KubeconfigError(`cannot load the kubeconfig ${path}: ${(cause as Error).message}`, { cause });
  }
}

/**
 * Finds the cluster to connect to, from kubeconfig files or a pod's service account. Follows client-go's rules
 * (tools/clientcmd: loader.go, merged_client_builder.go). Throws KubeconfigError.
 */
export function findCluster({ kubeconfig, context, env, serviceAccount = SERVICE_ACCOUNT }: ClusterSearch): FoundCluster {
  const searchPaths = env["KUBECONFIG"] ? env["KUBECONFIG"].split(delimiter) : [join(env["HOME"] || homedir(), ".kube", "config")];
  const paths = kubeconfig === undefined ? [...new Set(searchPaths)].filter((path) => existsSync(path)) : [kubeconfig];
  const files = paths.map(readKubeconfig);
  const contextName = context || currentContextOf(files);

  const isInPod = env["KUBERNETES_SERVICE_HOST"] && env["KUBERNETES_SERVICE_PORT"] && existsSync(join(serviceAccount, "token"));
  const namespaceFile = join(serviceAccount, "namespace");
  const defaultNamespace = (): string => (isInPod ? readPodNamespace(env, namespaceFile) : "default");

  if (contextName === undefined) {
    if (isInPod) return { https: inClusterConfig(env, serviceAccount), namespace: defaultNamespace() };
    throw new KubeconfigError(
      paths.length === 0
        ? `no cluster is configured: ${searchPaths.join(" and ")} not found, and this is not a pod. Set KUBECONFIG, or start one with \`trimast up\``
        : `no current-context in ${paths.join(" or ")}: pass the option context, or run \`kubectl config use-context\``,
    );
  }
  try {
    const { https, namespace } = readContext(files, contextName);
    return { https, namespace: namespace ?? defaultNamespace() };
  } catch (cause) {
    throw new KubeconfigError(`${(paths.length > 0 ? paths : searchPaths).join(", ")}: ${(cause as Error).message}`, { cause });
  }
}

function readPodNamespace(env: ClusterSearch["env"], namespaceFile: string): string {
  if (env["POD_NAMESPACE"]) return env["POD_NAMESPACE"];
  const mountedNamespace = existsSync(namespaceFile) ? readText(namespaceFile).trim() : "";
  return mountedNamespace || "default";
}
