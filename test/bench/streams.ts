import { asBuffer, type Bytes, latin1 } from "../../src/lib/base/index.ts";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.ts";
import { Reader } from "../../src/lib/wire/protobuf.ts";
import { putOf } from "../chaos/requests.ts";
import { until } from "../kit/until.ts";
import { alternate, type BenchOptions, type Field, warmUp } from "./options.ts";
import { prepared, RawStream } from "./raw-stream.ts";
import { inTime, leaderOf, type Member, processorSeconds, type System, withApi } from "./systems.ts";
import type { Row } from "./table.ts";

const CONNECTIONS = 100;
const LEASES = 100;
const KEEP_ALIVES_AT_ONCE = 10;
const LEASE_SECONDS = 600;
const WATCHED = "fan-out";
const EVENTS_A_RUN = 20;
const SETTLE_MS_MAX = 60_000;
/** Messages that are counted for one that is decoded. */
const SAMPLE_EVERY = 100;

interface Run {
  readonly perSecond: number;
  /** Processor time of the leader, and of this process, for one of what was counted. */
  readonly leaderUs: number;
  readonly clientUs: number;
}
type Runs = { readonly ours: readonly Run[]; readonly peer: readonly Run[] };

/** `load` tells how many it counted in how many milliseconds. */
async function measured(leader: Member, load: () => Promise<{ readonly count: number; readonly ms: number }>): Promise<Run> {
  const [leaderBefore, clientBefore] = [processorSeconds(leader), process.cpuUsage()];
  const { count, ms } = await load();
  const { user, system } = process.cpuUsage(clientBefore);
  return {
    perSecond: (count / ms) * 1_000,
    leaderUs: ((processorSeconds(leader) - leaderBefore) * 1_000_000) / count,
    clientUs: (user + system) / count,
  };
}

/** Both cores are shared with the client: a reader must be able to tell whether it was what held a server up. */
function rowsOf(name: string, what: string, runs: Runs): Row[] {
  const of = (pick: (run: Run) => number) => ({ ours: runs.ours.map(pick), peer: runs.peer.map(pick) });
  return [
    { name, unit: "/s", better: "higher", ...of((r) => r.perSecond) },
    { name: `- processor time of the leader ${what}`, unit: "us", better: "lower", ...of((r) => r.leaderUs) },
    { name: `- processor time of the load client ${what}`, unit: "us", better: "lower", ...of((r) => r.clientUs) },
  ];
}

/** One event to many watchers. */
export async function watch(field: Field, options: BenchOptions): Promise<Row[]> {
  const connections = Math.min(CONNECTIONS, options.watchers);
  const fans = new Map<System, FanOut>();
  for (const system of [field.ours, field.peer]) {
    if (!system) continue;
    const fan = new FanOut(await leaderOf(system), connections, options.watchers);
    await fan.ready();
    fans.set(system, fan);
    options.progress(`${system.name}: ${options.watchers} watchers on ${connections} connections`);
  }
  const load = (system: System): Promise<Run> => deliver(fans.get(system) as FanOut);
  await warmUp(field, options, load);
  const runs = await alternate(field, options.pairs, load);
  for (const fan of fans.values()) fan.close();
  return rowsOf(`one event to ${options.watchers} watchers on ${connections} connections`, "an event and watcher", runs);
}

async function deliver(fan: FanOut): Promise<Run> {
  return withApi(fan.member, async (api) => {
    await fan.hear("first", () => api.put(inTime(10_000), putOf(WATCHED, "first")));
    return measured(fan.member, async () => {
      const began = performance.now();
      for (let i = 0; i < EVENTS_A_RUN; i++) await fan.hear(`${i}`, () => api.put(inTime(10_000), putOf(WATCHED, `${i}`)));
      return { count: fan.watchers * EVENTS_A_RUN, ms: performance.now() - began };
    });
  });
}

/** Many watchers, of which each hears each event once: whoever hears too much or the wrong thing fails it. */
class FanOut {
  readonly member: Member;
  readonly watchers: number;
  readonly #streams: RawStream[] = [];
  /** What each connection is still to hear, and all of them. */
  readonly #owed: number[] = [];
  #left: number;
  #value: string | undefined;
  #done: () => void = () => {};
  #fault: string | undefined;

  constructor(member: Member, connections: number, watchers: number) {
    this.member = member;
    this.watchers = watchers;
    this.#left = watchers;
    for (let c = 0; c < connections; c++) this.#streams.push(this.#connect(c, Math.ceil((watchers - c) / connections)));
  }
  async ready(): Promise<void> {
    await until(`${this.watchers} watchers are there`, () => this.#over(), SETTLE_MS_MAX);
  }

  /** Resolves when all watchers have heard of the one event that `make` makes. */
  async hear(value: string, make: () => Promise<unknown>): Promise<void> {
    this.#value = value;
    this.#left = this.watchers;
    const { length } = this.#streams;
    for (let c = 0; c < length; c++) this.#owed[c] = Math.ceil((this.watchers - c) / length);
    let timer: NodeJS.Timeout | undefined;
    const all = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, SETTLE_MS_MAX);
      this.#done = resolve;
    });
    await make();
    if (this.#left > 0) await all;
    clearTimeout(timer);
    if (!this.#over()) throw new Error(`${this.#left} of ${this.watchers} events were not delivered`);
  }
  #over(): boolean {
    if (this.#fault !== undefined) throw new Error(this.#fault);
    return this.#left === 0;
  }
  close(): void {
    for (const stream of this.#streams) stream.close();
  }

  #connect(c: number, watchers: number): RawStream {
    this.#owed.push(watchers);
    const stream = new RawStream({
      endpoint: this.member.endpoint,
      path: pb.WatchService.watch.path,
      sampleEvery: SAMPLE_EVERY,
      heard: (messages) => this.#heard(c, messages),
      sample: (message) => this.#look(message),
      failed: (why) => this.#fail(why),
    });
    stream.write(Buffer.concat(Array.from({ length: watchers }, () => CREATE)));
    return stream;
  }
  #heard(c: number, messages: number): void {
    this.#left -= messages;
    const owed = (this.#owed[c] as number) - messages;
    this.#owed[c] = owed;
    if (owed < 0) this.#fail(`connection ${c} heard ${-owed} more than it was owed`);
    if (this.#left === 0) this.#done();
  }
  #look(message: Bytes): void {
    const { created, canceled, events } = pb.WatchResponse.decode(Reader.create(message));
    const kv = events[0]?.kv;
    const isRight =
      this.#value === undefined ? created && !canceled : events.length === 1 && kv !== undefined && latin1(kv.value) === this.#value;
    if (!isRight) this.#fail(`a watcher heard ${latin1(message)}`);
  }
  #fail(why: string): void {
    this.#fault ??= why;
    this.#done();
  }
}
const CREATE = prepared(pb.WatchRequest.bytes({ createRequest: { key: Buffer.from(WATCHED) } }));

/** Keep-alives of a hundred leases, ten on their way on each of ten connections. */
export async function lease(field: Field, options: BenchOptions): Promise<Row[]> {
  const load = (system: System): Promise<Run> => keepAlives(system, options.seconds);
  await warmUp(field, options, load);
  const runs = await alternate(field, options.pairs, load);
  return rowsOf(`lease keep-alive ${LEASES / KEEP_ALIVES_AT_ONCE} x ${KEEP_ALIVES_AT_ONCE}`, "a keep-alive", runs);
}

async function keepAlives(system: System, seconds: number): Promise<Run> {
  const leader = await leaderOf(system);
  return withApi(leader, async (api) => {
    const granted = await Promise.all(
      Array.from({ length: LEASES }, () => api.leaseGrant(inTime(10_000), { id: 0n as never, ttl: LEASE_SECONDS })),
    );
    const ids = granted.map((l) => l.id);
    const run = await measured(leader, async () => {
      const renewals = Array.from(
        { length: LEASES / KEEP_ALIVES_AT_ONCE },
        (_, c) => new Renewals(leader.endpoint, ids.slice(c * KEEP_ALIVES_AT_ONCE, (c + 1) * KEEP_ALIVES_AT_ONCE)),
      );
      const began = performance.now();
      await new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
      const ms = performance.now() - began;
      return { count: renewals.reduce((sum, r) => sum + r.close(), 0), ms };
    });
    await Promise.all(ids.map((id) => api.leaseRevoke(inTime(10_000), id)));
    return run;
  });
}

/** Asks for the next renewal as soon as one is answered. */
class Renewals {
  readonly #stream: RawStream;
  /** The requests twice behind one another: any so many that follow each other are one piece. */
  readonly #requests: Buffer;
  readonly #ends: readonly number[];
  readonly #count: number;
  #next = 0;
  #answers = 0;
  #fault: string | undefined;

  constructor(endpoint: string, ids: readonly bigint[]) {
    const requests = [...ids, ...ids].map((id) => prepared(pb.LeaseKeepAliveRequest.bytes({ id })));
    this.#count = ids.length;
    this.#requests = asBuffer(Buffer.concat(requests));
    this.#ends = requests.map((_, i) => requests.slice(0, i).reduce((sum, r) => sum + r.length, 0)).concat(this.#requests.length);
    this.#stream = new RawStream({
      endpoint,
      path: pb.LeaseService.leaseKeepAlive.path,
      sampleEvery: SAMPLE_EVERY,
      heard: (messages) => {
        this.#answers += messages;
        this.#ask(messages);
      },
      sample: (message) => {
        const { id, ttl } = pb.LeaseKeepAliveResponse.decode(Reader.create(message));
        if (ttl !== LEASE_SECONDS || !ids.includes(id)) this.#fault ??= `lease ${id} was answered with ${ttl} s`;
      },
      failed: (why) => {
        this.#fault ??= why;
      },
    });
    this.#ask(this.#count);
  }
  #ask(count: number): void {
    if (count > this.#count) this.#fault ??= `${count} answers to ${this.#count} requests`;
    this.#stream.write(this.#requests.subarray(this.#ends[this.#next], this.#ends[this.#next + count]));
    this.#next = (this.#next + count) % this.#count;
  }
  /** How many were answered. */
  close(): number {
    this.#stream.close();
    if (this.#fault !== undefined) throw new Error(this.#fault);
    return this.#answers;
  }
}
