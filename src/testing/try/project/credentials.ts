import type { Snapshot } from "../../../faults/search/index.ts";
import { assertDefined } from "../../../lib/base/index.ts";
import { issue } from "../../../lib/pki/index.ts";
import type { Keys } from "../../cluster/inside/index.ts";
import { type Account, findServices, type Workload } from "./installed.ts";

// `trimast try` tests a controller by running it as a local process against a test cluster and injecting faults. This
// module provides the credentials that the controller would have in a pod: the identity of its service account, and the
// serving certificates for its webhooks.

/** All replicas share one service account, so an additional group lets an injected fault target just one of them. */
const REPLICA_GROUP_PREFIX = "trimast:try:";

/** Returns the name by which an injected fault targets a caller: the replica's name if it has such a group, and otherwise the user name. */
export const clientNameOf = ({ name, groups }: { readonly name: string; readonly groups: readonly string[] }): string =>
  groups.find((group) => group.startsWith(REPLICA_GROUP_PREFIX))?.slice(REPLICA_GROUP_PREFIX.length) ?? name;

/**
 * `keys` is the test cluster's CA, with a function that issues kubeconfigs. Returns a copy in which that function gives
 * the controller's replicas the service account's name, groups and namespace.
 */
export function withAccount(keys: Keys, { namespace, name }: Account): Keys {
  const kubeconfig: Keys["kubeconfig"] = (server, replica) => {
    if (replica === undefined) return keys.kubeconfig(server);
    const groups = ["system:serviceaccounts", `system:serviceaccounts:${namespace}`, `${REPLICA_GROUP_PREFIX}${replica}`];
    const text = keys.kubeconfig(server, `system:serviceaccount:${namespace}:${name}`, groups);
    return text.replace("  context:\n", `  context:\n    namespace: ${JSON.stringify(namespace)}\n`);
  };
  return { ...keys, kubeconfig };
}

/**
 * Returns the Secrets with serving certificates that the pod needs. cert-manager or a Job would normally create them, but
 * the test cluster's simulated nodes run no containers. `snapshot` holds the objects that the cluster already has.
 */
export function createMissingCertificates(workload: Workload, snapshot: Snapshot, keys: Keys): readonly object[] {
  const { namespace } = workload.pod.metadata;
  const dnsNames = findServices(workload, snapshot).map(({ metadata }) => `${metadata.name}.${namespace}.svc`);
  return (workload.pod.spec.volumes ?? []).flatMap(({ name: volume, secret }) => {
    const name = secret?.secretName;
    if (name === undefined || secret?.optional || snapshot.has(`secrets/${namespace}/${name}`)) return [];
    if (dnsNames.length === 0 || !/cert|tls/.test(`${volume} ${name}`)) return [];
    const { certPem, keyPem } = issue(
      { certPem: keys.ca, keyPem: assertDefined(keys.caKey, "a temporary CA has its key") },
      { commonName: volume, dnsNames, usages: ["server"] },
    );
    // Provide both the keys that cert-manager writes and those of kube-webhook-certgen.
    const stringData = { "tls.crt": certPem, "tls.key": keyPem, "ca.crt": keys.ca, cert: certPem, key: keyPem, ca: keys.ca };
    return [{ apiVersion: "v1", kind: "Secret", metadata: { name, namespace }, type: "kubernetes.io/tls", stringData }];
  });
}
