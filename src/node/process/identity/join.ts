import { connect } from "node:net";
import { RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, readKubeconfig } from "../../../kube/client/index.ts";
import { parseHostAndPort } from "../../../lib/base/index.ts";
import { withClient } from "../with-client.ts";

/** How long the first connection to the API may take. */
const CONNECT_MS_MAX = 10_000;

/** This machine as a cluster elsewhere sees it. */
export interface Place {
  /** The number of the first node that the cluster does not have. */
  readonly first: number;
  /** From which this machine reaches the API; undefined: the API is on this machine. */
  readonly address: string | undefined;
}

/** Rejects when the API cannot be reached, or does not let this kubeconfig list nodes. */
export async function findPlace(kubeconfig: string): Promise<Place> {
  const access = readKubeconfig(kubeconfig);
  const address = await ownAddress(new URL(access.server));
  const { items } = await withClient(access, "trimast", (client) => client.resource<ApiObject>(RESOURCES.nodes).listAll());
  const numbers = items.map((node) => Number(/^node-(\d{1,9})$/.exec(node.metadata.name ?? "")?.[1] ?? 0));
  return { first: Math.max(0, ...numbers) + 1, address };
}

function ownAddress(server: URL): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const socket = connect(parseHostAndPort(server));
    socket.setTimeout(CONNECT_MS_MAX, () => socket.destroy(new Error(`${server.host} does not answer`)));
    socket.once("error", reject);
    socket.once("connect", () => {
      const { localAddress = "" } = socket;
      socket.destroy();
      resolve(/^(127\.|::1$|::ffff:127\.)/.test(localAddress) ? undefined : localAddress);
    });
  });
}
