import { closeSync, openSync, rmSync, writeSync } from "node:fs";
import { controlGet } from "../../cluster/control/index.ts";
import { controlSocketPath, listLiveMasters, readClusterFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { VERSION } from "../../cluster/settings/index.ts";
import { HistoryRecorder, type Recorded, RecordingWriter } from "../../dashboard/recording/index.ts";
import type { StoreFrame } from "../../dashboard/server/feed/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../kube/client/index.ts";
import type { Bytes } from "../../lib/base/index.ts";
import { withFailedPath } from "../../lib/host/folders/index.ts";
import { pause as pauseOn } from "../../lib/host/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { quorumFrame } from "../../master/dashboard/index.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";

/** Between two looks at each state. What was recorded until then is in the file. */
const LOOK_MS = 1_000;
const CALL_MS_MAX = 10_000;

export interface RecordOptions {
  readonly dataDir: string;
  readonly etcd: EtcdApi;
  /** Must not exist. */
  readonly file: string;
  readonly withSecrets: boolean;
  /** Ends the recording. */
  readonly ended: Promise<unknown>;
  /** All that had happened before is in the file. */
  readonly begun: () => void;
}
export interface RecordedFacts {
  readonly bytes: number;
  readonly records: number;
  /** The last revision whose change is in it; 0: there was none since the oldest one. */
  readonly revision: number;
}

/** Writes what the dashboard's feed tells, and the store's history, until it is ended. */
export async function recordCluster(options: RecordOptions): Promise<RecordedFacts> {
  const { etcd, file, withSecrets, ended, begun } = options;
  const clock = createNodeClock();
  const nowMs = (): number => clock.wallMs();
  const pause = (ms: number): Promise<void> => pauseOn(clock, ms);
  const descriptor = openSync(file, "wx", CLUSTER_LIMITS.FILE_MODE);
  let bytes = 0;
  let revision = 0;
  const save = (block: Bytes): void => {
    for (let at = 0; at < block.length;) at += writeSync(descriptor, block, at);
    bytes += block.length;
  };
  try {
    const writer = new RecordingWriter(save, { program: VERSION, atMs: nowMs(), withSecrets });
    const write = (record: Recorded): void => {
      if (record.kind === "change") revision = record.revision;
      writer.add(record);
    };
    const context = () => ({ deadlineMonotonicMs: clock.monotonicMs() + CALL_MS_MAX });
    const history = new HistoryRecorder({ etcd, context, write, withSecrets, pause, nowMs });
    const states = followStates(options.dataDir, { write, pause, nowMs, flush: () => writer.flush() });
    try {
      await history.begin().catch((error: unknown) => {
        rmSync(file);
        throw error;
      });
      writer.flush();
      begun();
      await ended;
    } finally {
      await Promise.all([history.stop(), states.stop()]);
    }
    writer.end(nowMs());
    return { bytes, records: writer.records, revision };
  } catch (error) {
    throw withFailedPath(error, file);
  } finally {
    closeSync(descriptor);
  }
}

interface Looks {
  readonly write: (record: Recorded) => void;
  readonly flush: () => void;
  readonly pause: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
}
type Topic = "quorum" | "store" | "requests";

/** The states of the feed, each by the shortest way: what is broken may be the API. */
function followStates(dataDir: string, { write, flush, pause, nowMs }: Looks): { stop(): Promise<void> } {
  const requests = requestsOf(dataDir);
  const reads: Readonly<Record<Topic, () => Promise<object>>> = {
    quorum: () => quorumFrame(dataDir, nowMs),
    store: () => storeFrame(dataDir),
    requests: requests.read,
  };
  let isStopped = false;
  const look = async ([topic, read]: [string, () => Promise<object>]): Promise<void> => {
    const record: Recorded = await read().then(
      (data) => ({ kind: "state", topic, atMs: nowMs(), data }),
      (error: Error) => ({ kind: "silence", topic, atMs: nowMs(), why: error.message }),
    );
    if (!isStopped) write(record);
  };
  const follow = async (): Promise<void> => {
    while (!isStopped) {
      await Promise.all(Object.entries(reads).map(look));
      flush();
      await Promise.race([pause(LOOK_MS), stopping]);
    }
  };
  let stop: () => void = () => {};
  const stopping = new Promise<void>((resolve) => {
    stop = resolve;
  });
  void follow();
  return {
    stop: async () => {
      isStopped = true;
      stop();
      requests.close();
    },
  };
}

/** As the first master says that answers. */
async function storeFrame(dataDir: string): Promise<StoreFrame> {
  const file = readClusterFile(dataDir);
  let why: unknown = new Error("no master runs");
  for (const { name } of file === undefined ? [] : listLiveMasters(file)) {
    try {
      return await controlGet<StoreFrame>(controlSocketPath(dataDir, name), "/store");
    } catch (error) {
      why = error;
    }
  }
  throw why;
}

function requestsOf(dataDir: string): { read(): Promise<object>; close(): void } {
  let client: RestClient | undefined;
  return {
    read: async () => {
      client ??= new RestClient({
        transport: httpsTransport(readKubeconfig(kubeconfigPath(dataDir))),
        clock: createNodeClock(),
        userAgent: "trimast-record",
      });
      return client.json({ method: "GET", path: "/trimast/requests", signal: AbortSignal.timeout(CALL_MS_MAX) });
    },
    close: () => client?.close(),
  };
}
