import { createHash } from "node:crypto";
import { DEFAULT_STORE } from "../../src/cluster/settings/index.ts";
import { waitForFormerPeers } from "../../src/compat/etcd/former-peers.ts";
import { type Bytes, type MemberId, type Random, seededRandom } from "../../src/lib/base/index.ts";
import type { Disk, Log } from "../../src/lib/host/index.ts";
import { Schedule, SimClock, SimDisk, SimNet } from "../../src/lib/host/sim/index.ts";
import { type Backend, createMemoryBackend, createMemoryStore, type MemoryStore } from "../../src/store/backend/index.ts";
import type { Member } from "../../src/store/etcd/api/index.ts";
import type { Identity } from "../../src/store/etcd/decision/index.ts";
import { listMembers, MEMBER_LIST_PATH, StartGuard } from "../../src/store/etcd/guard/index.ts";
import type { AuthParts, MemberApi, MemberConfig, MemberDeps, StoreMember } from "../../src/store/etcd/member/index.ts";
import { deriveTimeouts } from "../../src/store/etcd/member/timeouts.ts";
import { FRAME_BYTES_MAX, LINK_QUEUE_BYTES_MAX } from "../../src/store/etcd/peer/index.ts";
import { MVCC_FROM, MVCC_TO } from "../../src/store/mvcc/index.ts";
import type { Wal } from "../../src/store/wal/index.ts";
import type { BugHooks } from "./bug-hooks.ts";
import { BUGS, type Bug } from "./bugs.ts";
import { DiskLatency } from "./disk-latency.ts";
import { type BackendStep, StoreFaults, withFaults } from "./faulty-backend.ts";
import { CLUSTER_ID, flagsOf, founderNamed, guardParts, serveCalls, type Unit } from "./guarded.ts";
import { RaftRecord, Violation } from "./record.ts";
import { type Release, TODAY } from "./release.ts";
import { ignoreDirectoryTags } from "./starts/directory-tags.ts";
import { SyncCheck } from "./sync-check.ts";
import { CALM, pick, type Weather } from "./weather.ts";

/** A simulated master: its disk and store outlive its processes. */
export interface Node {
  readonly name: string;
  /** It changes when the member is replaced by a new one on the same machine. */
  id: MemberId;
  readonly url: string;
  readonly disk: SimDisk;
  readonly store: MemoryStore;
  readonly faults: StoreFaults;
  readonly latency: DiskLatency;
  readonly joined: boolean;
  /** What its next start runs, and with which flag. */
  release: Release;
  isForced: boolean;
  /** If set, it does not learn which directory a peer that rejects it has on record. */
  ignoresDirectoryTags?: boolean;
  unit: Unit;
  /** Its log is on a disk of its own. */
  hasLogDisk: boolean;
  /** Set while it runs on a directory that does not belong to the world's cluster, whose history is checked apart, for each cluster ID. */
  otherRecords: Map<bigint, RaftRecord> | undefined;
  /** Set while a process of today's release runs in a guarded world. */
  guard: StartGuard | undefined;
  clock: SimClock;
  syncs: SyncCheck;
  /** undefined while the process is down or opening. */
  member: StoreMember | undefined;
  api: MemberApi | undefined;
  isStarting: boolean;
  /** The process dies when so many more operations of its disk have completed; for a tear, at the next large write from then on. */
  doom: { calls: number; readonly how: Death } | undefined;
  life: number;
}

/** "kill": what was written stays. "tear": a kill inside a write. "power": unsynced sectors are lost in part. */
export type Death = "kill" | "tear" | "power";

export interface WorldOptions {
  readonly seed: number;
  readonly members: number;
  readonly bug?: Bug | undefined;
  readonly weather?: Weather;
  readonly earlySuspicion?: boolean | undefined;
  /** The cluster version with which the cluster is founded. It defaults to the newest. */
  readonly foundingVersion?: number | undefined;
  /** Members start as `trimast etcd` does, by their units and their peers' answers. Otherwise they are told who they are. */
  readonly isGuarded?: boolean;
  /** The members' log lines go into the trace. */
  readonly isVerbose?: boolean;
}

/** What a scenario hears of its nodes. */
export interface Observer {
  started(node: Node): void;
  died(node: Node): void;
  /** Returns false if the error is a violation. */
  refused(node: Node, error: Error): boolean;
  reached(node: Node, step: BackendStep): void;
  /** Its member has learned of its removal, and the process is about to end. */
  removed?(node: Node): void;
}

/** Passwords stand for themselves, tokens for their user. */
const PLAIN_AUTH: AuthParts = {
  passwords: { hash: async (p) => Buffer.from(p), matches: async (p, stored) => Buffer.from(stored).toString() === p },
  tokens: { kind: "simple", ttlMs: 300_000, newPrefix: () => "t" },
};
const LATENCY_MS = { min: 0.2, max: 3 };
const LINK_LIMITS = { frameBytesMax: FRAME_BYTES_MAX, linkQueueBytesMax: LINK_QUEUE_BYTES_MAX };
const SYNC_MS_MAX = 4;
/** What a slow disk adds. */
const SLOW_SYNC_MS = 20;
/** The smaller ones are reached within a run. */
const QUOTAS = [6_000, 12_000, 40_000, DEFAULT_STORE.quotaBytes];
/** Steps after which the real event loop gets a turn. */
const STEPS_AT_ONCE = 10_000;
/** A run that takes more steps counts as one that never ends. */
const STEPS_MAX = 20_000_000;

/** Whole clusters in one thread and virtual time: real members over simulated disks, clocks and links. */
export class World {
  readonly random: Random;
  readonly schedule = new Schedule();
  readonly net: SimNet;
  readonly record = new RaftRecord();
  readonly nodes: Node[] = [];
  readonly trace: string[] = [];
  readonly weather: Weather;
  readonly founders: readonly Member[];
  /** What members told of the ways to each other. */
  readonly roundTripsMs: number[] = [];
  /** Names of those whose disks are slow. */
  readonly slowDisks = new Set<string>();
  /** How often each rule of election and repair decided. */
  readonly decisions = new Map<string, number>();
  readonly #options: WorldOptions;
  #statesSetAside = 0;
  observer: Observer | undefined;
  violation: Error | undefined;

  constructor(options: WorldOptions) {
    this.random = seededRandom(options.seed);
    this.#options = options;
    this.weather = options.weather ?? CALM;
    this.net = new SimNet({
      schedule: this.schedule,
      random: this.random.fork("net"),
      latencyMs: this.weather.latencyMs ?? LATENCY_MS,
      limits: LINK_LIMITS,
      silenceMs: deriveTimeouts({ ...DEFAULT_STORE, ...this.weather.settings }).linkSilenceMs,
    });
    this.founders = Array.from({ length: options.members }, (_, i) => founder(i));
    for (const m of this.founders) this.#addNode(m, false);
  }

  get nowMs(): number {
    return this.schedule.nowMs;
  }

  note(text: string): void {
    this.trace.push(`${this.nowMs.toFixed(1).padStart(9)}  ${text}`);
  }

  fail(error: Error): void {
    this.violation ??= error;
  }

  /** A member that the cluster was told of and that starts empty. */
  addJoiner(id: MemberId, index: number): Node {
    const node = this.#addNode({ ...founder(index), id }, true);
    node.unit = { members: this.nodes.map(({ name }) => name), initialState: "existing" };
    return node;
  }

  /** Another machine for the same member, with an empty disk. */
  addDouble({ id, name, joined, unit }: Node): Node {
    const node = this.#addNode({ ...founderNamed(`${name}-copy`), id }, joined);
    node.unit = { ...unit, members: unit.members.map((each) => (each === name ? node.name : each)) };
    return node;
  }

  #addNode(m: Member, joined: boolean): Node {
    const random = this.random.fork(`disk ${m.name}`);
    const delay = (run: () => void, operation: string): void => {
      const slow = (this.slowDisks.has(m.name) ? SLOW_SYNC_MS : 0) + node.latency.extraMs;
      this.#complete(node, operation === "sync" ? 0.1 + (random.below(1_000) / 1_000) * SYNC_MS_MAX + slow : 0.05, run);
    };
    const node: Node = {
      name: m.name,
      id: m.id,
      url: m.peerUrls[0] as string,
      disk: new SimDisk({ random, delay, unitBytes: this.weather.diskUnitBytes }),
      store: createMemoryStore(),
      faults: new StoreFaults(),
      latency: new DiskLatency(),
      joined,
      release: TODAY,
      isForced: false,
      unit: { members: this.founders.map(({ name }) => name), initialState: "new" },
      hasLogDisk: false,
      otherRecords: undefined,
      guard: undefined,
      clock: new SimClock(this.schedule),
      syncs: new SyncCheck(),
      member: undefined,
      api: undefined,
      isStarting: false,
      doom: undefined,
      life: 0,
    };
    this.nodes.push(node);
    return node;
  }

  /** Completes an operation of the node's disk, unless the process dies first. */
  #complete(node: Node, ms: number, run: () => void): void {
    const { clock, life } = node;
    const complete = (): void => {
      if (node.life !== life) return;
      const { doom, disk } = node;
      if (doom !== undefined && doom.calls-- <= 0 && (doom.how !== "tear" || disk.canTear)) this.crash(node, doom.how);
      else clock.deliver(run);
    };
    this.schedule.after(ms, () => node.latency.whenAnswering(complete));
  }

  // ---------------------------------------------------------------- processes

  async start(node: Node): Promise<void> {
    const life = ++node.life;
    // A start that was under way is over: two processes on one directory would be a world that locks forbid.
    node.clock.die();
    node.disk.kill();
    node.clock = this.#newClock(node, life);
    node.syncs = new SyncCheck();
    node.isStarting = true;
    try {
      const parts = this.#parts(node, life);
      const guard = this.#options.isGuarded ? await this.#checkStart(node, parts) : undefined;
      if (node.life === life) await this.#open(node, guard === undefined ? parts : identified(parts, guard), guard);
    } catch (error) {
      if (node.life === life) this.#fatal(node, error);
    }
  }

  #checkStart(node: Node, parts: MemberDeps): Promise<StartGuard> {
    // Flags that no longer add up to the cluster's id name no founders.
    const hasOtherFlags = !node.joined && parts.config.initialMembers.length === 0;
    const flags = flagsOf(node, hasOtherFlags ? { ...node.unit, members: [...node.unit.members, "m9"] } : node.unit, this.founders);
    const { life } = node;
    const removed = (): void => (node.life === life ? this.observer?.removed?.(node) : undefined);
    const planned = { ...guardParts(node, flags, (identity) => withIdentity(parts, identity)), onRemoved: removed };
    return StartGuard.check(this.#bug(node).guard?.(planned, node) ?? planned);
  }

  /** Empty members whose flags differ found clusters with different IDs, each with its own terms. */
  #recordOf({ otherRecords }: Node, id: bigint): RaftRecord {
    if (otherRecords === undefined) return this.record;
    const record = otherRecords.get(id) ?? new RaftRecord();
    otherRecords.set(id, record);
    return record;
  }

  /** The guard of an earlier release lay outside its store. Today's decides its start, and it then answers its peers with its members. */
  async #open(node: Node, parts: MemberDeps, checked: StartGuard | undefined): Promise<void> {
    const { life, release } = node;
    const guard = release === TODAY ? checked : undefined;
    const recorded = { ...parts, createRaft: this.#recordOf(node, parts.config.clusterId).wrap(parts.createRaft) };
    const member = await release.StoreMember.open(this.#bug(node).parts?.(recorded, node, this) ?? recorded);
    if (node.life !== life) return;
    if (!this.#bug(node).skipsSyncCheck)
      node.syncs.watchSends(member, (violation) => (node.life === life ? this.fail(violation) : undefined));
    this.#bug(node).member?.(member, this.random.fork(`bug ${node.name} ${life}`));
    if (node.ignoresDirectoryTags) ignoreDirectoryTags(member);
    const api = new release.MemberApi(member);
    Object.assign(node, { member, guard, api: guard === undefined ? api : undefined, isStarting: false });
    this.note(`${node.name} is up, applied ${member.state.appliedIndex}${release === TODAY ? "" : ", on an earlier release"}`);
    this.observer?.started(node);
    if (checked === undefined) return;
    const answerOfOld = (path: string, request: Bytes) => (path === MEMBER_LIST_PATH ? listMembers(api, request) : undefined);
    await serveCalls(parts.host, node.url, guard === undefined ? answerOfOld : (path, request) => guard.handlePeerRequest(path, request));
    await guard?.onMemberOpened(member);
    // In any other case, this wait of `trimast etcd` only delays the start.
    if (guard !== undefined && member.id !== node.id && node.unit.members.length === 1) {
      const config = { name: node.name, dataDir: node.name, cluster: { masters: [{ advertisePeerUrls: [node.url] }] } };
      await waitForFormerPeers(member, config, parts.host.log);
    }
    await guard?.waitUntilSafeToServe();
    if (node.life === life) node.api = api;
  }

  /** Bugs are planted in today's code. */
  #bug(node: Node): BugHooks {
    return BUGS[node.release === TODAY ? (this.#options.bug ?? "none") : "none"];
  }

  /** The wall clock jumps from one process to the next. */
  #newClock(node: Node, life: number): SimClock {
    const random = this.random.fork(`clock ${node.name} ${life}`);
    const { clockDrift } = this.weather;
    const rate = this.#bug(node).clockRate?.(this.nodes.indexOf(node)) ?? 1 + clockDrift * (random.below(201) / 100 - 1);
    return clockDrift === 0 ? new SimClock(this.schedule, rate) : new SimClock(this.schedule, rate, 1.7e12 + random.uint32() - 2 ** 31);
  }

  crash(node: Node, how: Death): void {
    this.note(`${node.name} dies (${how})${node.isStarting ? " while it starts" : ""}`);
    node.life++;
    node.clock.die();
    Object.assign(node, { member: undefined, api: undefined, guard: undefined, isStarting: false, doom: undefined });
    this.net.kill(node.name);
    if (how === "power") node.disk.crash();
    else if (how === "tear") node.disk.tear();
    else node.disk.kill();
    this.observer?.died(node);
  }

  #config(node: Node, random: Random): MemberConfig {
    const { settings, settingsDiffer } = this.weather;
    const hasOtherFlags = settingsDiffer && node.disk.peek("promise.1") !== undefined && random.chance(1, 2);
    return {
      ...DEFAULT_STORE,
      progressNotifyMs: 1_000,
      earlySuspicion: this.#options.earlySuspicion === true,
      ...settings,
      ...(settingsDiffer ? { quotaBytes: pick(random, QUOTAS) } : {}),
      ...this.#bug(node).config?.(this.nodes.indexOf(node)),
      name: node.name,
      id: node.id,
      clusterId: CLUSTER_ID,
      initialMembers: node.joined || hasOtherFlags ? [] : this.founders,
      seeds: this.founders,
      clientUrls: [],
      peerListenUrls: [node.url],
      advertisePeerUrls: [node.url],
      forceNewCluster: node.isForced,
    };
  }

  #parts(node: Node, life: number): MemberDeps {
    const bug = this.#bug(node);
    const { release, clock, syncs } = node;
    const random = this.random.fork(`${node.name} life ${life}`);
    const wrapWal = (wal: Wal): Wal => bug.wal?.(syncs.watchWal(wal)) ?? syncs.watchWal(wal);
    const limits = { firstSegmentBytes: this.weather.segmentBytes, segmentBytes: this.weather.segmentBytes };
    const log = this.logOf(node);
    return {
      host: { clock, random, disk: this.#watchedDisk(node), net: this.net.host(node.name, clock), log },
      config: this.#config(node, random.fork("config")),
      tuning: this.weather.tuning,
      foundingVersion: this.#options.foundingVersion,
      walDirectory: "wal",
      walLimits: limits,
      openBackend: async () => this.#backend(node, life),
      discardBackend: async () => this.#setAside(node),
      openWal: async (options) => {
        const opened = await release.openWal({ ...options, limits });
        if (opened === "absent") return opened;
        return { wal: wrapWal(opened.wal), contents: bug.contents?.(opened.contents, node) ?? opened.contents };
      },
      createWal: async (options) => wrapWal(await release.createWal({ ...options, limits })),
      createRaft: syncs.watchRaft(bug.raft ?? release.createRaft),
      beginLoad: (options) => release.beginLoad(bug.mvcc?.(options, this.nodes.indexOf(node)) ?? options),
      auth: PLAIN_AUTH,
      mvccRange: { from: MVCC_FROM, to: MVCC_TO },
      sha256: () => {
        const hash = createHash("sha256");
        return { update: (b: Bytes) => void hash.update(b), digest: () => hash.digest() };
      },
      sha1: (data) => createHash("sha1").update(data).digest(),
      fatal: (error) => (node.life === life ? this.#fatal(node, error) : undefined),
      onRule: (rule) => void this.decisions.set(rule, (this.decisions.get(rule) ?? 0) + 1),
      onForceNewCluster: ({ committedRevision }) => this.note(`${node.name} is forced, with commits up to revision ${committedRevision};`),
      roundTrip: (_, ms) => void this.roundTripsMs.push(ms),
    };
  }

  /** Damaged data may be removed only when the member has a state again, and a log that lacks nothing; or if a failed repair made it. */
  #watchedDisk(node: Node): Disk {
    const { disk } = node.disk;
    const remove = disk.remove.bind(disk);
    disk.remove = (path) => {
      const isWhole = node.store.meta !== undefined && node.member?.repairing === undefined;
      const isOfFailedRepair = damagedStates(node).indexOf(path) > 0;
      if (path.includes(".damaged-") && !isWhole && !isOfFailedRepair)
        this.fail(new Violation(`${node.name} removes ${path} before it is repaired`));
      return remove(path);
    };
    return disk;
  }

  logOf(node: Node): Log {
    if (!this.#options.isVerbose) return SILENT;
    const line = (message: string, fields?: object): void =>
      this.note(`  ${node.name}: ${message} ${Object.values(fields ?? {}).join(" ")}`);
    const log: Log = { debug: () => {}, info: line, warn: line, error: line, with: () => log };
    return log;
  }

  #backend(node: Node, life: number): Backend {
    const delay = (run: () => void): void => (node.life === life ? this.#complete(node, 1 + this.random.below(5), run) : undefined);
    const reached = (step: BackendStep): void => this.observer?.reached(node, step);
    const backend = withFaults(createMemoryBackend({ store: node.store, delay }), node.store, node.faults, reached);
    return this.#bug(node).backend?.(backend, node.store) ?? backend;
  }

  /** A file stands for the renamed directory, so that its removal shows. */
  #setAside(node: Node): void {
    if (this.observer !== undefined && !node.faults.isDamaged) this.fail(new Violation(`${node.name} gave up a state that is sound`));
    this.note(`${node.name} sets its state aside`);
    node.disk.place(`backend.damaged-${++this.#statesSetAside}`, Uint8Array.of(1));
    node.store.pairs = new Map();
    node.store.meta = undefined;
    node.faults.forgetDamage();
  }

  /** A member that stops itself is a process that ends: right after a failed disk, a violation otherwise. */
  #fatal(node: Node, thrown: unknown): void {
    const error = thrown instanceof Error ? thrown : new Violation(String(thrown));
    if (error.name !== "DiskError" && !this.observer?.refused(node, error)) return this.fail(error);
    this.note(`${node.name} stops itself: ${error.message.slice(0, 100)}`);
    const { life } = node;
    this.schedule.after(0, () => (node.life === life ? this.crash(node, "kill") : undefined));
  }

  // ---------------------------------------------------------------- time

  /** Runs events until `done` or until virtual time `untilMs`. */
  async run(untilMs: number, done: () => boolean = () => false): Promise<void> {
    await promiseJobsDone();
    for (let steps = 1; this.violation === undefined && this.schedule.nowMs < untilMs && !done(); steps++) {
      try {
        if (steps > STEPS_MAX) throw new Violation(`the run has not ended after ${STEPS_MAX} steps`);
        if (!this.schedule.step()) break;
      } catch (error) {
        this.fail(error instanceof Error ? error : new Error(String(error)));
      }
      await (steps % STEPS_AT_ONCE === 0 ? new Promise(setImmediate) : promiseJobsDone());
    }
  }
}

/** Called from a promise job, it resolves when all others have run: only then does Node turn to its queue of ticks. */
const promiseJobsDone = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

/** Oldest first. */
export const damagedStates = ({ disk }: Node): readonly string[] =>
  disk
    .paths()
    .filter((path) => /^backend\.damaged-\d+$/.test(path))
    .sort((a, b) => a.length - b.length);

const founder = (i: number): Member => founderNamed(`m${i + 1}`);

function withIdentity(parts: MemberDeps, { id, clusterId, members, isInitialMember: isFounder }: Identity): MemberDeps {
  return { ...parts, config: { ...parts.config, id, clusterId, seeds: members, initialMembers: isFounder ? members : [] } };
}

const identified = (parts: MemberDeps, guard: StartGuard): MemberDeps => ({
  ...withIdentity(parts, guard.identity),
  removed: () => guard.onMemberRemoved(),
});

export const SILENT: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };
