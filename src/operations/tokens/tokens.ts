import { isLoopback } from "../../cluster/settings/index.ts";
import { RESOURCES } from "../../kube/api/index.ts";
import { deleteByName, type HttpsOptions } from "../../kube/client/index.ts";
import {
  computeMasterProof,
  deriveMasterSettings,
  hostOf,
  MACHINE_LIMITS,
  TOKEN_KEYS,
  TOKEN_SECRETS,
  type TokenSecret,
  tokenField,
} from "../../master/machine/index.ts";
import { computeCaPin, createBootstrapToken, kubeconfigText, withClient } from "../../node/process/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { findAdminClientOptions, readAdminClientOptions } from "../observe/api/index.ts";
import { requireClusterFile } from "../observe/index.ts";

// This module implements `trimast token`, which manages the bootstrap tokens with which machines join the cluster, like
// `kubeadm token`.

/** A join token, with the command that uses it on the new machine. */
export interface JoinCommand {
  readonly address: string;
  readonly token: string;
  readonly role: "master" | "worker";
  readonly expires: string;
  readonly command: string;
}

/** Creates a token with which a machine can join through the server in `clientOptions`. */
export async function createJoinCommand(
  dataDir: string,
  clientOptions: HttpsOptions,
  role: JoinCommand["role"],
  ttlMs?: number,
): Promise<JoinCommand> {
  const { MASTER_TOKEN_TTL_MS, WORKER_TOKEN_TTL_MS, PORTS } = MACHINE_LIMITS;
  const defaultTtlMs = role === "master" ? MASTER_TOKEN_TTL_MS : WORKER_TOKEN_TTL_MS;
  const expiration = new Date(Date.now() + (ttlMs ?? defaultTtlMs)).toISOString();
  const bearer = await createBootstrapToken(clientOptions, { expiration, [TOKEN_KEYS.role]: role });
  // A join token has the form BOOTSTRAP_TOKEN:CA_HASH. A token for adding a master (control-plane process) has a third part,
  // an HMAC that proves that it was created on a master.
  const proof = role === "master" ? [computeMasterProof(dataDir, { bearer, expiration })] : [];
  const token = [bearer, computeCaPin(clientOptions.ca ?? ""), ...proof].join(":");
  const { host, hostname, port } = new URL(clientOptions.server);
  // The default port is omitted, except after an IPv6 address. An IPv6 address has brackets, so it is quoted for the shell.
  const address = Number(port) === PORTS.api && !hostname.startsWith("[") ? hostname : host;
  const quotedAddress = address.startsWith("[") ? `'${address}'` : address;
  return {
    address,
    token,
    role,
    expires: expiration,
    command: `trimast join ${quotedAddress} ${token}${role === "worker" ? " --worker" : ""}`,
  };
}

export interface TokenOptions {
  readonly dataDir: string;
  /** If it is undefined, the token has the default lifetime of its role. */
  readonly ttlMs: number | undefined;
}

/** Creates a token for `trimast join`. Also returns the URL of the API server that the new machine will contact. */
export async function createToken(
  { dataDir, ttlMs }: TokenOptions,
  role: JoinCommand["role"],
): Promise<{ readonly joinCommand: JoinCommand; readonly server: string }> {
  const { spec } = requireClusterFile(dataDir);
  if (role === "master") checkMastersCanJoin(dataDir, deriveMasterSettings(spec));
  const clientOptions = await findAdminClientOptions(dataDir);
  // If the API server listens on loopback, other machines must use the URL of the load balancer in front of it, if there is one.
  const loadBalancerUrl = spec.front;
  const useLoadBalancer = isLoopback(hostOf(clientOptions.server)) && loadBalancerUrl !== undefined;
  const server = useLoadBalancer ? loadBalancerUrl : clientOptions.server;
  return { joinCommand: await createJoinCommand(dataDir, { ...clientOptions, server }, role, ttlMs), server };
}

export interface NodeToken {
  readonly server: string;
  readonly token: string;
  /** A kubelet's bootstrap kubeconfig with the token. */
  readonly kubeconfig: string;
  /** True if the cluster applies the default seccomp profile to containers, so the node should be started with --seccomp-default. */
  readonly seccompDefault: boolean;
}

/**
 * Creates a token for a kubelet. A kubelet keeps using the one API URL that it is given. So unlike `createToken`, this does not
 * pick a master that happens to be ready now, but uses the URL in the administrator's kubeconfig.
 */
export async function createNodeToken({ dataDir, ttlMs }: TokenOptions): Promise<NodeToken> {
  const clientOptions = readAdminClientOptions(dataDir);
  const { server, ca = "" } = clientOptions;
  const { token } = await createJoinCommand(dataDir, clientOptions, "worker", ttlMs).catch((error: Error) => {
    throw new OperationError("apiUnreachable", `the API does not answer at ${server}: ${error.message}`, { fix: "trimast status" });
  });
  const [bearer = ""] = token.split(":");
  return {
    server,
    token,
    kubeconfig: kubeconfigText(server, ca, bearer),
    seccompDefault: requireClusterFile(dataDir).spec.seccompDefault === true,
  };
}

function checkMastersCanJoin(dataDir: string, settingsOrProblem: ReturnType<typeof deriveMasterSettings>): void {
  const rejection = (problem: string): OperationError =>
    new OperationError("wrongMachineState", `this cluster does not accept more masters: ${problem}`, {
      fix: "trimast token create --worker",
    });
  // The HMAC in a master token is derived from the etcd CA's key, so computing one for a dummy token shows whether that key is here.
  const hasEtcdCaKey = computeMasterProof(dataDir, { bearer: "", expiration: "" }) !== undefined;
  if (typeof settingsOrProblem === "string") throw rejection(settingsOrProblem);
  if (!hasEtcdCaKey) throw rejection("pki/etcd-ca.key is missing on this machine");
}

const SECRETS_PATH = `/api/v1/namespaces/${TOKEN_SECRETS.namespace}/secrets`;

export interface ListedToken {
  readonly id: string;
  readonly role: string;
  readonly expires: string | null;
  readonly usedBy: string | null;
}

export async function listTokens(dataDir: string): Promise<readonly ListedToken[]> {
  const query = { fieldSelector: `type=${TOKEN_SECRETS.type}` };
  const { items } = await withClient(await findAdminClientOptions(dataDir), "trimast", (client) =>
    client.json<{ readonly items: readonly TokenSecret[] }>({ method: "GET", path: SECRETS_PATH, query }),
  );
  return items.map((secret) => ({
    id: tokenField(secret, "token-id"),
    role: tokenField(secret, TOKEN_KEYS.role) || "worker",
    expires: tokenField(secret, "expiration") || null,
    usedBy: tokenField(secret, TOKEN_KEYS.usedBy) || null,
  }));
}

/** Returns false if there is no such token. */
export function deleteToken(clientOptions: HttpsOptions, id: string): Promise<boolean> {
  return withClient(clientOptions, "trimast", (client) =>
    deleteByName(client.resource(RESOURCES.secrets, TOKEN_SECRETS.namespace), `${TOKEN_SECRETS.prefix}${id}`),
  );
}

/** Deletes all of these tokens that exist, and then throws if some did not. */
export async function deleteTokens(
  dataDir: string,
  ids: readonly string[],
  report: Report<{ readonly kind: "removed"; readonly id: string }>,
): Promise<void> {
  const clientOptions = await findAdminClientOptions(dataDir);
  const unknownIds: string[] = [];
  for (const id of ids) {
    if (await deleteToken(clientOptions, id)) report({ kind: "removed", id });
    else unknownIds.push(id);
  }
  if (unknownIds.length > 0)
    throw new OperationError("wrongValue", `there is no token ${unknownIds.join(", ")}`, { fix: "trimast token ls" });
}
