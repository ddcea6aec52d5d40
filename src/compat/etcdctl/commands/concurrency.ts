// Locks and elections use the keys of etcd's Go package `concurrency`: each candidate writes NAME/LEASE, and the oldest key wins.
import { once } from "node:events";
import { type Bytes, fromLatin1, leaseId, NO_BYTES } from "../../../lib/base/index.ts";
import type { KeyValue } from "../../../lib/wire/gen/etcd-kv.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { type CallContext, type KeyRange, prefixEnd, type WatchEvent } from "../../../store/etcd/api/index.ts";
import { runChild } from "../child.ts";
import type { Client } from "../client.ts";
import { badArgs, CommandFailure, EXIT } from "../failure.ts";
import type { CommandTable, Invocation } from "../invocation.ts";
import { keepLeaseAlive } from "../keep-alive.ts";
import { LOCK_TTL_SECONDS, SESSION_TTL_SECONDS } from "../limits.ts";
import { rangeReport } from "../print/keys.ts";
import { type ByteString, decodeText } from "../syntax/byte-string.ts";
import { toggle } from "../syntax/flags.ts";
import { toCounter } from "../syntax/numbers.ts";
import { openWatcher } from "../watcher.ts";

const { range: RANGE, txn: TXN, deleteRange: DELETE } = pb.KVService;
const OLDEST = { sortTarget: pb.RangeRequestSortTarget.CREATE, sortOrder: pb.RangeRequestSortOrder.ASCEND, limit: 1 } as const;
const NEWEST = { ...OLDEST, sortOrder: pb.RangeRequestSortOrder.DESCEND } as const;

function candidatesOf(name: ByteString): KeyRange {
  const key = fromLatin1(`${name}/`);
  return { key, rangeEnd: prefixEnd(key) };
}

interface Candidacy {
  readonly name: ByteString;
  readonly value: Bytes;
  readonly ttl: number;
}

interface Leadership {
  readonly key: ByteString;
  /** The response that showed the candidate's key to be the oldest. */
  readonly response: pb.RangeResponse;
  /** Resolves at SIGINT or SIGTERM, and rejects if the lease is lost first. */
  untilStopped(): Promise<void>;
}

/** Waits for the candidate's turn, runs `lead`, and then deletes the candidate's key. */
async function withLeadership(
  invocation: Invocation,
  candidacy: Candidacy,
  lead: (leadership: Leadership) => Promise<void>,
): Promise<void> {
  const client = await invocation.connect();
  const { id, ttl } = await client.read(pb.LeaseService.leaseGrant, { ttl: candidacy.ttl }, client.context);
  const stop = invocation.environment.listenForStop();
  const session = new AbortController();
  const renewals = keepLeaseAlive(client.api, leaseId(id), {
    context: client.context,
    firstTimeoutMs: ttl * 1_000,
    signal: session.signal,
  });
  const endSession = (): void => session.abort();
  drain(renewals).then(endSession, endSession);

  const signal = AbortSignal.any([stop, session.signal]);
  const key = `${candidacy.name}/${id.toString(16)}`;
  const expired = new CommandFailure(EXIT.error, "session expired");
  const untilStopped = async (): Promise<void> => {
    if (!signal.aborted) await once(signal, "abort");
    if (!stop.aborted) throw expired;
  };
  // Only this process writes the key, so its deletion may be repeated.
  const release = () => client.read(DELETE, { key: fromLatin1(key) });
  try {
    const response = await awaitTurn(client, { ...client.context, signal }, { ...candidacy, key: fromLatin1(key), lease: id });
    if (response.kvs.length === 0) throw expired;
    await lead({ key, response, untilStopped });
  } catch (error) {
    const isCausedByExpiry = session.signal.aborted && !(error instanceof ChildFailure);
    // If the deletion fails too, the key expires with its lease.
    await release().catch(() => {});
    throw isCausedByExpiry ? expired : error;
  } finally {
    endSession();
  }
  await release();
}

async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}

type Candidate = Candidacy & { readonly key: Bytes; readonly lease: bigint };

/** Returns the candidate's key once no older one exists. The response has no key if the candidate's lease has expired by then. */
async function awaitTurn(client: Client, context: CallContext, { name, key, value, lease }: Candidate): Promise<pb.RangeResponse> {
  const isNew = { key, target: pb.CompareCompareTarget.CREATE, createRevision: 0 };
  const readOwn = { requestRange: { key } };
  // The comparison makes the transaction safe to repeat.
  const request = { compare: [isNew], success: [{ requestPut: { key, value, lease } }, readOwn], failure: [readOwn] };
  const { responses } = await client.read(TXN, request, context);
  const createRevision = responses.at(-1)?.responseRange?.kvs[0]?.createRevision ?? 0;
  for (;;) {
    const { header, kvs } = await client.read(RANGE, { ...candidatesOf(name), ...NEWEST, maxCreateRevision: createRevision - 1 }, context);
    const [predecessor] = kvs;
    if (predecessor === undefined) return client.read(RANGE, { key }, context);
    for await (const { event } of watchEvents(client, context, { key: predecessor.key, rangeEnd: NO_BYTES }, header))
      if (event.type === "delete") break;
  }
}

/** Yields the events after the header's revision. It returns after a compaction, and the caller then reads the keys again. */
async function* watchEvents(
  client: Client,
  context: CallContext,
  range: KeyRange,
  after: pb.ResponseHeader | undefined,
): AsyncGenerator<{ readonly header: pb.ResponseHeader; readonly event: WatchEvent }> {
  const { responses } = openWatcher(client.api, context, { ...range, startRevision: (after?.revision ?? 0) + 1 });
  for await (const { header, events, canceled, compactRevision, cancelReason } of responses) {
    if (compactRevision > 0) return;
    if (canceled) throw new CommandFailure(EXIT.error, `watch was canceled (${cancelReason})`);
    for (const event of events) yield { header, event };
  }
}

class ChildFailure extends CommandFailure {}

async function lock(invocation: Invocation): Promise<void> {
  const { line, environment } = invocation;
  const [name, ...command] = line.args;
  if (name === undefined) throw badArgs("lock takes a lock name argument and an optional command to execute");
  const ttl = toCounter(line.integer("ttl"));
  if (ttl <= 0) environment.complain(`Warning: --ttl must be positive; using ${SESSION_TTL_SECONDS}`);
  await withLeadership(invocation, { name, value: NO_BYTES, ttl: ttl > 0 ? ttl : SESSION_TTL_SECONDS }, async (held) => {
    if (command.length === 0) return showUntilStopped(invocation, held);
    const variables = { ETCD_LOCK_KEY: decodeText(held.key), ETCD_LOCK_REV: String(held.response.header?.revision) };
    const code = await runChild(invocation, command, { ...variables, ...environment.variables });
    if (code !== 0) throw new ChildFailure(code, `exit status ${code}`);
  });
}

function showUntilStopped(invocation: Invocation, { response, untilStopped }: Leadership): Promise<void> {
  invocation.show(rangeReport(response));
  return untilStopped();
}

async function elect(invocation: Invocation): Promise<void> {
  const { line } = invocation;
  const [name, proposal, ...surplus] = line.args;
  if (name === undefined || surplus.length > 0) throw badArgs("elect takes one election name argument and an optional proposal argument");
  await invocation.target();
  if (line.boolean("listen") !== (proposal === undefined)) throw badArgs("elect needs either a proposal or -l");
  if (proposal !== undefined)
    return withLeadership(invocation, { name, value: fromLatin1(proposal), ttl: SESSION_TTL_SECONDS }, (held) =>
      showUntilStopped(invocation, held),
    );
  const client = await invocation.connect();
  const signal = invocation.environment.listenForStop();
  const show = (header: pb.ResponseHeader | undefined, kv: KeyValue): void =>
    invocation.show(rangeReport({ header, kvs: [kv], more: false, count: 0 }));
  await observe(client, { ...client.context, signal }, { name, show }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}

interface Observer {
  readonly name: ByteString;
  show(header: pb.ResponseHeader | undefined, leader: KeyValue): void;
}

/** Shows each leader, and each new proposal of a leader. */
async function observe(client: Client, context: CallContext, { name, show }: Observer): Promise<never> {
  const candidates = candidatesOf(name);
  const awaitFirstCandidate = async (after: pb.ResponseHeader | undefined) => {
    for await (const { header, event } of watchEvents(client, context, candidates, after))
      if (event.type === "put") return { header: { ...header, revision: event.kv.modRevision }, kvs: [event.kv] };
    return { header: after, kvs: [] };
  };
  for (;;) {
    const current = await client.read(RANGE, { ...candidates, ...OLDEST }, context);
    const { header, kvs } = current.kvs.length > 0 ? current : await awaitFirstCandidate(current.header);
    const [leader] = kvs;
    if (leader === undefined) continue;
    show(header, leader);
    for await (const change of watchEvents(client, context, { key: leader.key, rangeEnd: NO_BYTES }, header)) {
      if (change.event.type === "delete") break;
      show(change.header, change.event.kv);
    }
  }
}

export const CONCURRENCY_COMMANDS: CommandTable = {
  lock: {
    usage: "<name> [command...]",
    summary: "Hold a lock while a command runs, or until interrupted",
    flags: { ttl: { type: "integer", default: String(LOCK_TTL_SECONDS), help: "TTL of the lock's lease in seconds" } },
    run: lock,
  },
  elect: {
    usage: "<name> [proposal]",
    summary: "Take part in an election, or observe it",
    flags: { listen: { ...toggle("print each leader"), short: "l" } },
    run: elect,
  },
};
