// Watches `k/` at every master, and after an end again without a revision. It exits when a watch has come back after further writes.
import { setTimeout as sleep } from "node:timers/promises";

const urls = process.env.ETCD_ENDPOINTS.split(",");
const post = (url, path, body, signal) => fetch(`${url}/v3/${path}`, { method: "POST", body: JSON.stringify(body), signal });
const watch = async (url) => (await post(url, "watch", { create_request: { key: btoa("k/"), range_end: btoa("k0") } })).body.getReader();
let acknowledged = 0;

async function follow(reader, nextUrl) {
  while (!(await reader.read().catch(() => ({ done: true }))).done);
  for (const before = acknowledged; acknowledged < before + 3;) await sleep(50);
  await (await watch(nextUrl)).read();
  process.exit(0);
}

for (const [i, url] of urls.entries()) follow(await watch(url), urls[(i + 1) % urls.length]);
// The test holds `trimast run` until now, so that the first fault finds all watches open.
process.kill(Number(process.argv[2]), "SIGCONT");
for (let n = 0; n < 5_000; n++, await sleep(50)) {
  const response = await post(urls[n % urls.length], "kv/put", { key: btoa(`k/${n}`) }, AbortSignal.timeout(1_000)).catch(() => {});
  if (response?.ok) acknowledged++;
}
process.exit(9);
