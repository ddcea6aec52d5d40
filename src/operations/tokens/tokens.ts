import { clusterKindOf } from "../../cluster/directory/index.js";
import { advise, isLoopback, parseDuration } from "../../cluster/settings/index.js";
import { RESOURCES } from "../../kube/api/index.js";
import { deleteByName, type HttpsOptions } from "../../kube/client/index.js";
import {
  hostOf,
  MACHINE_LIMITS,
  masterProof,
  settingsOf,
  TOKEN_KEYS,
  TOKEN_SECRETS,
  type TokenSecret,
  tokenField,
} from "../../master/machine/index.js";
import { createBootstrapToken, kubeconfigText, pinOf, withClient } from "../../node/process/index.js";
import { adminOf, readAdmin } from "../observe/api/index.js";
import { clusterIn } from "../observe/index.js";
import { CliError, EXIT, type ExitCode } from "../../cli/errors.js";
import { inDirectory } from "../../cli/hints.js";
import type { Out } from "../../cli/out.js";
import { age } from "../../cli/printers.js";
import { dataDirOf } from "../../cli/resolve.js";
import { ok, table } from "../../cli/style.js";

export interface TokenFlags {
  readonly dataDir?: string;
  readonly worker?: boolean;
  readonly ttl?: string;
  readonly output?: "text" | "json";
}

export interface Invitation {
  readonly address: string;
  readonly token: string;
  readonly role: "master" | "worker";
  readonly expires: string;
  readonly command: string;
}

/** Makes a token, for the master that `access` leads to. */
export async function invite(dataDir: string, access: HttpsOptions, role: Invitation["role"], ttlMs?: number): Promise<Invitation> {
  const { MASTER_TOKEN_MS, WORKER_TOKEN_MS, PORTS } = MACHINE_LIMITS;
  const expiration = new Date(Date.now() + (ttlMs ?? (role === "master" ? MASTER_TOKEN_MS : WORKER_TOKEN_MS))).toISOString();
  const bearer = await createBootstrapToken(access, { expiration, [TOKEN_KEYS.role]: role });
  const proof = role === "master" ? [masterProof(dataDir, { bearer, expiration })] : [];
  const token = [bearer, pinOf(access.ca ?? ""), ...proof].join(":");
  const { host, hostname, port } = new URL(access.server);
  const address = Number(port) === PORTS.api && !hostname.startsWith("[") ? hostname : host;
  const shown = address.startsWith("[") ? `'${address}'` : address;
  return { address, token, role, expires: expiration, command: `trimast join ${shown} ${token}${role === "worker" ? " --worker" : ""}` };
}

/** Only the line goes to standard output, so that a script can run it on the other machine. */
export async function tokenCreate(flags: TokenFlags, out: Out): Promise<ExitCode> {
  const ttlMs = parseTtl(flags);
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const { spec } = clusterIn(dataDir);
  if (!flags.worker) refuseMasters(dataDir, settingsOf(spec));
  const access = await adminOf(dataDir);
  // The masters of `up --listen` are reached at their shared address alone.
  const server = (isLocal(access.server) ? spec.front : undefined) ?? access.server;
  const invitation = await invite(dataDir, { ...access, server }, flags.worker ? "worker" : "master", ttlMs);
  out.print(flags.output === "json" ? JSON.stringify(invitation) : invitation.command);
  warnIfLocal(dataDir, server, out);
  return EXIT.done;
}

/** Prints a worker's token as a kubelet's first kubeconfig, or as a command. A kubelet knows one address, so it gets the kubeconfig's. */
export async function nodeToken(flags: TokenFlags & { readonly command?: boolean }, out: Out): Promise<ExitCode> {
  const ttlMs = parseTtl(flags);
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const access = readAdmin(dataDir);
  const { server, ca = "" } = access;
  const { token } = await invite(dataDir, access, "worker", ttlMs).catch((error: Error) => {
    throw new CliError("TE0113", `the API does not answer at ${server}: ${error.message}`, { fix: "trimast status" });
  });
  const [bearer = ""] = token.split(":");
  const seccomp = clusterIn(dataDir).spec.seccompDefault ? " --seccomp-default" : "";
  if (flags.command) out.print(`trimast node --server ${server} --token ${token} --runtime containers${seccomp}`);
  else out.print(kubeconfigText(server, ca, bearer).trimEnd());
  warnIfLocal(dataDir, server, out);
  return EXIT.done;
}

function parseTtl({ ttl }: TokenFlags): number | undefined {
  if (ttl === undefined) return undefined;
  const ms = parseDuration(ttl);
  if (ms !== undefined && ms > 0) return ms;
  throw new CliError("TE0002", `--ttl ${ttl}: it is a duration such as 30m or 24h`, { fix: "repeat the command with --ttl 30m" });
}

function warnIfLocal(dataDir: string, server: string, out: Out): void {
  if (isLocal(server))
    out.complain(inDirectory(`other machines do not reach this address: ${advise("loopbackOnly", clusterKindOf(dataDir))}`, dataDir));
}
const isLocal = (server: string): boolean => isLoopback(hostOf(server));

function refuseMasters(dataDir: string, settings: ReturnType<typeof settingsOf>): void {
  const hasKey = masterProof(dataDir, { bearer: "", expiration: "" }) !== undefined;
  const why = typeof settings === "string" ? settings : hasKey ? undefined : "this machine lacks pki/etcd-ca.key";
  if (why !== undefined)
    throw new CliError("TE1001", `this cluster takes no further masters: ${why}`, { fix: "trimast token create --worker" });
}

const SECRETS = `/api/v1/namespaces/${TOKEN_SECRETS.namespace}/secrets`;

export async function tokenList(flags: TokenFlags, out: Out): Promise<ExitCode> {
  const query = { fieldSelector: `type=${TOKEN_SECRETS.type}` };
  const { items } = await withClient(await adminOf(dataDirOf(flags.dataDir, process.env)), "trimast", (client) =>
    client.json<{ readonly items: readonly TokenSecret[] }>({ method: "GET", path: SECRETS, query }),
  );
  const tokens = items.map((secret) => ({
    id: tokenField(secret, "token-id"),
    role: tokenField(secret, TOKEN_KEYS.role) || "worker",
    expires: tokenField(secret, "expiration") || null,
    usedBy: tokenField(secret, TOKEN_KEYS.usedBy) || null,
  }));
  const rows = tokens.map(({ id, role, expires, usedBy }) => [id, role, expiryText(expires), usedBy ?? "-"]);
  if (flags.output === "json") out.print(JSON.stringify(tokens, undefined, 2));
  else out.print(rows.length === 0 ? ok(out.style, "no tokens") : table([["ID", "FOR", "EXPIRES", "USED BY"], ...rows]));
  return EXIT.done;
}

function expiryText(expires: string | null): string {
  if (expires === null) return "never";
  const leftMs = Date.parse(expires) - Date.now();
  return leftMs > 0 ? `in ${age(leftMs)}` : "expired";
}

/** False if there is no such token. */
export function deleteToken(access: HttpsOptions, id: string): Promise<boolean> {
  return withClient(access, "trimast", (client) =>
    deleteByName(client.resource(RESOURCES.secrets, TOKEN_SECRETS.namespace), `${TOKEN_SECRETS.prefix}${id}`),
  );
}

/** A whole token will do for its id. */
export async function tokenRemove(tokens: readonly string[], flags: TokenFlags, out: Out): Promise<ExitCode> {
  const access = await adminOf(dataDirOf(flags.dataDir, process.env));
  const unknown: string[] = [];
  for (const [id = ""] of tokens.map((token) => token.split("."))) {
    if (await deleteToken(access, id)) out.print(ok(out.style, `token ${id} has ended`));
    else unknown.push(id);
  }
  if (unknown.length > 0) throw new CliError("TE0002", `there is no token ${unknown.join(", ")}`, { fix: "trimast token ls" });
  return EXIT.done;
}
