// Puts a key over gRPC again and again, without a deadline, and logs each call that it has sent. After an error it takes the next endpoint.
// With --heartbeat, a second connection meanwhile reaches another master.
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";

const PUT = Buffer.from([10, 1, 107]);
const hosts = process.env.ETCD_ENDPOINTS.split(",").map((url) => new URL(url).host);
const options = { "grpc.use_local_subchannel_pool": 1, "grpc.enable_retries": 0, "grpc.primary_user_agent": "<b>logger</b>" };
const same = (bytes) => bytes;

async function putForever(first) {
  for (let i = first; ; i++) {
    const client = new grpc.Client(hosts[i % hosts.length], grpc.credentials.createInsecure(), options);
    for (let error; !error; await sleep(50)) {
      const startMs = Date.now();
      error = await new Promise((resolve) => client.makeUnaryRequest("/etcdserverpb.KV/Put", same, same, PUT, resolve));
      appendFileSync(`${process.env.STATE}/calls`, `${JSON.stringify({ startMs, endMs: Date.now(), error: error?.details })}\n`);
    }
    client.close();
  }
}

await Promise.all((process.argv.includes("--heartbeat") ? [0, 1] : [0]).map(putForever));
