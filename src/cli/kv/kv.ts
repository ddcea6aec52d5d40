import { pause } from "../../cluster/members/index.js";
import { hexId, leaseId, utf8 } from "../../lib/base/index.js";
import { readText } from "../../lib/host/text/index.js";
import { toStoreOperationError } from "../../operations/observe/remote/index.js";
import {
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
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { KV_RESYNC_RETRY_MS, KV_TIMEOUT_MS } from "../limits.js";
import type { Out } from "../out.js";
import { createClientOptionsFactory, resolveStoreEndpoints, type StoreFlags, withStore } from "../store-target.js";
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

export interface KvFlags extends RangeFlags, StoreFlags {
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
