// Holds a lock at the second master, and waits for it at the first. It releases the lock once the first master has stopped responding.
import { setTimeout as sleep } from "node:timers/promises";

const [first, second] = process.env.ETCD_ENDPOINTS.split(",");
const post = (endpoint, path, body, signal) =>
  fetch(`${endpoint}/v3/${path}`, { method: "POST", body: JSON.stringify(body), signal }).then((response) => response.json());
const lock = async (endpoint) => {
  const { ID: lease } = await post(endpoint, "lease/grant", { TTL: 600 });
  return post(endpoint, "lock/lock", { name: btoa("job"), lease });
};
const isResponding = (endpoint) => post(endpoint, "kv/range", { key: btoa("a") }, AbortSignal.timeout(3_000)).catch(() => false);

const { key } = await lock(second);
const granted = lock(first);
while (await isResponding(first)) await sleep(100);
await post(second, "lock/unlock", { key });
await granted;
await sleep(600_000);
