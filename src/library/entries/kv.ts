import { setTimeout as sleep } from "node:timers/promises";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { type Bytes, utf8 } from "../../lib/base/index.js";
import { type Disposers, type Log, startOrUnwind, unlessAborted } from "../../lib/host/index.js";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.js";
import { openInMemory } from "../../master/memory/index.js";
import { type MasterOptions, type RunningMaster, startMaster } from "../../master/process/index.js";
import * as etcd from "../../store/etcd/api/index.js";
import {
  type BytesInput,
  checkedApi,
  type KvApi,
  Lifetime,
  type PutInput,
  type RangeInput,
  readers,
} from "../../store/etcd/checked/index.js";
import { type StoreMember, WrongDirectory } from "../../store/etcd/member/index.js";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { AbortScope, createKv, type Kv, optional, Session, StoreClosed } from "../kv/index.js";
import { checkPeers, checkWithoutPeers, configuredPeerUrls, memberPeerUrls, type PeersCheck } from "./kv-members.js";
import { type OpenOptions, parseOpenOptions, type ResolvedOpenOptions } from "./kv-options.js";

// This is the entry point `trimast/kv`. `open` embeds an etcd-compatible store member in this process, and `connect`
// connects to a remote store or to etcd. Both offer etcd's API and a higher-level handle with keys, watches, leases,
// locks and elections. A "master" is a store member together with its listeners.

export { DirectoryLocked, StartRefused } from "../../cluster/directory/index.js";
export type {
  AuthApi,
  AuthStatusResult,
  Credentials,
  changed,
  ETCD_ERRORS,
  EtcdApi,
  EtcdCode,
  etcdCodeOf,
  GRPC,
  GrpcCode,
  Later,
  Listener,
  PasswordChange,
  PasswordHash,
  Permission,
  PermissionType,
  RoleOfUser,
  RolePermission,
  RoleRange,
  TXN_DEPTH_MAX,
  UserAddRequest,
} from "../../store/etcd/api/index.js";
export { EtcdError, isUnavailable, RemoteError } from "../../store/etcd/api/index.js";
export type * from "../../store/etcd/api/types.js";
export type {
  BytesInput,
  CompareInput,
  DeleteRangeInput,
  KvApi,
  KvAuthApi,
  KvWatchStream,
  PutInput,
  RangeInput,
  RequestOpInput,
  TxnInput,
  WatchCreateInput,
} from "../../store/etcd/checked/index.js";
export { CannotRecover, WrongDirectory } from "../../store/etcd/member/index.js";
export { LeaseLost, LockLost, OutcomeUnknown, RevisionConflict, StoreClosed, StoreUnavailable } from "../kv/index.js";
export type * from "../kv/types.js";
export type { OpenOptions } from "./kv-options.js";

/** A store member that runs in this process. It has the same interface as a remote store. */
export interface EmbeddedStore {
  readonly api: KvApi;
  /** The ports on which the store listens for clients, if `listen` is set. */
  readonly clientPorts: readonly number[];
  close(): Promise<void>;
}

const { bytes, callback, flag, listOf, record, throwTypeError, text } = readers;
/** A member that has no majority after this time logs a warning. */
const WAIT_WARNING_MS = 10_000;
const REPLAY_MS_MAX = 60_000;
const REPLAY_POLL_MS = 10;

const createSession = (api: etcd.EtcdApi, nowMs?: () => number): Session =>
  new Session({ api, clock: createNodeClock(), random: createNodeRandom(), nowMs });

/**
 * Opens (or creates) a store: in memory without options, durable in `dataDir`, replicated with `name` and `peers`. A member of a
 * replicated store waits for a majority. Rejects with DirectoryLocked when another process has the directory open. If the store fails later,
 * on a full disk for example, waiting and later calls reject with the EtcdError "stopped", whose `cause` is the failure.
 */
export async function open(options?: OpenOptions): Promise<EmbeddedStore & Kv> {
  const lifetime = new Lifetime();
  if (options === undefined) {
    const member = await openInMemory();
    return { ...createHandle(member, lifetime), api: checkedApi(member.api, lifetime), clientPorts: [] };
  }
  const config = parseOpenOptions(options);
  const log = createNodeLog({ level: "warn" });
  const onFatalError = (cause: unknown): void => {
    const why = cause instanceof Error ? cause.message : String(cause);
    log.error("the embedded store failed", { dataDir: config.dataDir, why });
    lifetime.end(new etcd.EtcdError("stopped", { more: `the store failed: ${why}`, cause }));
  };
  // A member that has failed must not go on waiting for a majority.
  const quorumWait = new AbortScope(config.signal);
  lifetime.onEnd((error) => quorumWait.abort(error));
  const starting = startOrUnwind((disposers) => start({ ...config, signal: quorumWait.signal }, log, onFatalError, disposers)).finally(() =>
    quorumWait.detach(),
  );
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopping ??= starting.then((master) => master.stop());
    return stopping;
  };
  // Clients of `listen` must not keep waiting for a member that has failed. A caller of `close` gets its error.
  lifetime.onEnd(() => queueMicrotask(() => void stop().catch(() => {})));
  const master = await lifetime
    .run(() => starting)
    .catch(async (error: unknown) => {
      // Wait for the stop, so that the directory is free for the caller's next attempt. The time limit covers a hanging disk.
      const limit = new AbortScope().abortAfter(createNodeClock(), CLUSTER_LIMITS.STOP_MS_MAX, () => error);
      await unlessAborted(stop(), limit.signal).catch(() => {});
      limit.detach();
      throw error;
    });
  // The `...Soon` methods were fast paths in version 0.1.0. They remain for compatibility, and always return undefined.
  const { rangeSoon, putSoon, leaseKeepAliveSoon } = master.api;
  const api = Object.assign(checkedApi(master.api, lifetime), { rangeSoon, putSoon, leaseKeepAliveSoon });
  return { ...createHandle({ api: master.api, stop }, lifetime), api, clientPorts: master.clientPorts.map((p) => p.port) };
}

function createHandle(member: { readonly api: etcd.EtcdApi; stop(): Promise<void> }, lifetime: Lifetime): Kv {
  const session = createSession(member.api);
  lifetime.onEnd((error) => session.abortAll(error));
  return createKv(session, () => {
    lifetime.end(new etcd.EtcdError("stopped"));
    return member.stop();
  });
}

/** Starts a durable member. If it has peers, checks that the data directory matches them, and waits for a majority. */
async function start(
  { signal, ...config }: ResolvedOpenOptions,
  log: Log,
  onFatalError: (cause: unknown) => void,
  disposers: Disposers,
): Promise<RunningMaster> {
  signal?.throwIfAborted();
  // Selects the wording of suggested fixes in error messages.
  const advice = { kind: "kv" } as const;
  const peers = config.cluster.masters.flatMap((master) => master.peerUrls).join();
  if (peers === "")
    return startMaster({
      ...config,
      advice,
      log,
      fatal: onFatalError,
      inspect: async ({ state }) => throwIfMismatch(config, checkWithoutPeers(state.members.list())),
    });
  let opened: { readonly member: StoreMember; readonly verdict: PeersCheck } | undefined;
  const inspect = async (member: StoreMember): Promise<void> => {
    opened = { member, verdict: await checkMemberIdentity(config, member) };
  };
  const warning = setTimeout(() => {
    log.warn("waiting for a majority of the peers to start", { peers });
    if (opened !== undefined) warnIfPeersDiffer(config, opened.member, log);
  }, WAIT_WARNING_MS);
  const removed = (): void => onFatalError(new Error(`${config.name} was removed from the store's members`));
  // A joining member waits inside startMaster, until it has received the store's state from its peers or is stopped.
  let abort = (): void => {};
  const waiting: MasterOptions["waiting"] = async (member) => {
    // `transfer: false` stops the member without first handing over Raft leadership.
    abort = () => void member.stop({ transfer: false }).catch(onFatalError);
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort);
  };
  try {
    // With `dataDecides`, the stored member list takes precedence over `peers`.
    const master = await startMaster({ ...config, advice, log, fatal: onFatalError, waiting, removed, inspect, dataDecides: true });
    disposers.defer(() => master.stop({ transfer: false }));
    await awaitMajority(master, signal);
    if (opened?.verdict.kind === "moved")
      await master.api.memberUpdate({ user: "root" }, { id: master.member.id, peerUrls: opened.verdict.peerUrls });
    warnIfPeersDiffer(config, master.member, log);
    return master;
  } finally {
    clearTimeout(warning);
    signal?.removeEventListener("abort", abort);
  }
}

type MemberConfig = Omit<ResolvedOpenOptions, "signal">;

/**
 * Reports a mismatch only once the Raft log has been replayed, because after a crash the last membership change may be only there.
 * The replay ends at the commit index, or at the last entry for a single member, which commits its whole log by itself.
 */
async function checkPeersAfterReplay(config: MemberConfig, member: StoreMember): Promise<PeersCheck> {
  const { commit, lastIndex } = member.raft.status();
  for (const endMs = member.nowMs() + REPLAY_MS_MAX; ; await sleep(REPLAY_POLL_MS)) {
    const [localMember, members] = [member.state.members.get(member.id), member.state.members.list()];
    const verdict: PeersCheck = localMember === undefined ? { kind: "fits" } : checkPeers(config, localMember, members);
    const isReplayed = member.state.appliedIndex >= (members.length === 1 ? lastIndex : commit);
    if (verdict.kind === "fits" || isReplayed || member.stopped || member.nowMs() > endMs) return verdict;
  }
}

async function checkMemberIdentity(config: MemberConfig, member: StoreMember): Promise<PeersCheck> {
  // For compatibility with earlier versions, accept a mismatch if the caller passed `join` or the peers that
  // bootstrapped the store, because the membership may have changed since.
  const toleratesMismatch = config.initialState === "existing" || member.parts.config.initialMembers.length > 0;
  const verdict = await checkPeersAfterReplay(config, member);
  // Never accept a mismatch for a store that has always had one member: the other peers may have bootstrapped a separate
  // store.
  const { members } = member.state;
  const wasAlwaysAlone = members.list().length === 1 && members.removed().length === 0 && config.cluster.masters.length > 1;
  if (!toleratesMismatch || wasAlwaysAlone) throwIfMismatch(config, verdict);
  return verdict;
}

function throwIfMismatch(config: MemberConfig, verdict: PeersCheck): void {
  if (verdict.kind === "refused") throw new WrongDirectory(`${config.dataDir} belongs to ${verdict.why}`);
}

function warnIfPeersDiffer(config: MemberConfig, member: StoreMember, log: Log): void {
  const [peers, members] = [configuredPeerUrls(config).join(), memberPeerUrls(member.state.members.list()).join()];
  const fix = "correct peers, or change the members with api.memberAdd, api.memberRemove or api.memberUpdate";
  if (members !== "" && members !== peers) log.warn("peers differs from the store's members, which are used", { peers, members, fix });
}

/** Any response to a linearizable read proves that there is a majority, even an error such as permission denied. */
async function awaitMajority(master: RunningMaster, signal: AbortSignal | undefined): Promise<void> {
  const call = { what: "open", signal, limitMs: Number.POSITIVE_INFINITY };
  const probe = etcd.rangeRequest({ key: utf8("health"), countOnly: true });
  const read = async (context: etcd.CallContext) => master.member.stopped || master.api.range(context, probe);
  await createSession(master.api)
    .retry(call, read)
    .catch(() => {});
  signal?.throwIfAborted();
}

const readRemoteOptions = record({
  endpoints: (value, path) => {
    const endpoints = listOf(text)(value, path);
    return endpoints.length > 0 ? endpoints : throwTypeError(`${path}.length`, "1 or more", 0);
  },
  tls: optional(record({ ca: optional(bytes), cert: optional(bytes), key: optional(bytes), insecureSkipVerify: optional(flag) })),
  user: optional(record({ name: text, password: text })),
  ignoreProxy: optional(flag),
  nowMs: optional(callback<() => number>),
}) as readers.Validator<RemoteOptions>;

export interface RemoteStore extends KvApi {
  readonly kv: Kv;
  /** Disconnects immediately, and leaves leases and locks to expire. `kv.close()` and `await using` release them first. */
  close(): void;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Connects to a remote store or to etcd, with the same interface as `open`. Throws TypeError for invalid options. */
export function connect(options: RemoteOptions): RemoteStore {
  const checked = readRemoteOptions(options, "connect: options");
  const remote = new RemoteEtcd(checked);
  // `moveTo` replaces the list of endpoints.
  const moveTo = (endpoints: unknown): boolean => remote.moveTo(listOf(text)(endpoints, "moveTo: endpoints"));
  const session = createSession(remote, checked.nowMs);
  const close = (): void => {
    session.abortAll(new StoreClosed());
    remote.close();
  };
  const kv = createKv(session, close);
  return Object.assign(checkedApi(remote, new Lifetime()), { kv, close, moveTo, [Symbol.asyncDispose]: kv.close });
}

/** Converts those of the fields that are strings to bytes. Other invalid values are left for the call to reject. */
function withBytes<T extends object>(input: T, ...fields: readonly (keyof T)[]): unknown {
  const converted: Record<keyof T, unknown> = { ...input };
  for (const field of fields) {
    const value = converted[field];
    if (typeof value === "string" && value.isWellFormed()) converted[field] = utf8(value);
  }
  return converted;
}

/** Builds a complete range request. By default it is a linearizable, unsorted read of one key at the newest revision. */
export const rangeRequest = (input: RangeInput): etcd.RangeRequest =>
  etcd.rangeRequest(withBytes(input, "key", "rangeEnd") as etcd.RangeRequest);
/** Builds a complete put request. By default it has no lease and does not return the previous value. */
export const putRequest = (input: PutInput): etcd.PutRequest => etcd.putRequest(withBytes(input, "key", "value") as etcd.PutRequest);
/** The `rangeEnd` of all keys with this prefix. */
export const prefixEnd = (prefix: BytesInput): Bytes => etcd.prefixEnd(bytes(prefix, "prefixEnd: prefix"));
