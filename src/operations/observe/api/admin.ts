import type { MemberView } from "../../../cluster/members/index.ts";
import { apiAddress, kubeconfigPath } from "../../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../../cluster/settings/index.ts";
import { fixFor } from "../../../cluster/settings/index.ts";
import { findReady, type HttpsOptions, readKubeconfig } from "../../../kube/client/index.ts";
import { parseHostAndPort } from "../../../lib/base/index.ts";
import { OperationError } from "../../base/index.ts";
import { observeWholeCluster, requireClusterFile, throwIfCopyOfRunningCluster } from "../index.ts";

// These functions find an API server, and the administrator's credentials for it, for commands that call the Kubernetes
// API.

/**
 * Returns a master's API URL, or undefined if the cluster serves no API. A master that joined later is not in the spec,
 * so its URL is derived from its client URL and the common API port.
 */
export function getApiUrl({ masters }: ClusterSpec, { name, clientUrl }: MemberView): string | undefined {
  const configuredMaster = masters.find((m) => m.name === name && m.advertiseClientUrls.includes(clientUrl));
  // `apiAddress` prefers the address that all masters share, but this master's own URL is needed here.
  const specWithoutSharedAddress = {};
  if (configuredMaster !== undefined) return apiAddress(specWithoutSharedAddress, configuredMaster);
  const firstApiUrl = masters[0]?.apiUrl;
  return firstApiUrl === undefined || clientUrl === ""
    ? undefined
    : `https://${new URL(clientUrl).hostname}:${parseHostAndPort(firstApiUrl).port}`;
}

export function readAdminClientOptions(dataDir: string): HttpsOptions {
  if (requireClusterFile(dataDir).spec.masters.every((m) => m.apiUrl === undefined))
    throw new OperationError("usage", `no API is served in ${dataDir}`, { fix: fixFor("noApi") });
  // If this data directory is a copy and the original cluster is running, the kubeconfig would connect to the original.
  throwIfCopyOfRunningCluster(dataDir);
  return readKubeconfig(kubeconfigPath(dataDir));
}

/**
 * Returns admin client options for a ready API server, preferably one on this machine. `candidates` restricts the
 * choice of masters.
 */
export async function findAdminClientOptions(dataDir: string, candidates?: readonly MemberView[]): Promise<HttpsOptions> {
  const { spec } = requireClusterFile(dataDir);
  const clientOptions = readAdminClientOptions(dataDir);
  const members = (candidates ?? (await observeWholeCluster(dataDir)).members).filter((m) => m.state !== "removed");
  const findReadyUrl = async (masters: readonly MemberView[]): Promise<string | undefined> => {
    const urls = masters.flatMap((m) => getApiUrl(spec, m) ?? []);
    return (await findReady(urls, clientOptions)).ready;
  };
  // Only members on this machine have the state "running".
  const localMembers = members.filter((m) => m.state === "running");
  const otherMembers = members.filter((m) => m.state !== "running");
  const server = (await findReadyUrl(localMembers)) ?? (await findReadyUrl(otherMembers));
  if (server !== undefined) return { ...clientOptions, server };
  throw new OperationError("unavailable", `no master's API is ready (tried: ${members.map((m) => m.name).join(", ")})`);
}
