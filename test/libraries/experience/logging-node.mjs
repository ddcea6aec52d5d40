// Writes and reads a key steadily with grpc-js, and prints a line of JSON for each attempt.
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";

const OPTIONS = { "grpc.keepalive_time_ms": 10_000, "grpc.keepalive_timeout_ms": 3_000, "grpc.enable_retries": 0 };
/** This message has only a key, so it is valid as a PutRequest and as a RangeRequest. */
const REQUEST = Buffer.from("\x0a\x04node");
const same = (bytes) => bytes;

/** The library names the address in the error of a call that it had sent and that timed out. */
function wasSent(error) {
  if (error === undefined || /etcdserver:|remote_addr=/.test(error)) return "yes";
  return /No connection established|Waiting for LB pick/.test(error) ? "no" : "maybe";
}

const client = new grpc.Client(`ipv4:${process.env.ETCD_ENDPOINTS.replaceAll("http://", "")}`, grpc.credentials.createInsecure(), OPTIONS);
for (let count = 0; ; count++) {
  const [startMs, path] = [Date.now(), `/etcdserverpb.KV/${count % 2 === 0 ? "Put" : "Range"}`];
  const failure = await new Promise((resolve) =>
    client.makeUnaryRequest(path, same, same, REQUEST, { deadline: startMs + 3_000 }, resolve),
  );
  console.log(JSON.stringify({ startMs, endMs: Date.now(), sent: wasSent(failure?.details), error: failure?.details }));
  await sleep(200);
}
