import { expect, test } from "vitest";
import { NO_BYTES } from "../../../../src/lib/base/index.ts";
import type { CallContext, EtcdApi, WatchResponse, WatchSink } from "../../../../src/store/etcd/api/index.ts";
import { BATCHED_WATCHERS_MIN } from "../../../../src/store/etcd/rpc/limits.ts";
import { watchMethod } from "../../../../src/store/etcd/rpc/watch.ts";

const IDS = Array.from({ length: BATCHED_WATCHERS_MIN }, (_, id) => BigInt(id));
const HEADER = { clusterId: 1n, memberId: 1n, revision: 2, raftTerm: 1 };
const response = (watchId: bigint, events: readonly unknown[]) =>
  ({ header: HEADER, watchId, compactRevision: 0, cancelReason: "", events }) as unknown as WatchResponse;

// A client that sees the progress first would resume after events that it never got.
test.each([
  ["progress", (sink: WatchSink) => sink.deliver(response(-1n, []))],
  ["end", (sink: WatchSink) => sink.closed(undefined)],
])("batched events are sent before the stream's %s", (last, then) => {
  const sent: string[] = [];
  const note = (what: string) => () => sent.push(what) > 0;
  const watch = (_: CallContext, sink: WatchSink) => {
    sink.deliverAlike?.(response(0n, [{ type: "put", kv: { encoded: NO_BYTES } }]), IDS);
    then(sink);
  };
  const method = watchMethod({ watch } as unknown as EtcdApi);
  const rpc = { write: note("progress"), writeFramed: note("events"), end: note("end"), fail: note("failure") };
  if (method.kind === "bidi") method.open({} as CallContext, rpc);
  expect(sent).toEqual(["events", last]);
});
