import type { HttpsOptions } from "../../kube/client/index.ts";
import type { RegistryEndpoint } from "../images/index.ts";

/**
 * The masters serve the images that are named after any master's address. They also mirror other registries, for images that users pushed
 * under those names. A node authenticates with its certificate or token for the API.
 */
export function clusterMirrors(access: HttpsOptions): (registry: string) => readonly RegistryEndpoint[] {
  const { server, token } = access;
  // Each node's kubeconfig may name another master, and an image has one name for all nodes.
  const isMaster = (registry: string): boolean => (access.servers?.all ?? [server]).some((one) => new URL(one).host === registry);
  const url = (): string => access.servers?.current ?? server;
  return (registry) => [{ url: url(), tls: tlsIn(access), isRegistry: isMaster(registry), ...(token === undefined ? {} : { token }) }];
}
/** Asked each time: the certificate may have been renewed. */
const tlsIn = ({ ca, cert, key }: HttpsOptions) => ({
  ...(ca === undefined ? {} : { ca }),
  ...(cert === undefined ? {} : { cert }),
  ...(key === undefined ? {} : { key }),
});
