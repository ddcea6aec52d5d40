import type { HttpsOptions } from "../../kube/client/index.js";
import type { Mirror } from "../images/index.js";

/**
 * The masters serve images: those that are named after the address of any master, and, before any other registry is asked, those that people pushed
 * for it. A node shows the certificate or token that it has for the API.
 */
export function clusterMirrors(access: HttpsOptions): (registry: string) => readonly Mirror[] {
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
