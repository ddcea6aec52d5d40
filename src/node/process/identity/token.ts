import { randomInt } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { JOIN_PATH } from "../../../cluster/directory/index.ts";
import { changeOnce, createOnce, type HttpsOptions, isNotFound, type RestClient } from "../../../kube/client/index.ts";
import { withClient } from "../with-client.ts";

const ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789";
const ID_CHARS = 6;
const SECRET_CHARS = 16;
const MANAGER = "trimast";
const RBAC = "rbac.authorization.k8s.io";
const REQUESTS = "system:certificates.k8s.io:certificatesigningrequests";

/** What lets machines with a token ask for a certificate, have it approved, and renew it as nodes. */
const BINDINGS = [
  { name: "trimast:join", role: "trimast:join", group: "system:bootstrappers" },
  { name: "trimast:node-bootstrap", role: "system:node-bootstrapper", group: "system:bootstrappers" },
  { name: "trimast:node-approval", role: `${REQUESTS}:nodeclient`, group: "system:bootstrappers" },
  { name: "trimast:node-renewal", role: `${REQUESTS}:selfnodeclient`, group: "system:nodes" },
  { name: "trimast:node-traffic", role: "trimast:node-traffic", group: "system:nodes" },
] as const;
/** Lets the cluster approve the certificates with which nodes serve; without it, a person does. */
const SERVING = {
  metadata: { name: "trimast:node-serving" },
  roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "system:certificates.k8s.io:kubelet-serving-approver" },
  subjects: [{ kind: "ServiceAccount", name: "certificate-controller", namespace: "kube-system" }],
};
/** Beyond a kubelet's permissions, nodes need these to serve Services, Ingresses and DNS. */
const TRAFFIC_RULES = [
  // Network policies name pods of all nodes by their labels.
  { apiGroups: [""], resources: ["services", "namespaces", "nodes", "pods"], verbs: ["get", "list", "watch"] },
  { apiGroups: [""], resources: ["configmaps"], resourceNames: ["kube-dns"], verbs: ["get", "list", "watch"] },
  { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["get", "list", "watch"] },
  { apiGroups: ["networking.k8s.io"], resources: ["servicecidrs", "networkpolicies", "ingresses"], verbs: ["get", "list", "watch"] },
];

const JOIN_RULES = [{ nonResourceURLs: [JOIN_PATH], verbs: ["post"] }];

const random = (length: number): string => Array.from({ length }, () => ALPHABET[randomInt(ALPHABET.length)]).join("");

/** Resolves to `ID.SECRET`. `fields` are added to the token's Secret. */
export async function createBootstrapToken(access: HttpsOptions, fields: Readonly<Record<string, string>>): Promise<string> {
  const [id, secret] = [random(ID_CHARS), random(SECRET_CHARS)];
  await withClient(access, MANAGER, async (client) => {
    await applyRbac(client, "clusterroles", { kind: "ClusterRole", metadata: { name: "trimast:node-traffic" }, rules: TRAFFIC_RULES });
    await applyRbac(client, "clusterroles", { kind: "ClusterRole", metadata: { name: "trimast:join" }, rules: JOIN_RULES });
    for (const { name, role, group } of BINDINGS)
      await applyRbac(client, "clusterrolebindings", {
        kind: "ClusterRoleBinding",
        metadata: { name },
        roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: role },
        subjects: [{ apiGroup: RBAC, kind: "Group", name: group }],
      });
    await applyRbac(client, "clusterrolebindings", { kind: "ClusterRoleBinding", ...SERVING });
    const create = () =>
      client.json({
        method: "POST",
        path: "/api/v1/namespaces/kube-system/secrets",
        body: {
          apiVersion: "v1",
          kind: "Secret",
          metadata: { name: `bootstrap-token-${id}` },
          type: "bootstrap.kubernetes.io/token",
          stringData: {
            "token-id": id,
            "token-secret": secret,
            "usage-bootstrap-authentication": "true",
            ...fields,
          },
        },
      });
    await createOnce(create, () => undefined);
  });
  return `${id}.${secret}`;
}

interface Named {
  readonly metadata: { readonly name: string };
  readonly [key: string]: unknown;
}
interface Stored extends Named {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

export function applyRbac(client: RestClient, resource: string, { metadata, ...fields }: Named): Promise<unknown> {
  const all = `/apis/${RBAC}/v1/${resource}`;
  const path = `${all}/${metadata.name}`;
  const body = { apiVersion: `${RBAC}/v1`, ...fields, metadata };
  return changeOnce({
    read: () =>
      client.json<Stored>({ method: "GET", path }).catch((error: unknown) => (isNotFound(error) ? undefined : Promise.reject(error))),
    isDone: (current) => Object.entries(fields).every(([field, value]) => isDeepStrictEqual(current?.[field], value)),
    write: (current) =>
      current === undefined
        ? client.json({ method: "POST", path: all, query: { fieldManager: MANAGER }, body })
        : client.json({
            method: "PATCH",
            path,
            query: { fieldManager: MANAGER, force: true },
            contentType: "application/apply-patch+yaml",
            body: { ...body, metadata: { ...metadata, resourceVersion: current.metadata.resourceVersion } },
          }),
  });
}

/** Each value ends its line. */
export const kubeconfigText = (server: string, ca: string, token: string): string => `apiVersion: v1
kind: Config
clusters:
- name: trimast
  cluster:
    server: ${server}
    certificate-authority-data: ${Buffer.from(ca).toString("base64")}
users:
- name: bootstrap
  user:
    token: ${token}
contexts:
- name: bootstrap
  context:
    cluster: trimast
    user: bootstrap
current-context: bootstrap
`;
