import { fromLatin1, type LeaseId, latin1, NO_BYTES, NO_LEASE, type Random } from "../../src/lib/base/index.ts";
import { prefixEnd, putRequest, type RequestOp, rangeRequest, type WatchResponse } from "../../src/store/etcd/api/index.ts";
import { changeOf, type Operation, type WatchLog } from "./history.ts";
import { AS_ROOT, type Stage } from "./stage.ts";
import { pick } from "./weather.ts";
import type { Node } from "./world.ts";

const KEYS = 5;
const LONG_TTL_SECONDS = 100;
/** Such a value spans several sectors, and exceeds the smaller WAL segment sizes. */
export const VALUE_BYTES_MAX = 20_000;
const PADDINGS = [700, 700, 700, 3_000, VALUE_BYTES_MAX];
/** These lengths are at and beyond the store's limit for a name. */
const NAME_BYTES = [32_768, 65_534, 70_000];

type Act = (node: Node | undefined, random: Random) => Promise<unknown>;

/** Generates the client workload, and records the responses for the checkers. */
export class Clients {
  readonly operations: Operation[] = [];
  readonly watches: WatchLog[] = [];
  /** The watches that are still open. */
  readonly openWatches = new Set<WatchLog>();
  /** The simulated time before which each lease must not expire. */
  readonly leases = new Map<LeaseId, number>();
  /** This lease is granted early and not renewed during the faults, so that its remaining TTL is far below its full TTL. */
  longLease: LeaseId | undefined;
  readonly #stage: Stage;
  #next = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  start(random: Random): void {
    const weighted = (table: readonly (readonly [number, Act])[]): readonly Act[] =>
      table.flatMap(([weight, act]) => Array(weight).fill(act));
    const acts = weighted([
      [20, (node, r) => this.write(node, `k${r.below(KEYS)}`, r.chance(1, 8) ? pick(r, PADDINGS) : 0)],
      [12, (node, r) => this.read(node, `k${r.below(KEYS)}`, false)],
      [4, (node, r) => this.read(node, `k${r.below(KEYS)}`, true)],
      [4, (node, r) => this.#transact(node, r)],
      [2, (node, r) => this.#stage.ask(node, (api) => api.deleteRange(AS_ROOT, deleteOf(r)))],
      [2, (node, r) => this.#administer(node, r)],
    ]);
    for (let i = 0; i < 3; i++) this.#stage.spawn(() => this.#client(random.fork(`client ${i}`), acts));
    for (const prefix of ["", "k1"]) this.#stage.spawn(() => this.#watcher(random.fork(`watcher ${prefix}`), prefix));
    for (const ttl of [1, 3, LONG_TTL_SECONDS]) this.#stage.spawn(() => this.#leaseholder(random.fork(`leases of ${ttl} s`), ttl));
  }

  /** Writes, reads, a watch and a lease: enough to keep a cluster busy for a long run. */
  startPlain(random: Random): void {
    const write: Act = (node, r) => this.write(node, `k${r.below(KEYS)}`, r.chance(1, 4) ? pick(r, PADDINGS) : 0);
    const read: Act = (node, r) => this.read(node, `k${r.below(KEYS)}`, false);
    for (let i = 0; i < 2; i++) this.#stage.spawn(() => this.#client(random.fork(`client ${i}`), [write, write, read], 300));
    this.#stage.spawn(() => this.#watcher(random.fork("watcher"), ""));
    this.#stage.spawn(() => this.#leaseholder(random.fork("leases"), 3));
  }

  /** Records a write of unknown outcome, and returns its value for the caller to send. */
  unansweredValue(): string {
    return this.#newWrite(0).value;
  }

  async #client(random: Random, acts: readonly Act[], pauseMsMax = 80): Promise<void> {
    while (!this.#stage.isQuiet) {
      await pick(random, acts)(this.#stage.anyUp(random), random);
      await this.#stage.sleep(1 + random.below(pauseMsMax) * this.#stage.timeScale);
    }
  }

  #newWrite(padding: number): Extract<Operation, { kind: "write" }> {
    const value = `v${++this.#next}`.padEnd(padding, "x");
    const op = { kind: "write", value, startMs: this.#stage.world.nowMs, endMs: Number.POSITIVE_INFINITY, revision: undefined } as const;
    this.operations.push(op);
    return op;
  }

  /** Resolves with true if the write was acknowledged. */
  async write(node: Node | undefined, key: string, padding = 0): Promise<boolean> {
    const { world } = this.#stage;
    const op = this.#newWrite(padding);
    const answer = await this.#stage.ask(node, (api) => api.put(AS_ROOT, put(key, op.value)));
    if (answer === undefined) return false;
    Object.assign(op, { revision: answer.header.revision, endMs: world.nowMs });
    world.note(`${node?.name} put ${key}=${op.value.slice(0, 8)} @${answer.header.revision}`);
    return true;
  }

  /** A serializable read may be stale, so it is checked as if it had started before all other operations. */
  async read(node: Node | undefined, key: string, serializable: boolean): Promise<boolean> {
    const { world } = this.#stage;
    const startMs = serializable ? Number.NEGATIVE_INFINITY : world.nowMs;
    const answer = await this.#stage.ask(node, (api) => api.range(AS_ROOT, rangeRequest({ key: fromLatin1(key), serializable })));
    if (answer === undefined) return false;
    const [kv] = answer.kvs;
    this.operations.push({
      kind: "read",
      key,
      startMs,
      endMs: world.nowMs,
      revision: answer.header.revision,
      value: kv && latin1(kv.value),
    });
    return true;
  }

  /** Sends a transaction that puts a key in both branches, and also deletes keys in the success branch. */
  async #transact(node: Node | undefined, random: Random): Promise<void> {
    const op = this.#newWrite(0);
    const target = { kind: "version", number: random.below(6) } as const;
    const compare = [{ key: fromLatin1(`k${random.below(KEYS)}`), rangeEnd: NO_BYTES, result: "greater", target } as const];
    const success: RequestOp[] = [put(`t${random.below(KEYS)}`, op.value), deleteOf(random), rangeRequest({ key: fromLatin1("k0") })];
    const answer = await this.#stage.ask(node, (api) =>
      api.txn(AS_ROOT, { kind: "txn", compare, success, failure: [put("k1", op.value)] }),
    );
    if (answer !== undefined) Object.assign(op, { revision: answer.header.revision, endMs: this.#stage.world.nowMs });
  }

  #administer(node: Node | undefined, random: Random): Promise<unknown> {
    const revision = Math.max(1, (node?.member?.mvcc.revision() ?? 0) - random.below(30));
    // A cluster of version 1 can go back to release 0.3.0, which an oversized name would crash.
    const mayBeLong = this.#stage.nodes.every((each) => (each.member?.versions?.cluster ?? 0) >= 2) && random.chance(1, 4);
    const role = mayBeLong ? "r".repeat(pick(random, NAME_BYTES)) : pick(random, ["root", "r1", "r2"]);
    return this.#stage.ask(node, async (api) => {
      switch (random.below(8)) {
        case 0:
        case 1:
          return api.compact(AS_ROOT, { kind: "compact", revision, physical: random.chance(1, 4) });
        case 2:
          return api.auth.roleAdd(AS_ROOT, role);
        case 3:
          return api.auth.roleDelete(AS_ROOT, role === "root" ? "r1" : role);
        case 4:
          await api.auth.userAdd(AS_ROOT, { name: "root", password: "p", noPassword: false });
          await api.auth.userGrantRole(AS_ROOT, { user: "root", role: "root" });
          return api.auth.enable(AS_ROOT);
        case 5:
          return api.auth.disable(AS_ROOT);
        default:
          return this.freeSpace(node);
      }
    });
  }

  /** Clears NOSPACE as an operator would: deletes keys, compacts, and disarms the alarms. */
  async freeSpace(node: Node | undefined): Promise<void> {
    const mvcc = node?.member?.mvcc;
    const alarms = mvcc?.alarms().filter(({ alarm }) => alarm === "nospace") ?? [];
    if (mvcc === undefined || alarms.length === 0) return;
    const everything = { kind: "deleteRange", key: fromLatin1("k"), rangeEnd: fromLatin1("l"), prevKv: false } as const;
    await this.#stage.ask(node, (api) => api.deleteRange(AS_ROOT, everything));
    await this.#stage.ask(node, (api) => api.compact(AS_ROOT, { kind: "compact", revision: mvcc.revision(), physical: false }));
    const disarm = (memberId: bigint) => ({ action: "deactivate", memberId: memberId as Node["id"], alarm: "nospace" }) as const;
    await Promise.all(alarms.map(({ memberId }) => this.#stage.ask(node, (api) => api.alarm(AS_ROOT, disarm(memberId)))));
  }

  // ---------------------------------------------------------------- watches

  /** Keeps a watch going by resuming it on any running member. After a compaction it starts a new WatchLog. */
  async #watcher(random: Random, prefix: string): Promise<void> {
    for (let from = 1; ;) {
      const log: WatchLog = { prefix, from, heard: [], upTo: from - 1 };
      this.watches.push(log);
      this.openWatches.add(log);
      let compacted = 0;
      while (compacted === 0) compacted = await this.#watchAt(this.#stage.anyUp(random), log, random);
      this.openWatches.delete(log);
      from = compacted;
    }
  }

  /** Runs one watch stream. Resolves with the compact revision if a compaction canceled it, and otherwise with 0. */
  async #watchAt(node: Node | undefined, log: WatchLog, random: Random): Promise<number> {
    const { life, member } = node ?? {};
    const end = { isOver: false, compacted: 0 };
    const deliver = (r: WatchResponse): void => {
      if (node?.life !== life || end.isOver) return;
      if (r.canceled) return void Object.assign(end, { isOver: true, compacted: r.compactRevision });
      for (const event of r.events) log.heard.push(changeOf(event));
      if (!r.created) log.upTo = Math.max(log.upTo, r.events.at(-1)?.kv.modRevision ?? r.header.revision);
    };
    const stream = await this.#stage.ask(node, async (api) =>
      api.watch(AS_ROOT, { deliver, closed: () => Object.assign(end, { isOver: true }) }),
    );
    const key = log.prefix === "" ? Uint8Array.of(0) : fromLatin1(log.prefix);
    const range = { key, rangeEnd: log.prefix === "" ? key : prefixEnd(key) };
    stream?.create({
      ...range,
      startRevision: log.upTo + 1,
      progressNotify: false,
      filters: [],
      prevKv: true,
      watchId: 0n,
      fragment: false,
    });
    do {
      await this.#stage.sleep(50 + random.below(100));
      if (stream === undefined || node?.member !== member) break;
      if (random.chance(1, 4) || this.#stage.isQuiet) stream.requestProgress();
      if (!random.chance(1, 6)) continue;
      stream.pause();
      await this.#stage.sleep(random.below(100));
      stream.resume();
    } while (!end.isOver && !random.chance(1, 10));
    end.isOver = true;
    stream?.close();
    return end.compacted;
  }

  // ---------------------------------------------------------------- leases

  /** Grants a lease, attaches a key to it, and renews it once or twice. */
  async #leaseholder(random: Random, ttl: number): Promise<void> {
    const stage = this.#stage;
    while (!stage.isQuiet) {
      await stage.sleep(50);
      const askedMs = stage.world.nowMs;
      const granted = await stage.ask(stage.anyUp(random), (api) => api.leaseGrant(AS_ROOT, { id: NO_LEASE, ttl }));
      if (granted === undefined) continue;
      const { id } = granted;
      this.#promised(id, askedMs, granted.ttl);
      await stage.ask(stage.anyUp(random), (api) => api.put(AS_ROOT, { ...put(`lease${++this.#next}`, `v${++this.#next}`), lease: id }));
      if (ttl === LONG_TTL_SECONDS) return void Object.assign(this, { longLease: id });
      for (let renewals = 1 + random.below(2); renewals > 0; renewals--) {
        await stage.sleep(granted.ttl * (200 + random.below(600)));
        if (!stage.isQuiet) await this.renew(stage.anyUp(random), id);
      }
    }
  }

  async renew(node: Node | undefined, id: LeaseId): Promise<void> {
    const askedMs = this.#stage.world.nowMs;
    const answer = await this.#stage.ask(node, (api) => api.leaseKeepAlive(AS_ROOT, id));
    if (answer !== undefined && answer.ttl > 0) this.#promised(id, askedMs, answer.ttl);
  }

  /** Records the earliest allowed expiry. The TTL starts no earlier than the request, but the server's clock may run fast. */
  #promised(id: LeaseId, askedMs: number, ttl: number): void {
    const { world } = this.#stage;
    this.leases.set(id, Math.max(this.leases.get(id) ?? 0, askedMs + (ttl * 1_000) / (1 + world.weather.clockDrift)));
    world.note(`lease ${id} is promised for ${ttl} s`);
  }
}

const put = (key: string, value: string) => putRequest({ key: fromLatin1(key), value: fromLatin1(value) });

function deleteOf(random: Random) {
  const key = fromLatin1(`k${random.below(KEYS)}`);
  return { kind: "deleteRange", key, rangeEnd: random.chance(1, 4) ? fromLatin1("k9") : NO_BYTES, prevKv: true } as const;
}
