import { pause } from "../../cluster/members/index.ts";
import { isOutage, openWatcher } from "../../compat/etcdctl/index.ts";
import { toStoreOperationError } from "../../operations/observe/remote/index.ts";
import { type KeyRange, rangeRequest, type WatchEvent, type WatchResponse } from "../../store/etcd/api/index.ts";
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { KV_RESYNC_RETRY_MS, KV_TIMEOUT_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { createClientOptionsFactory, resolveStoreEndpoints } from "../store-target.ts";
import { parsing } from "./arguments.ts";
import { eventJson, kvJson } from "./json.ts";
import { type KeyFlags, parseRead, printBatched, printJson, printPairs } from "./keys.ts";

interface WatchFlags extends KeyFlags {
  readonly resync?: boolean;
}

/** Prints events until Ctrl-C, or until the store ends the watch. With `--resync`, a compaction does not end it. */
export async function watch(key: string, end: string | undefined, flags: WatchFlags, out: Out): Promise<ExitCode> {
  const request = await parsing("watch", () => parseRead([key, end], flags));
  const range = { key: request.key, rangeEnd: request.rangeEnd };
  const api = new RemoteEtcd(createClientOptionsFactory(flags)(resolveStoreEndpoints(flags)));
  api.keepsCreatedWatches = true;
  process.once("SIGINT", () => process.exit(EXIT.interrupted));
  try {
    for (let startRevision = request.revision; ;) {
      const { responses } = openWatcher(api, {}, { ...range, startRevision, prevKv: flags.prevKv === true });
      const { compactRevision, cancelReason } = await printUntilCancelled(responses, flags, out);
      if (compactRevision === 0) throw new CliError("TE0502", cancelReason);
      const fix = "add --resync to print the current keys and go on from there";
      if (!flags.resync) throw new CliError("TE0502", cancelReason || `compacted at revision ${compactRevision}`, { fix });
      const state = await readUntilAvailable(api, range, flags);
      printReset(state, flags, out);
      startRevision = state.header.revision + 1;
    }
  } finally {
    api.close();
  }
}

async function printUntilCancelled(responses: AsyncIterable<WatchResponse>, flags: WatchFlags, out: Out): Promise<WatchResponse> {
  try {
    for await (const response of responses) {
      if (response.canceled) return response;
      printEvents(response.events, flags, out);
    }
  } catch (error) {
    throw new CliError("TE0501", error instanceof Error ? error.message : String(error));
  }
  throw new CliError("TE0501", "the watch ended");
}

type RangeResult = Awaited<ReturnType<RemoteEtcd["range"]>>;

/** Waits through an outage, as the watch does. */
async function readUntilAvailable(api: RemoteEtcd, range: KeyRange, flags: WatchFlags): Promise<RangeResult> {
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS;
  for (; ; await pause(KV_RESYNC_RETRY_MS)) {
    try {
      return await api.range({ deadlineMonotonicMs: performance.now() + timeoutMs }, rangeRequest(range));
    } catch (error) {
      if (!isOutage(error)) throw toStoreOperationError(error, resolveStoreEndpoints(flags), timeoutMs);
    }
  }
}

/** A reader must replace its state with these keys, because the deletions that it has missed are unknown. */
function printReset({ header, kvs }: RangeResult, flags: WatchFlags, out: Out): void {
  if (flags.output === "json") return void printJson(out, { type: "reset", revision: header.revision, kvs: kvs.map(kvJson) });
  if (flags.output !== "value") out.print("RESET");
  const events = kvs.map((kv) => ({ type: "put", kv, prevKv: undefined }) as const);
  printEvents(events, flags, out);
}

function printEvents(events: readonly WatchEvent[], flags: WatchFlags, out: Out): void {
  if (flags.output === "json") {
    if (events.length > 0) out.print(events.map((event) => JSON.stringify(eventJson(event))).join("\n"));
    return;
  }
  const withKeys = flags.output !== "value";
  printBatched(out, (output) => {
    for (const { type, kv, prevKv } of events) {
      if (withKeys) output.line(type.toUpperCase());
      printPairs(output, prevKv ? [prevKv, kv] : [kv], { withKeys });
    }
  });
}
