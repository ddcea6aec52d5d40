import { isStopped, readClusterFile } from "../../cluster/directory/index.js";
import { type ClusterView, observeMembers, pause, verdictOf } from "../../cluster/members/index.js";
import { advise, type Fix, fixFor, readFlagOrEnv } from "../../cluster/settings/index.js";
import { hexId, leaseId, utf8 } from "../../lib/base/index.js";
import { isSecure } from "../../lib/host/index.js";
import { readText } from "../../lib/host/text/index.js";
import { OperationError } from "../../operations/base/index.js";
import { isQuorumLost, toStoreOperationError } from "../../operations/observe/remote/index.js";
import { type TlsFlags, tlsFor } from "../../operations/store-tls/index.js";
import {
  type Credentials,
  GRPC,
  isUnavailable,
  type KeyRange,
  type OpResult,
  putRequest,
  RemoteError,
  rangeRequest,
  type TxnRequest,
  type WatchResponse,
} from "../../store/etcd/api/index.js";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { CliError, ERRORS, EXIT, type ExitCode } from "../errors.js";
import { KV_RESYNC_RETRY_MS, KV_TIMEOUT_MS } from "../limits.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { readSecretFlag } from "../secrets.js";
import { parseDurationFlag } from "../verbs/faults.js";
import {
  deleteRequest,
  eventJson,
  keyRange,
  kvJson,
  leaseOf,
  parseCompare,
  parseOperation,
  putValue,
  type RangeFlags,
  raw,
  wholeNumber,
} from "./values.js";

export interface KvFlags extends RangeFlags, TlsFlags {
  readonly dataDir?: string;
  readonly endpoints?: string;
  readonly timeout?: string;
  readonly user?: string;
  readonly password?: string;
  readonly passwordFile?: string;
  readonly output?: "text" | "json" | "value";
  readonly rev?: string;
  readonly limit?: string;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  readonly serializable?: boolean;
  readonly prevKv?: boolean;
  readonly lease?: string;
  readonly resync?: boolean;
  readonly once?: boolean;
  readonly keys?: boolean;
  readonly if?: readonly string[];
  readonly then?: readonly string[];
  readonly else?: readonly string[];
}

/** Where clients connect: --endpoints, TRIMAST_ENDPOINTS, the cluster of the data directory, etcd's default. */
export function resolveStoreEndpoints(flags: KvFlags): readonly string[] {
  const named = readFlagOrEnv(flags.endpoints, "endpoints", process.env)?.value;
  if (named !== undefined) return named.split(",").map((e) => e.trim());
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const file = readClusterFile(dataDir);
  if (file === undefined) return ["http://127.0.0.1:2379"];
  // Whatever listens on the ports of a stopped cluster is another one, such as the original of a copied folder.
  if (isStopped(dataDir, file)) throw new CliError("TE0501", `no master runs in ${dataDir}`, { fix: fixFor("needsStart") });
  return file.spec.masters.flatMap((m) => m.advertiseClientUrls.slice(0, 1));
}

/**
 * Returns a function that builds connection options with the flags' credentials. The password is read only once, because it may come from
 * standard input.
 */
export function createClientOptionsFactory(flags: KvFlags): (endpoints: readonly string[]) => RemoteOptions {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const user = readStoreCredentials(flags);
  // The masters of the directory's cluster reach each other without a proxy, so this machine does too.
  const ignoreProxy = readFlagOrEnv(flags.endpoints, "endpoints", process.env) === undefined;
  return (endpoints) => {
    const tls = tlsFor(flags, endpoints, { dataDir, file: endpoints.some(isSecure) ? readClusterFile(dataDir) : undefined });
    return { endpoints, ignoreProxy, ...(tls === undefined ? {} : { tls }), ...(user === undefined ? {} : { user }) };
  };
}

/** As etcdctl: `--user name:password`, or the password by itself; TRIMAST_USER and TRIMAST_PASSWORD keep it out of the shell's history. */
export function readStoreCredentials(flags: KvFlags): Credentials | undefined {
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
  readonly context: { readonly deadlineMonotonicMs: number };
}

export async function withStore(flags: KvFlags, run: (call: Call) => Promise<ExitCode>): Promise<ExitCode> {
  const endpoints = resolveStoreEndpoints(flags);
  const remotes = createClientOptionsFactory(flags);
  const api = new RemoteEtcd(remotes(endpoints));
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS;
  try {
    return await run({ api, context: { deadlineMonotonicMs: performance.now() + timeoutMs } });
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
async function observeOwnCluster(flags: KvFlags): Promise<ClusterView | undefined> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const file = readFlagOrEnv(flags.endpoints, "endpoints", process.env) === undefined ? readClusterFile(dataDir) : undefined;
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

const json = (value: unknown): string => JSON.stringify(value);

export const get = (key: string, end: string | undefined, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const more = {
      revision: wholeNumber(flags.rev, "--rev"),
      limit: wholeNumber(flags.limit, "--limit"),
      serializable: flags.serializable === true,
      keysOnly: flags.keysOnly === true,
      countOnly: flags.countOnly === true,
    };
    const result = await api.range(context, rangeRequest({ ...keyRange(key, end, flags), ...more }));
    if (flags.output === "json")
      out.print(json({ revision: result.header.revision, count: result.count, more: result.more, kvs: result.kvs.map(kvJson) }));
    else if (flags.countOnly) out.print(String(result.count));
    else printResult(result, flags, out);
    return EXIT.done;
  });

function printResult(result: OpResult, flags: KvFlags, out: Out): void {
  switch (result.kind) {
    case "range":
      for (const kv of result.kvs) {
        if (flags.output !== "value") out.printData(raw(kv.key));
        if (!flags.keysOnly) out.printData(raw(kv.value));
      }
      return;
    case "put":
      out.print("OK");
      if (result.prevKv) out.printData(`${raw(result.prevKv.key)}\n${raw(result.prevKv.value)}`);
      return;
    case "deleteRange":
      out.print(String(result.deleted));
      for (const kv of result.prevKvs) out.printData(`${raw(kv.key)}\n${raw(kv.value)}`);
      return;
    case "txn":
      out.print(result.succeeded ? "SUCCESS" : "FAILURE");
      for (const inner of result.responses) printResult(inner, flags, out);
  }
}

export const put = (key: string, value: string | undefined, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const more = { prevKv: flags.prevKv === true, ...(flags.lease === undefined ? {} : { lease: leaseOf(flags.lease) }) };
    const result = await api.put(context, putRequest({ key: utf8(key), value: putValue(value), ...more }));
    if (flags.output === "json")
      out.print(json({ revision: result.header.revision, ...(result.prevKv ? { prevKv: kvJson(result.prevKv) } : {}) }));
    else printResult(result, flags, out);
    return EXIT.done;
  });

export const del = (key: string, end: string | undefined, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const result = await api.deleteRange(context, deleteRequest(keyRange(key, end, flags), flags.prevKv === true));
    if (flags.output === "json")
      out.print(json({ revision: result.header.revision, deleted: result.deleted, prevKvs: result.prevKvs.map(kvJson) }));
    else printResult(result, flags, out);
    return EXIT.done;
  });

export const txn = (flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const result = await api.txn(context, txnOf(flags));
    if (flags.output === "json")
      out.print(json({ revision: result.header.revision, succeeded: result.succeeded, responses: result.responses.map(opJson) }));
    else printResult(result, flags, out);
    return EXIT.done;
  });

/** From the flags; without any from standard input: comparisons, then, else, with an empty line between. */
function txnOf(flags: KvFlags): TxnRequest {
  if (flags.if || flags.then || flags.else) return txnFrom(flags.if ?? [], flags.then ?? [], flags.else ?? []);
  const [compares = "", success = "", failure = ""] = readText(0).split(/\n[ \t]*\n/);
  const lines = (part: string): string[] => part.split("\n").filter((l) => l.trim() !== "");
  return txnFrom(lines(compares), lines(success), lines(failure));
}
const txnFrom = (compares: readonly string[], success: readonly string[], failure: readonly string[]): TxnRequest => ({
  kind: "txn",
  compare: compares.map(parseCompare),
  success: success.map(parseOperation),
  failure: failure.map(parseOperation),
});
function opJson(result: OpResult): object {
  switch (result.kind) {
    case "range":
      return { kind: "range", count: result.count, kvs: result.kvs.map(kvJson) };
    case "put":
      return { kind: "put" };
    case "deleteRange":
      return { kind: "deleteRange", deleted: result.deleted };
    case "txn":
      return { kind: "txn", succeeded: result.succeeded, responses: result.responses.map(opJson) };
  }
}

/** Prints events until Ctrl-C, or until the store ends the watch. With `--resync`, a compaction does not end it. */
export async function watch(key: string, end: string | undefined, flags: KvFlags, out: Out): Promise<ExitCode> {
  const range = keyRange(key, end, flags);
  const api = new RemoteEtcd(createClientOptionsFactory(flags)(resolveStoreEndpoints(flags)));
  api.keepsCreatedWatches = true;
  const ended = new AbortController();
  try {
    return await new Promise<ExitCode>((resolve, reject) => {
      process.once("SIGINT", () => resolve(EXIT.interrupted));
      const resync = async (): Promise<void> => {
        const state = await readUntilAvailable(api, range, flags, ended.signal);
        printReset(state, flags, out);
        watchFrom(state.header.revision + 1);
      };
      const stream = api.watch(
        {},
        {
          deliver: (response) => {
            if (response.compactRevision > 0 && flags.resync) resync().catch(reject);
            else if (response.canceled) reject(toCancelError(response));
            printEvents(response, flags, out);
          },
          closed: (error) => reject(new CliError("TE0501", error?.message ?? "the watch ended")),
        },
      );
      const options = { progressNotify: false, filters: [], prevKv: flags.prevKv === true, watchId: 0n, fragment: false };
      const watchFrom = (startRevision: number): void => stream.create({ ...range, ...options, startRevision });
      watchFrom(wholeNumber(flags.rev, "--rev"));
    });
  } finally {
    ended.abort();
    api.close();
  }
}

function toCancelError({ cancelReason, compactRevision }: WatchResponse): CliError {
  const advice = compactRevision > 0 ? { fix: "add --resync to print the current keys and go on from there" } : {};
  return new CliError("TE0502", cancelReason || `compacted at revision ${compactRevision}`, advice);
}

type RangeResult = Awaited<ReturnType<RemoteEtcd["range"]>>;

/** Waits through an outage, as the watch does. */
async function readUntilAvailable(api: RemoteEtcd, range: KeyRange, flags: KvFlags, signal: AbortSignal): Promise<RangeResult> {
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS;
  for (; ; await pause(KV_RESYNC_RETRY_MS)) {
    signal.throwIfAborted();
    try {
      return await api.range({ deadlineMonotonicMs: performance.now() + timeoutMs }, rangeRequest(range));
    } catch (error) {
      const isLate = error instanceof RemoteError && error.code === GRPC.deadlineExceeded;
      if (!isUnavailable(error) && !isLate) throw toStoreOperationError(error, resolveStoreEndpoints(flags), timeoutMs);
    }
  }
}

/** A reader must replace its state with these keys, because the deletions that it has missed are unknown. */
function printReset({ header, kvs }: RangeResult, flags: KvFlags, out: Out): void {
  if (flags.output === "json") return out.print(json({ type: "reset", revision: header.revision, kvs: kvs.map(kvJson) }));
  if (flags.output !== "value") out.print("RESET");
  printEvents({ events: kvs.map((kv) => ({ type: "put", kv, prevKv: undefined })) }, flags, out);
}

function printEvents(response: Pick<WatchResponse, "events">, flags: KvFlags, out: Out): void {
  for (const e of response.events) {
    if (flags.output === "json") out.print(json(eventJson(e)));
    else if (flags.output === "value") out.printData(raw(e.kv.value));
    else out.printData(`${e.type === "put" ? "PUT" : "DELETE"}\n${raw(e.kv.key)}\n${raw(e.kv.value)}`);
  }
}

// ---------------------------------------------------------------- leases

export const leaseGrant = (ttl: string, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const result = await api.leaseGrant(context, { id: leaseId(0n), ttl: wholeNumber(ttl, "the TTL") });
    out.print(
      flags.output === "json"
        ? json({ id: hexId(result.id), ttl: result.ttl })
        : `lease ${hexId(result.id)} granted with TTL(${result.ttl}s)`,
    );
    return EXIT.done;
  });

export const leaseRevoke = (id: string, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    await api.leaseRevoke(context, leaseOf(id));
    out.print(flags.output === "json" ? json({ id, revoked: true }) : `lease ${id} revoked`);
    return EXIT.done;
  });

/** Once, or every third of the TTL until Ctrl-C. */
export const leaseKeepAlive = (id: string, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api }) => {
    process.once("SIGINT", () => process.exit(EXIT.interrupted));
    for (;;) {
      const result = await api.leaseKeepAlive({ deadlineMonotonicMs: performance.now() + KV_TIMEOUT_MS }, leaseOf(id));
      if (result.ttl <= 0) throw new CliError("TE0502", `lease ${id} expired or revoked`);
      out.print(flags.output === "json" ? json({ id, ttl: result.ttl }) : `lease ${id} keepalived with TTL(${result.ttl})`);
      if (flags.once) return EXIT.done;
      await pause((result.ttl * 1_000) / 3);
    }
  });

export const leaseTtl = (id: string, flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const r = await api.leaseTimeToLive(context, { id: leaseOf(id), keys: flags.keys === true });
    const keys = r.keys.map(raw);
    if (flags.output === "json") out.print(json({ id, ttl: r.ttl, grantedTtl: r.grantedTtl, ...(flags.keys ? { keys } : {}) }));
    else if (r.ttl < 0) out.print(`lease ${id} already expired`);
    else
      out.printData(
        `lease ${id} granted with TTL(${r.grantedTtl}s), remaining(${r.ttl}s)${flags.keys ? `, attached keys([${keys.join(" ")}])` : ""}`,
      );
    return EXIT.done;
  });

export const leaseList = (flags: KvFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const { leases } = await api.leaseLeases(context);
    if (flags.output === "json") out.print(json({ leases: leases.map(hexId) }));
    else out.print([`found ${leases.length} leases`, ...leases.map(hexId)].join("\n"));
    return EXIT.done;
  });
