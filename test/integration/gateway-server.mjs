// This server holds a lease through the JSON gateway, and exits when the lease is gone. Like Patroni, it takes its endpoint from the
// member list, reads often, and gives each renewal a timeout.
import { spawn } from "node:child_process";
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

let [url] = process.env.ETCD_ENDPOINTS.split(",");
async function call(path, body, timeoutMs = 60_000) {
  const request = {
    method: "POST",
    headers: { "user-agent": "server/1" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMs),
  };
  return (await fetch(`${url}/v3/${path}`, request)).json();
}
const record = (file, text) => appendFileSync(`${process.env.STATE}/${file}`, `${text}\n`);

const { leader } = await call("maintenance/status", {});
const { members } = await call("cluster/member/list", {});
[url] = (members.find(({ ID }) => ID === leader) ?? members[0]).clientURLs;
const key = btoa(`server-${process.env.TRIMAST_REPLICA}`);
const { ID } = await call("lease/grant", { TTL: 8 });
await call("kv/put", { key, lease: ID });
const renew = () => call("lease/keepalive", { ID }, 2_000).catch(() => {});
await renew();
setInterval(renew, 500);

record("pids", `${process.pid}\n${spawn("sleep", ["600"], { detached: true, stdio: "ignore" }).pid}`);
record(`ready-${process.env.TRIMAST_REPLICA}`, "");
console.log("serving");
for (;;) {
  const { header, kvs } = await call("kv/range", { key });
  if (header && !kvs) process.exit(9);
  await sleep(50);
}
