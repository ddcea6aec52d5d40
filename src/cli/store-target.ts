import { isStopped, readClusterFile } from "../cluster/directory/index.ts";
import { type ClusterView, observeMembers, verdictOf } from "../cluster/members/index.ts";
import { advise, type Fix, fixFor, readFlagOrEnv } from "../cluster/settings/index.ts";
import { omitUndefined } from "../lib/base/index.ts";
import { isSecure } from "../lib/host/index.ts";
import { OperationError } from "../operations/base/index.ts";
import { requireClusterFile } from "../operations/observe/index.ts";
import { isQuorumLost, toStoreOperationError } from "../operations/observe/remote/index.ts";
import { clusterClientOptions, type TlsFlags, tlsFor } from "../operations/store-tls/index.ts";
import type { Credentials } from "../store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../store/etcd/rpc/client/index.ts";
import { parseDurationFlag } from "./duration-flag.ts";
import { CliError, ERRORS, type ExitCode } from "./errors.ts";
import { KV_TIMEOUT_MS } from "./limits.ts";
import { chosenDataDir, dataDirOf } from "./resolve.ts";
import { readSecretFlag } from "./secrets.ts";

// Decides which store a command talks to, and with which credentials.

export interface StoreFlags extends TlsFlags {
  readonly dataDir?: string;
  readonly endpoints?: string;
  readonly timeout?: string;
  readonly user?: string;
  readonly password?: string;
  readonly passwordFile?: string;
}

const ETCD_DEFAULT_ENDPOINT = "http://127.0.0.1:2379";

/** Returns the addresses that the user gave. TRIMAST_ENDPOINTS does not overrule a cluster that is named on the command line. */
export function explicitEndpoints({ endpoints, dataDir }: StoreFlags): readonly string[] | undefined {
  const named = dataDir === undefined ? readFlagOrEnv(endpoints, "endpoints", process.env)?.value : endpoints;
  return named?.split(",").map((url) => url.trim());
}

/** Returns true if neither flags nor variables name a store, and the usual data directory holds no cluster. */
export const hasNoTarget = (flags: StoreFlags): boolean =>
  explicitEndpoints(flags) === undefined &&
  chosenDataDir(flags.dataDir, process.env) === undefined &&
  readClusterFile(dataDirOf(flags.dataDir, process.env)) === undefined;

/** Returns the explicit endpoints, or those of the data directory's cluster. Only a command that names no cluster gets etcd's default. */
export function resolveStoreEndpoints(flags: StoreFlags): readonly string[] {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const explicit = explicitEndpoints(flags);
  if (explicit !== undefined) {
    if (flags.dataDir !== undefined) requireClusterFile(dataDir);
    return explicit;
  }
  if (hasNoTarget(flags)) return [ETCD_DEFAULT_ENDPOINT];
  const file = requireClusterFile(dataDir);
  if (isStopped(dataDir, file)) throw new CliError("TE0501", `no master runs in ${dataDir}`, { fix: fixFor("needsStart") });
  return file.spec.masters.flatMap((m) => m.advertiseClientUrls.slice(0, 1));
}

/**
 * Returns a function that builds connection options with the flags' credentials. The password is read only once, because it may come from
 * standard input.
 */
export function createClientOptionsFactory(flags: StoreFlags): (endpoints: readonly string[]) => RemoteOptions {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const user = readStoreCredentials(flags);
  const isExplicit = explicitEndpoints(flags) !== undefined;
  return (endpoints) => {
    const file = !isExplicit || endpoints.some(isSecure) ? readClusterFile(dataDir) : undefined;
    if (!isExplicit && file !== undefined)
      return { ...clusterClientOptions({ dataDir, file }, endpoints, flags), ...omitUndefined({ user }) };
    return { endpoints, ignoreProxy: !isExplicit, ...omitUndefined({ tls: tlsFor(flags, endpoints, { dataDir, file }), user }) };
  };
}

/** As etcdctl: `--user name:password`, or the password by itself; TRIMAST_USER and TRIMAST_PASSWORD keep it out of the shell's history. */
export function readStoreCredentials(flags: StoreFlags): Credentials | undefined {
  const user = readFlagOrEnv(flags.user, "user", process.env)?.value;
  if (user === undefined) return undefined;
  const password = readFlagOrEnv(readSecretFlag("--password", flags.password, flags.passwordFile), "password", process.env)?.value;
  if (password !== undefined) return { name: user, password };
  const at = user.indexOf(":");
  if (at < 0) throw new CliError("TE0002", "--user names nobody's password", { fix: `--user ${user}:PASSWORD, or --password-file FILE` });
  return { name: user.slice(0, at), password: user.slice(at + 1) };
}

interface Call {
  readonly api: RemoteEtcd;
  readonly options: RemoteOptions;
  readonly context: { readonly deadlineMonotonicMs: number };
}

export async function withStore(flags: StoreFlags, run: (call: Call) => Promise<ExitCode>): Promise<ExitCode> {
  const endpoints = resolveStoreEndpoints(flags);
  const remotes = createClientOptionsFactory(flags);
  const options = remotes(endpoints);
  const api = new RemoteEtcd(options);
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS;
  try {
    return await run({ api, options, context: { deadlineMonotonicMs: performance.now() + timeoutMs } });
  } catch (error) {
    const failure = toStoreOperationError(error, endpoints, timeoutMs);
    const isLate = failure instanceof OperationError && failure.reason === "unavailable";
    if (!isLate) throw failure;
    const view = await observeOwnCluster(flags);
    const isLost = (view !== undefined && provesLostQuorum(view)) || (await isQuorumLost(endpoints, remotes));
    if (!isLost) throw failure;
    throw new CliError("TE0401", failure.message, { cause: error, fix: adviseOnLostQuorum(view) });
  } finally {
    api.close();
  }
}

/** Over the network, a paused master looks like a slow one. Only the state of its local process tells them apart. */
async function observeOwnCluster(flags: StoreFlags): Promise<ClusterView | undefined> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const file = explicitEndpoints(flags) === undefined ? readClusterFile(dataDir) : undefined;
  return file === undefined ? undefined : observeMembers(dataDir, file);
}

export const provesLostQuorum = (view: ClusterView): boolean =>
  verdictOf(view) === "noQuorum" && view.members.every(({ state }) => state !== "unreachable");

export function adviseOnLostQuorum(view: ClusterView | undefined): Fix {
  if (view === undefined || !hasInjectedFault(view)) return ERRORS.TE0401.fix;
  const isAnyDown = view.members.some(({ state }) => state === "down");
  return isAnyDown ? (kind) => `trimast heal; then ${advise("mastersDown", kind)}` : "trimast heal";
}

const hasInjectedFault = ({ members }: ClusterView): boolean =>
  members.some(
    ({ state, status }) => state === "paused" || status?.ownFaults?.disk !== undefined || status?.faults.some(({ drop }) => drop),
  );
