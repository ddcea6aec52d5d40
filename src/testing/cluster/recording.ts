import { closeSync, mkdirSync, openSync, writeSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { shellQuote, VERSION } from "../../cluster/settings/index.ts";
import { HistoryRecorder, RecordingWriter } from "../../dashboard/recording/index.ts";
import type { Bytes } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";

/** Writes what the store remembers into a new file, or over an old one. */
export async function recordStore(etcd: EtcdApi, clock: Clock, file: string): Promise<void> {
  mkdirSync(dirname(resolve(file)), { recursive: true });
  const descriptor = openSync(file, "w", CLUSTER_LIMITS.FILE_MODE);
  const save = (block: Bytes): void => {
    for (let at = 0; at < block.length;) at += writeSync(descriptor, block, at);
  };
  try {
    const nowMs = (): number => clock.wallMs();
    const writer = new RecordingWriter(save, { program: VERSION, atMs: nowMs(), withSecrets: false });
    const history = new HistoryRecorder({
      etcd,
      nowMs,
      context: () => ({}),
      write: (record) => writer.add(record),
      withSecrets: false,
      pause: (ms) => new Promise((done) => clock.after(ms, done)),
    });
    await history.begin();
    await history.stop();
    writer.end(nowMs());
  } finally {
    closeSync(descriptor);
  }
}

let count = 0;
/** Keeps what happened in a test that failed, and says so in its error. */
export async function recordFailure(record: (file: string) => Promise<void>, directory: string, error: unknown): Promise<void> {
  const file = join(directory, `failed-${process.pid}-${++count}.recording.gz`);
  const note = await record(file).then(
    () => `what the cluster did: trimast replay ${shellQuote(file)}`,
    (why: Error) => `what the cluster did could not be recorded in ${file}: ${why.message}`,
  );
  if (error instanceof Error) error.message += `\n${note}`;
}
