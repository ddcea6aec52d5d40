import { randomBytes, X509Certificate } from "node:crypto";
import { pkiDirectory } from "../../cluster/directory/index.ts";
import { adminAccess, apiNames, isValidForHost, kubeconfigPath, kubeconfigText, readPki } from "../../cluster/pki/index.ts";
import { fixFor, parseDuration } from "../../cluster/settings/index.ts";
import { createOnce, httpsTransport, isNotFound, RestClient, readKubeconfig } from "../../kube/client/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { issue, privateKeyPems } from "../../lib/pki/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { requireClusterFile, requireRunningKubeconfigPath } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { ok, warn } from "../style.ts";

// Implements `trimast kubeconfig`, which issues a client certificate for one user and prints it as a kubeconfig.
// Certificates cannot be revoked, so each one gets its own group and role binding, and deleting that binding withdraws
// the access.

export interface KubeconfigFlags {
  readonly for?: string;
  readonly ttl: string;
  readonly role?: string;
  readonly namespace?: string;
  readonly server?: string;
  readonly dataDir?: string;
}

/** Grants a ClusterRole to a group. Without a namespace, it is created as a ClusterRoleBinding. */
interface RoleBinding {
  readonly name: string;
  readonly role: string;
  readonly namespace: string | undefined;
  readonly group: string;
  readonly expiresAt: string;
}

const RBAC = "rbac.authorization.k8s.io";
const DAY_MS = 86_400_000;
/** The certificate is backdated by this much because clocks differ, as Kubernetes' signer does. */
const BACKDATE_MS = 5 * 60_000;
/**
 * A common name has at most 64 characters (RFC 5280). Colons are excluded, so that no name can collide with Kubernetes'
 * `system:` users.
 */
const USER_NAME_PATTERN = /^[A-Za-z0-9][\w.@+-]{0,63}$/;
const ADMINISTRATOR = "kubernetes-admin";
const GROUP_ID_BYTES = 5;

/** Only the kubeconfig goes to standard output, so that it can be redirected to a file. */
export async function kubeconfig(flags: KubeconfigFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const user = checkUser(flags.for, dataDir);
  const { role } = flags;
  if (role === undefined)
    throw new CliError("TE0001", `--role is required: it decides what ${user} may do`, {
      fix: "add --role view, --role edit, or --role cluster-admin for all permissions",
    });
  const expiresMs = Date.now() + parseTtl(flags.ttl);
  if (flags.server !== undefined && !(URL.canParse(flags.server) && /^https:\/\/\S+$/.test(flags.server)))
    throw new CliError("TE0002", `--server ${flags.server}: must be a URL such as https://192.0.2.10:6443`);
  const access = readAdminAccess(dataDir);
  if (flags.server !== undefined) checkServer(dataDir, flags.server);
  const ca = readCaValidUntil(dataDir, expiresMs);

  // Bind the role to a group that is unique to this kubeconfig. Binding it to the user name would also restore access
  // for revoked certificates with that name.
  const id = randomBytes(GROUP_ID_BYTES).toString("hex");
  const group = `trimast:kubeconfig:${id}`;
  const notBefore = new Date(Date.now() - BACKDATE_MS);
  const days = (expiresMs - notBefore.getTime()) / DAY_MS;
  const clientCert = issue(ca, { commonName: user, organizations: [group], usages: ["client"], notBefore, days });
  const binding: RoleBinding = {
    name: `trimast:kubeconfig:${user}:${id}`,
    role,
    namespace: flags.namespace,
    group,
    expiresAt: new Date(expiresMs).toISOString(),
  };
  await createRoleBinding(dataDir, binding);

  // Reuse the administrator's connection settings, but replace the administrator's client certificate with the user's.
  const userAccess = { ...access, server: flags.server ?? access.server, admin: clientCert, name: `${user}@${access.name}` };
  out.print(kubeconfigText(userAccess).trimEnd());
  printBindingToStderr(user, binding, out);

  // During a rotation, ca.key holds both the old and the new key.
  if (privateKeyPems(ca.keyPem).length > 1)
    out.complain(warn(out.errorStyle, "the CA is being rotated: create this kubeconfig again when that has finished"));
  return EXIT.done;
}

function printBindingToStderr(user: string, { name, role, namespace, expiresAt }: RoleBinding, out: Out): void {
  const bindingRef = namespace === undefined ? `clusterrolebinding ${name}` : `rolebinding -n ${namespace} ${name}`;
  out.complain(ok(out.errorStyle, `${user} has the role ${role} in ${namespace ?? "all namespaces"} until ${expiresAt}`));
  out.complain(`    to revoke it: kubectl delete ${bindingRef}`);
}

/** Returns the API server's URL, the CA certificate and the administrator's client certificate. */
function readAdminAccess(dataDir: string): NonNullable<ReturnType<typeof adminAccess>> {
  const { spec } = requireClusterFile(dataDir);
  if (spec.masters.every(({ apiUrl }) => apiUrl === undefined))
    throw new CliError("TE0001", `the cluster in ${dataDir} does not serve the Kubernetes API`, { fix: fixFor("noApi") });
  const access = adminAccess(dataDir, spec);
  if (access === undefined)
    throw new CliError("TE0116", `cannot read ca.crt, admin.crt or admin.key in ${pkiDirectory(dataDir)}`, {
      fix: "run this command as the owner of these files; if one is missing, copy it from another master. If ca.crt and ca.key are here, trimast restart recreates the other two",
    });
  return access;
}

/** Throws unless the API's serving certificates are valid for the host in `--server`. */
function checkServer(dataDir: string, server: string): void {
  const { host } = parseHostAndPort(new URL(server).origin);
  const names = new Set(apiNames(dataDir, requireClusterFile(dataDir).spec));
  if (names.has(host) || isValidForHost(new X509Certificate(readPki(dataDir).serverCert), host)) return;
  throw new CliError("TE0002", `--server ${server}: the API's certificates are for ${[...names].join(", ")}`, {
    fix: `use one of these hosts in --server, or add ${host} to spec.tlsSan in the cluster's settings and restart the masters`,
  });
}

function checkUser(user: string | undefined, dataDir: string): string {
  const fix = "trimast kubeconfig --for alice --role view --ttl 30d > alice.kubeconfig";
  if (user === undefined)
    throw new CliError("TE0001", `--for USER is required; the administrator's own kubeconfig is ${kubeconfigPath(dataDir)}`, { fix });
  if (user.startsWith("system:") || user === ADMINISTRATOR)
    throw new CliError("TE0002", `--for ${user}: the name is reserved, and may have permissions that cannot be revoked`, { fix });
  if (!USER_NAME_PATTERN.test(user))
    throw new CliError("TE0002", `--for ${user}: a name has up to 64 letters, digits and . _ @ + -`, { fix });
  return user;
}

function parseTtl(text: string): number {
  const ms = /^\d+d$/.test(text) ? Number.parseInt(text, 10) * DAY_MS : parseDuration(text);
  if (ms === undefined || ms < 1_000)
    throw new CliError("TE0002", `--ttl ${text}: must be a duration such as 8h or 30d`, { fix: "--ttl 30d" });
  return ms;
}

function readCaValidUntil(dataDir: string, expiresMs: number): { readonly certPem: string; readonly keyPem: string } {
  const { ca, caKey } = readPki(dataDir);
  if (caKey === undefined)
    throw new CliError("TE0112", `${pkiDirectory(dataDir)} has no ca.key to sign with`, {
      fix: "run this command on a control-plane machine that has ca.key",
    });
  const endMs = Date.parse(new X509Certificate(ca).validTo);
  if (expiresMs > endMs)
    throw new CliError("TE0002", `--ttl: the cluster's CA expires before that, on ${new Date(endMs).toISOString()}`, {
      fix: `--ttl ${Math.max(1, Math.floor((endMs - Date.now()) / DAY_MS))}d or less`,
    });
  return { certPem: ca, keyPem: caKey };
}

async function createRoleBinding(dataDir: string, binding: RoleBinding): Promise<void> {
  // Connect with the administrator's kubeconfig. This throws if the cluster is stopped.
  const access = readKubeconfig(requireRunningKubeconfigPath(dataDir));
  const client = new RestClient({ transport: httpsTransport(access), clock: createNodeClock(), userAgent: "trimast" });
  try {
    await requireExists(client, "clusterrole", `/apis/${RBAC}/v1/clusterroles`, binding.role);
    if (binding.namespace !== undefined) await requireExists(client, "namespace", "/api/v1/namespaces", binding.namespace);
    // The POST is retried after a lost response. If the retry finds that the binding exists, the first attempt has succeeded.
    const onAlreadyCreated = () => undefined;
    await createOnce(() => postRoleBinding(client, binding), onAlreadyCreated);
  } catch (error) {
    if (error instanceof CliError || error instanceof OperationError) throw error;
    throw new CliError("TE0113", `cannot create the binding at ${access.server}: ${(error as Error).message}`, {
      fix: addDataDirToHint("trimast status", dataDir),
    });
  } finally {
    client.close();
  }
}

async function requireExists(client: RestClient, kind: string, collectionPath: string, name: string): Promise<void> {
  const path = `${collectionPath}/${encodeURIComponent(name)}`;
  const object = await client.json<{ readonly metadata?: { readonly name?: string } }>({ method: "GET", path }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
  if (object?.metadata?.name !== name) throw new CliError("TE0002", `there is no ${kind} "${name}"`, { fix: `kubectl get ${kind}s` });
}

function postRoleBinding(client: RestClient, { name, role, namespace, group, expiresAt }: RoleBinding): Promise<unknown> {
  const collection = namespace === undefined ? "clusterrolebindings" : `namespaces/${namespace}/rolebindings`;
  return client.json({
    method: "POST",
    path: `/apis/${RBAC}/v1/${collection}`,
    body: {
      apiVersion: `${RBAC}/v1`,
      kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
      metadata: { name, labels: { "trimast.dev/kubeconfig": "true" }, annotations: { "trimast.dev/expires": expiresAt } },
      roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: role },
      subjects: [{ apiGroup: RBAC, kind: "Group", name: group }],
    },
  });
}
