import { setTimeout as sleep } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { DEFAULT_STORE } from "../../cluster/settings/index.ts";
import { type Bytes, utf8 } from "../../lib/base/index.ts";
import { type Disposers, type Log, startOrUnwind, unlessAborted } from "../../lib/host/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom, isFakeTimer, requireRealTimers } from "../../lib/host/node/index.ts";
import { openInMemory } from "../../master/memory/index.ts";
import { type MasterOptions, type RunningMaster, startMaster } from "../../master/process/index.ts";
import * as etcd from "../../store/etcd/api/index.ts";
import {
  type BytesInput,
  checkedApi,
  type KvApi,
  Lifetime,
  type PutInput,
  type RangeInput,
  readers,
} from "../../store/etcd/checked/index.ts";
import { type StoreMember, WrongDirectory } from "../../store/etcd/member/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import { AbortScope, createKv, type Kv, optional, Session, StoreClosed } from "../../store/kv/index.ts";
import { checkPeers, checkWithoutPeers, configuredPeerUrls, memberPeerUrls, type PeersCheck } from "./kv-members.ts";
import { type OpenOptions, parseOpenOptions, type ResolvedOpenOptions } from "./kv-options.ts";

// This is the entry point `trimast/kv`. `open` embeds an etcd-compatible store member in this process, and `connect`
// connects to a remote store or to etcd. Both offer etcd's API (`KvApi`) and a higher-level handle (`Kv`) with keys, watches,
// leases, locks and elections.
//
// An embedded store with a data directory runs on the same code as Trimast's control plane, where a store member together with its
// listeners is called a "master". `config.cluster.masters` therefore lists the members that the `peers` option names.

export { DirectoryLocked, StartRefused } from "../../cluster/directory/index.ts";
export { encodeJson } from "../../lib/base/index.ts";
// The type declarations of the API refer to these names. They are exported only as types, even those that are constants or functions.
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
} from "../../store/etcd/api/index.ts";
export { EtcdError, isUnavailable, RemoteError } from "../../store/etcd/api/index.ts";
export type * from "../../store/etcd/api/types.ts";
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
} from "../../store/etcd/checked/index.ts";
export { CannotRecover, WrongDirectory } from "../../store/etcd/member/index.ts";
export {
  LeaseLost,
  LockLost,
  OutcomeUnknown,
  RevisionConflict,
  StoreClosed,
  StoreUnavailable,
  TransactionConflict,
} from "../../store/kv/index.ts";
export type * from "../../store/kv/types.ts";
export type { OpenOptions } from "./kv-options.ts";

/** A store member that runs in this process. It has the same interface as a remote store. */
export interface EmbeddedStore {
  readonly api: KvApi;
  /** The ports on which the store listens for clients, if `open` was called with the `listen` option. */
  readonly clientPorts: readonly number[];
  close(): Promise<void>;
}

// Each of these readers takes an argument that may come from untyped JavaScript, and returns it with its type or throws a TypeError.
const { requireBytes, callback, requireBoolean, listOf, objectOf, throwTypeError, requireString } = readers;
/** A starting member logs a warning if it has not reached a majority of its peers after this time. */
const WAIT_WARNING_MS = 10_000;
/** The longest time that `checkPeersAfterReplay` waits for the member to apply its Raft log. */
const REPLAY_MS_MAX = 60_000;
const REPLAY_POLL_MS = 10;

/** V8's heap limit includes up to this much for young objects, which lasting data cannot use. */
const YOUNG_HEAP_BYTES = 96 * 1024 * 1024;

/** A store in memory may fill half of the heap, so that it refuses writes before the process runs out of memory. */
function memoryQuotaBytes(): number {
  const limitBytes = getHeapStatistics().heap_size_limit;
  const oldHeapBytes = Math.max(limitBytes - YOUNG_HEAP_BYTES, limitBytes / 4);
  return Math.min(DEFAULT_STORE.quotaBytes, Math.floor(oldHeapBytes / 2));
}

/** A `Session` runs the calls of the higher-level handle, with their retries and timeouts. */
const createSession = (api: etcd.EtcdApi, nowMs?: () => number): Session =>
  new Session({ api, clock: createNodeClock(), random: createNodeRandom(), nowMs });

/**
 * Opens a store, and creates it if necessary. Without options, the store is in memory. With `dataDir` it is durable, and with `name` and
 * `peers` it is also replicated. For a replicated store, the promise resolves once a majority of the members is running.
 *
 * Rejects with DirectoryLocked if another process has the directory open. If the store fails later, for example because the disk is full,
 * pending and later calls reject with the EtcdError "stopped", whose `cause` is the failure.
 */
export async function open(options?: OpenOptions): Promise<EmbeddedStore & Kv> {
  requireRealTimers(setImmediate);
  // The lifetime ends when the store fails or is closed. Calls that go through `lifetime.run` then reject.
  const lifetime = new Lifetime();
  if (options === undefined) {
    const member = await openInMemory(undefined, undefined, { compactsNearQuota: true, quotaBytes: memoryQuotaBytes() });
    return { ...createHandle(member, lifetime), api: checkedApi(member.api, lifetime), clientPorts: [] };
  }
  const config = parseOpenOptions(options);
  const log = createNodeLog({ level: "warn" });
  const onFatalError = (cause: unknown): void => {
    const why = cause instanceof Error ? cause.message : String(cause);
    log.error("the embedded store failed", { dataDir: config.dataDir, why });
    // `more` adds detail to the standard message of the error.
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
  // Stop a member that has failed, so that its network clients are disconnected instead of waiting for it. An error from stopping is
  // ignored here, because `close` returns the same promise and reports it.
  lifetime.onEnd(() => queueMicrotask(() => void stop().catch(() => {})));
  const master = await lifetime
    .run(() => starting)
    .catch(async (error: unknown) => {
      // Wait until the member has stopped, so that the caller can open the directory again. The timeout is for a disk that hangs.
      const timeout = new AbortScope().abortAfter(createNodeClock(), CLUSTER_LIMITS.STOP_MS_MAX, () => error);
      await unlessAborted(stop(), timeout.signal).catch(() => {});
      timeout.detach();
      throw error;
    });
  const api = checkedApi(master.api, lifetime);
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
  // This makes error messages suggest fixes that suit a user of `trimast/kv`, rather than a user of the command line.
  const advice = { kind: "kv" } as const;
  const peers = config.cluster.masters.flatMap((master) => master.peerUrls).join();
  // `startMaster` calls `inspect` once it has loaded the member's data, and fails if that callback rejects. It calls `fatal` if the
  // member fails with an error from which it cannot recover.
  if (peers === "")
    return startMaster({
      ...config,
      advice,
      log,
      fatal: onFatalError,
      inspect: async ({ state }) => throwIfMismatch(config, checkWithoutPeers(state.members.list())),
    });
  let inspected: { readonly member: StoreMember; readonly peersCheck: PeersCheck } | undefined;
  const inspect = async (member: StoreMember): Promise<void> => {
    inspected = { member, peersCheck: await checkMemberIdentity(config, member) };
  };
  const warningTimer = setTimeout(() => {
    log.warn("waiting for a majority of the peers to start", { peers });
    if (inspected !== undefined) warnIfPeersDiffer(config, inspected.member, log);
  }, WAIT_WARNING_MS);
  const onRemoved = (): void => onFatalError(new Error(`${config.name} was removed from the store's members`));
  // For a joining member, `startMaster` does not return until the member has received the store's state from its peers. To abort that
  // wait, the member must be stopped.
  let stopMember = (): void => {};
  const onWaitingForState: MasterOptions["waiting"] = async (member) => {
    // `transfer: false` stops the member without first handing over Raft leadership.
    stopMember = () => void member.stop({ transfer: false }).catch(onFatalError);
    if (signal?.aborted) stopMember();
    else signal?.addEventListener("abort", stopMember);
  };
  try {
    const master = await startMaster({
      ...config,
      advice,
      log,
      fatal: onFatalError,
      waiting: onWaitingForState,
      removed: onRemoved,
      inspect,
      // If the member list in the data directory differs from the `peers` option, the data directory takes precedence.
      dataDecides: true,
    });
    disposers.defer(() => master.stop({ transfer: false }));
    await awaitMajority(master, signal);
    if (inspected?.peersCheck.kind === "singleMemberMoved")
      await master.api.memberUpdate({ user: "root" }, { id: master.member.id, peerUrls: inspected.peersCheck.peerUrls });
    warnIfPeersDiffer(config, master.member, log);
    return master;
  } finally {
    clearTimeout(warningTimer);
    signal?.removeEventListener("abort", stopMember);
  }
}

type MemberConfig = Omit<ResolvedOpenOptions, "signal">;

/**
 * Compares the `name` and `peers` options with the stored member list.
 *
 * Any result other than "match" is returned only after the member has applied its Raft log, because after a crash the latest membership
 * change may exist only in the log. The member applies the log up to the commit index. The only member of a store applies all of it,
 * because it commits entries by itself.
 */
async function checkPeersAfterReplay(config: MemberConfig, member: StoreMember): Promise<PeersCheck> {
  const { commit, lastIndex } = member.raft.status();
  for (const endMs = member.nowMs() + REPLAY_MS_MAX; ; await sleep(REPLAY_POLL_MS)) {
    const [localMember, members] = [member.state.members.get(member.id), member.state.members.list()];
    const peersCheck: PeersCheck = localMember === undefined ? { kind: "match" } : checkPeers(config, localMember, members);
    const isReplayed = member.state.appliedIndex >= (members.length === 1 ? lastIndex : commit);
    if (peersCheck.kind === "match" || isReplayed || member.stopped || member.nowMs() > endMs) return peersCheck;
  }
}

/** Throws WrongDirectory if the options do not describe the member in the data directory, unless that mismatch is tolerated. */
async function checkMemberIdentity(config: MemberConfig, member: StoreMember): Promise<PeersCheck> {
  // Earlier Trimast versions accepted a mismatch in the following two cases, so it is still tolerated. In both, the options may simply
  // be outdated, because members can have been added or removed since this member first started.
  const hasJoinOption = config.initialState === "existing";
  const hasBootstrapPeers = member.parts.config.initialMembers.length > 0; // `peers` is the list with which the store was created.
  const toleratesMismatch = hasJoinOption || hasBootstrapPeers;
  const peersCheck = await checkPeersAfterReplay(config, member);
  // A mismatch is never tolerated if `peers` lists several members but this store has always had only one, because the other peers
  // may have bootstrapped a separate store.
  const { members } = member.state;
  const risksSeparateStore = members.list().length === 1 && members.removed().length === 0 && config.cluster.masters.length > 1;
  if (!toleratesMismatch || risksSeparateStore) throwIfMismatch(config, peersCheck);
  return peersCheck;
}

function throwIfMismatch(config: MemberConfig, peersCheck: PeersCheck): void {
  if (peersCheck.kind === "mismatch") throw new WrongDirectory(`${config.dataDir} belongs to ${peersCheck.directoryOwner}`);
}

function warnIfPeersDiffer(config: MemberConfig, member: StoreMember, log: Log): void {
  const [peers, members] = [configuredPeerUrls(config).join(), memberPeerUrls(member.state.members.list()).join()];
  const fix = "correct the peers option, or change the members with api.memberAdd, api.memberRemove or api.memberUpdate";
  if (members !== "" && members !== peers)
    log.warn("the peers option differs from the stored member list; using the stored list", { peers, members, fix });
}

/**
 * Waits until a majority of the members is running, by retrying a linearizable read while the store is unavailable. Any other response
 * proves that there is a majority, even an error such as permission denied.
 */
async function awaitMajority(master: RunningMaster, signal: AbortSignal | undefined): Promise<void> {
  const retryOptions = { description: "open", signal, timeoutMs: Number.POSITIVE_INFINITY };
  const probe = etcd.rangeRequest({ key: utf8("health"), countOnly: true });
  const read = async (context: etcd.CallContext) => master.member.stopped || master.api.range(context, probe);
  await createSession(master.api)
    .retry(retryOptions, read)
    .catch(() => {});
  signal?.throwIfAborted();
}

const readRemoteOptions = objectOf({
  endpoints: (value, path) => {
    const endpoints = listOf(requireString)(value, path);
    return endpoints.length > 0 ? endpoints : throwTypeError(`${path}.length`, "1 or more", 0);
  },
  tls: optional(
    objectOf({
      ca: optional(requireBytes),
      cert: optional(requireBytes),
      key: optional(requireBytes),
      insecureSkipVerify: optional(requireBoolean),
    }),
  ),
  user: optional(objectOf({ name: requireString, password: requireString })),
  ignoreProxy: optional(requireBoolean),
  nowMs: optional(callback<() => number>),
}) as readers.Validator<Omit<RemoteOptions, "checkServer" | "transport">>;

export interface RemoteStore extends KvApi {
  readonly kv: Kv;
  /** Disconnects immediately, and leaves leases and locks to expire. `kv.close()` and `await using` release them first. */
  close(): void;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Connects to a remote store or to etcd, with the same interface as `open`. Throws TypeError for invalid options. */
export function connect(options: RemoteOptions): RemoteStore {
  const checked = readRemoteOptions(options, "connect: options");
  // This is not an error, because a test that keeps advancing its fake timers can connect.
  if (isFakeTimer(globalThis.setImmediate))
    process.emitWarning("connect: grpc-js makes no progress while fake timers stand still. Use real timers, or open()", "TrimastWarning");
  const remote = new RemoteEtcd(checked);
  // `moveTo` replaces the list of endpoints, and returns false if it is unchanged.
  const moveTo = (endpoints: unknown): boolean => remote.moveTo(listOf(requireString)(endpoints, "moveTo: endpoints"));
  const session = createSession(remote, checked.nowMs);
  const close = (): void => {
    session.abortAll(new StoreClosed());
    remote.close();
  };
  const kv = createKv(session, close);
  return Object.assign(checkedApi(remote, new Lifetime()), { kv, close, moveTo, [Symbol.asyncDispose]: kv.close });
}

/**
 * Returns a copy of `input` in which the given fields are encoded as UTF-8 if they are well-formed strings. Any other value is left
 * unchanged, and is validated when the request is sent.
 */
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
export const prefixEnd = (prefix: BytesInput): Bytes => etcd.prefixEnd(requireBytes(prefix, "prefixEnd: prefix"));
