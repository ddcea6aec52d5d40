// Writes steadily at the leader while the peers' round trip jumps, with a burst at each jump.
import { assertDefined, utf8 } from "../../../src/lib/base/index.ts";
import { type CallContext, putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { PROGRAM } from "../../kit/api.ts";
import { wait } from "../clients.ts";
import { bothWays, MEMBERS, Network } from "./network.ts";
import { type LinksOptions, selectCases } from "./options.ts";

const ROUND_TRIPS_MS = [0, 400, 0, 600, 200];
const PHASE_MS = 6_000;
/** This is etcdctl's deadline. */
const CALL_MS_MAX = 5_000;

interface Load {
  readonly bytes: number;
  readonly everyMs: number;
  readonly burst: number;
  readonly slowed: "all links" | "one follower";
}
const LOADS: Readonly<Record<string, Load>> = {
  "100 B": { bytes: 100, everyMs: 20, burst: 500, slowed: "all links" },
  "10 kB": { bytes: 10_000, everyMs: 50, burst: 30, slowed: "all links" },
  "10 kB to one slow follower": { bytes: 10_000, everyMs: 50, burst: 30, slowed: "one follower" },
  "1 MB": { bytes: 1_000_000, everyMs: 500, burst: 5, slowed: "all links" },
};

export async function runLatency(options: LinksOptions): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const [name, load] of selectCases(LOADS, options)) {
    const { text, isGood } = await play([process.execPath, PROGRAM, "etcd"], load);
    options.progress(`${name}, trimast: ${text}`);
    if (!isGood) wrong.push(`${name}: ${text}`);
    if (options.peers !== undefined) options.progress(`${name}, etcd: ${(await play([`${options.peers}/etcd`], load)).text}`);
  }
  return wrong;
}

async function play(command: readonly string[], load: Load): Promise<{ readonly text: string; readonly isGood: boolean }> {
  const network = new Network("relayed");
  try {
    network.startEtcd(command);
    const before = await network.findLeader();
    const { writesMs, readsMs } = await sendLoad(network, before.leader, load);
    const elections = Number((await network.findLeader()).term) - Number(before.term);
    return {
      text: `writes ${summarize(writesMs)}; a follower's reads ${summarize(readsMs)}; ${elections} new terms`,
      isGood: [...writesMs, ...readsMs].every(Number.isFinite),
    };
  } finally {
    await network.stop();
  }
}

async function sendLoad(network: Network, leader: number, load: Load) {
  const follower = (leader + 1) % MEMBERS.length;
  const storeAt = (member: number) => assertDefined(network.stores[member], "a member");
  const put = putRequest({ key: utf8("k"), value: new Uint8Array(load.bytes) });
  const write = () => time((context) => storeAt(leader).put(context, put));
  const slowed = (load.slowed === "all links" ? MEMBERS : [follower]).flatMap((member) => bothWays(member, MEMBERS));
  const writes: Promise<number>[] = [];
  const reads: Promise<number>[] = [];
  for (const [phase, roundTripMs] of ROUND_TRIPS_MS.entries()) {
    network.delay(slowed, roundTripMs / 2);
    if (phase > 0) writes.push(...Array.from({ length: load.burst }, write));
    const startMs = performance.now();
    for (let ms = 0; ms < PHASE_MS; ms += load.everyMs) {
      await wait(Math.max(0, startMs + ms - performance.now()));
      writes.push(write());
      reads.push(time((context) => storeAt(follower).range(context, rangeRequest({ key: utf8("other") }))));
    }
  }
  return { writesMs: await Promise.all(writes), readsMs: await Promise.all(reads) };
}

/** A call that fails counts as endless. */
async function time(call: (context: CallContext) => PromiseLike<unknown>): Promise<number> {
  const startMs = performance.now();
  return call({ deadlineMonotonicMs: startMs + CALL_MS_MAX }).then(
    () => performance.now() - startMs,
    () => Number.POSITIVE_INFINITY,
  );
}

function summarize(timesMs: readonly number[]): string {
  const served = timesMs.filter(Number.isFinite);
  return `${timesMs.length - served.length} of ${timesMs.length} failed, longest ${Math.round(Math.max(0, ...served))} ms`;
}
