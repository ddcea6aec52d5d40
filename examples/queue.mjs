// A job queue of several programs: `node queue.mjs dispatcher`, `worker`, `load`, `check` or `rule`. See README.md.
// FAULTY=unfenced, FAULTY=deaf or FAULTY=idle-standby gives it one typical bug.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "trimast/kv";

const { ETCD_ENDPOINTS, ETCD_CACERT, ETCD_CERT, ETCD_KEY, ETCD_USER, FAULTY } = process.env;
const endpoints = ETCD_ENDPOINTS.split(",");
const [name, password] = ETCD_USER?.split(":") ?? [];
const store = connect({
  endpoints,
  ...(ETCD_CACERT && { tls: { ca: readFileSync(ETCD_CACERT), cert: readFileSync(ETCD_CERT), key: readFileSync(ETCD_KEY) } }),
  ...(name && { user: { name, password } }),
});
const { kv } = store;
const warn = (error) => console.error(`${process.argv[2]}: ${error.message}`);

/** Moves each new job to the workers, and marks it with the number of this leadership. */
async function dispatchOnce(leadership, fence) {
  await sleep(200);
  await kv.put(`terms/${Date.now()}-${process.pid}`, String(leadership.fence), fence);
  for (const job of await kv.list("new/")) {
    await kv.put(job.key.replace("new/", "ready/"), job.text, fence);
    await kv.delete(job.key, fence);
  }
}

async function dispatch(signal, leadership) {
  while (FAULTY === "unfenced") await dispatchOnce(leadership, {}).catch(warn);
  // A paused leader wakes up believing that it still leads. Only the store can refuse its writes.
  while (!signal.aborted) await dispatchOnce(leadership, { ifHeld: leadership });
}

async function finish({ key, text }) {
  await kv.put(key.replace("ready/", "done/"), text);
  await kv.delete(key);
}

/** Follows the jobs through one stream of the JSON gateway, and takes its end for silence. */
async function workWithoutReconnecting() {
  const body = JSON.stringify({ create_request: { key: btoa("ready/"), range_end: btoa("ready0") } });
  const stream = (await fetch(`${endpoints[0]}/v3/watch`, { method: "POST", body })).body;
  for await (const _ of stream) for (const job of await kv.list("ready/")) await finish(job);
}

/** Adds a job, and returns whether it was done within about 5 s. */
async function submit(id) {
  await kv.put(`new/${id}`, "work");
  for (let tries = 0; tries < 25; tries++, await sleep(200)) if (await kv.get(`done/${id}`)) return true;
  return false;
}

const programs = {
  async dispatcher() {
    const election = kv.election("dispatcher");
    if (FAULTY === "idle-standby" && process.env.TRIMAST_REPLICA === "2") await election.leader().then(() => sleep(2 ** 30));
    for (; ; await sleep(500)) await election.lead(String(process.pid), dispatch, { ttl: "5s" }).catch(warn);
  },
  async worker() {
    if (FAULTY === "deaf") await workWithoutReconnecting().catch(() => sleep(2 ** 30));
    const work = async () => {
      for await (const change of kv.watch("ready/", { prefix: true, initial: true }))
        for (const job of change.type === "reset" ? change.entries : change.type === "put" ? [change] : []) await finish(job);
    };
    // A new watch begins with all jobs, so one that failed is done again.
    for (; ; await sleep(500)) await work().catch(warn);
  },
  /** It waits for each job. At a fixed rate, a slow machine would never clear its backlog, and would fail the check. */
  async load() {
    for (let id = 0; ; id++, await sleep(300)) await submit(id).catch(warn);
  },
  /** Passes if a new job gets done. */
  async check() {
    const id = `check-${Date.now()}`;
    if (await submit(id)) return 0;
    console.log(`the job ${id} was not done`);
    return 1;
  },
  /** Passes if no leader has written after its successor. Without a quorum the answer is unknown, which is not 1. */
  async rule() {
    const entries = await kv.list("terms/", { signal: AbortSignal.timeout(3_000) }).catch(() => undefined);
    if (entries === undefined) return 2;
    const terms = entries.sort((a, b) => a.revision - b.revision).map(({ text }) => Number(text));
    const late = terms.findIndex((term, i) => term < terms[i - 1]);
    if (late >= 0) console.log(`leader ${terms[late]} wrote after leader ${terms[late - 1]}`);
    return late >= 0 ? 1 : 0;
  },
};

process.exit(await programs[process.argv[2]]());
