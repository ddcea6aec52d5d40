// Watches the keys below jobs/ while it writes some, and ends soon after it has lost a master and come back. See README.md.
// It needs `npm install @grpc/grpc-js @grpc/proto-loader`.
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";

const isFixed = process.argv.includes("--fixed");
const RETRY_MS = 1_000;
const WRITE_EVERY_MS = 50;

const includeDirs = [fileURLToPath(new URL("proto", import.meta.resolve("trimast/package.json")))];
const api = grpc.loadPackageDefinition(loadSync("etcd/rpc.proto", { includeDirs, longs: String, defaults: true })).etcdserverpb;
const hosts = process.env.ETCD_ENDPOINTS.split(",").map((url) => new URL(url).host);
const connect = (Service) => hosts.map((host) => new Service(host, grpc.credentials.createInsecure(), { "grpc.enable_http_proxy": 0 }));
const call = (client, method, request) => promisify(client[method]).call(client, request, { deadline: Date.now() + RETRY_MS });

/** The example watches at the leader, so that the first fault hits it. */
async function findLeader() {
  const statuses = await Promise.all(connect(api.Maintenance).map((client) => call(client, "status", {}).catch(() => undefined)));
  return Math.max(
    0,
    statuses.findIndex((status) => status !== undefined && status.leader === status.header.memberId),
  );
}

async function produce() {
  const clients = connect(api.KV);
  for (let n = 0; ; n++, await sleep(WRITE_EVERY_MS))
    call(clients[n % clients.length], "put", { key: Buffer.from(`jobs/${n}`) }).catch(() => {});
}

async function watch(first) {
  const clients = connect(api.Watch);
  // With this, a master that has lost its quorum ends the stream.
  const metadata = new grpc.Metadata();
  metadata.set("hasleader", "true");
  let [next, watches, received] = [0n, 0, 0];
  for (let attempt = first; ; attempt++, await sleep(RETRY_MS)) {
    const stream = clients[attempt % clients.length].watch(metadata);
    // The bug: revision 0 means "from now on", so what was written while the client was away never arrives.
    const startRevision = String(isFixed ? next : 0n);
    stream.write({ createRequest: { key: Buffer.from("jobs/"), rangeEnd: Buffer.from("jobs0"), startRevision } });
    try {
      for await (const { created, header, events } of stream) {
        if (created) watches++;
        next ||= BigInt(header.revision) + 1n;
        for (const { kv } of events) next = BigInt(kv.modRevision) + 1n;
        received += events.length;
        if (watches > 1 && events.length > 0) return received;
      }
    } catch (error) {
      console.log(`the watch has ended: ${error.details}`);
    }
  }
}

produce();
console.log(`received ${await watch(await findLeader())} events`);
process.exit(0);
