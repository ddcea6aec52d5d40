// This is the entry point `trimast/client`, for programs that call a Kubernetes API server, such as tools, tests and
// operators.
import { findCluster, httpsTransport, RestClient } from "../../kube/client/index.ts";
import { readers } from "../../store/etcd/checked/index.ts";

export type * from "../../kube/api/index.ts";
/**
 * All generated API types as a namespace. The top-level exports `DeleteOptions`, `Lease` and `ObjectReference` are the client's own
 * types, so the API types with those names are available only here, for example as `kinds.Lease`.
 */
export type * as kinds from "../../kube/api/index.ts";
// `UNSTORED` lists the built-in resources that the API server serves but never stores, such as SelfSubjectReviews.
export { RESOURCES, resource, UNSTORED } from "../../kube/api/index.ts";
export type { DeleteOptions, Lease, ObjectReference } from "../../kube/client/index.ts";
export * from "../../kube/client/public/index.ts";
export { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.ts";

export interface ConnectOptions {
  /** The path of the one kubeconfig to read. */
  readonly kubeconfig?: string | undefined;
  /** Default: the current context. */
  readonly context?: string | undefined;
  /** Its first word is used as the field manager for the client's writes. */
  readonly userAgent?: string | undefined;
}

/** Validates an optional string that must not be empty. */
const readOptionalName = readers.withDefault(
  (value, path) => readers.requireString(value, path) || readers.throwTypeError(path, "a name", value),
  undefined,
);
const readOptions = readers.optionsObject({ kubeconfig: readOptionalName, context: readOptionalName, userAgent: readOptionalName });

/** Creates a client from KUBECONFIG, ~/.kube/config or the pod's service account, without sending a request. Rejects with KubeconfigError. */
export async function connectCluster(options?: ConnectOptions): Promise<RestClient> {
  const { userAgent = "trimast-client", ...search } = readOptions(options, "connectCluster: options");
  const { https, namespace } = findCluster({ ...search, env: process.env });
  return new RestClient({ transport: httpsTransport(https), userAgent, defaultNamespace: namespace });
}
