import { hexId, type Index, type MemberId, type Random, type Revision } from "../../../lib/base/index.ts";
import { openAllOrNone } from "../../../lib/host/index.ts";
import type { AnswerInit, Call } from "../../../lib/wire/gen/trimast-peer.ts";
import type { Backend } from "../../backend/types.ts";
import type { Mvcc } from "../../mvcc/types.ts";
import type { HardState, Message, Raft, RaftStatus } from "../../raft/types.ts";
import type { Wal } from "../../wal/types.ts";
import { asUnsent, type CallContext, type EtcdCode, EtcdError, Later, type ResponseHeader, type WatchSink } from "../api/index.ts";
import { ROOT } from "../auth/index.ts";
import { type PeerFault, Peers } from "../peer/index.ts";
import { type Applied, Applier, type State } from "./applier.ts";
import { Backoff } from "./backoff.ts";
import type { LogCommand } from "./commands.ts";
import { type MemberCounters, newCounters } from "./counters.ts";
import { Leadership } from "./leadership.ts";
import { Lessor } from "./lessor.ts";
import { REPAIR_BACKOFF, ROUND_TRIP_EVERY_MS, SLOW_SYNC_MS, SWEEP_MS, TUNING } from "./limits.ts";
import { LogWriter } from "./log-writer.ts";
import { Loop } from "./loop.ts";
import { promote } from "./membership/cluster.ts";
import { LimitsReplicator, localLimits } from "./membership/cluster-limits.ts";
import { finishUpgrade, upgradeBlockers } from "./membership/cluster-version.ts";
import { IncarnationTracker } from "./membership/incarnation.ts";
import { QuorumMonitor } from "./membership/quorum-monitor.ts";
import { Removal } from "./membership/removal.ts";
import type { MemberDeps } from "./options.ts";
import { answerCall } from "./peer-calls.ts";
import { RaftHistory } from "./raft-history.ts";
import { Gate } from "./requests/gate.ts";
import { Proposals } from "./requests/proposals.ts";
import { QuotaGate } from "./requests/quota-gate.ts";
import { Reads } from "./requests/reads.ts";
import type { Waiters } from "./requests/waiters.ts";
import type { MemberWatchStream } from "./requests/watch.ts";
import { WatchStreams } from "./requests/watch-streams.ts";
import { WriteTraces } from "./requests/write-traces.ts";
import { Checkpoints } from "./snapshots/checkpoints.ts";
import { Installation } from "./snapshots/installation.ts";
import { SnapshotReceiver } from "./snapshots/snapshot-receiver.ts";
import { SnapshotSender } from "./snapshots/snapshot-sender.ts";
import { HandshakeRejectionHandler } from "./start/handshake-rejection.ts";
import type { HardStateFile } from "./start/hard-state-file.ts";
import { PeerBootRecords } from "./start/peer-boot-records.ts";
import { Repair } from "./start/repair.ts";
import { type OpenedStorage, openStorage } from "./start/startup.ts";
import type { StateStore } from "./state-store.ts";
import { deriveTimeouts, type MemberTimeouts } from "./timeouts.ts";
import { Turn, type TurnParts } from "./turn.ts";
import { Chores } from "./upkeep/chores.ts";
import { Compaction } from "./upkeep/compaction.ts";
import { otherHistory, refuseOtherData } from "./upkeep/corruption.ts";
import { LeaderTransferMonitor } from "./upkeep/handover.ts";
import { Health } from "./upkeep/health.ts";
import { LeaderSuspicion } from "./upkeep/leader-suspicion.ts";
import { QuotaAlarm } from "./upkeep/quota-alarm.ts";
import { QuotaCompaction } from "./upkeep/quota-compaction.ts";
import { measureUsage } from "./upkeep/quota-usage.ts";
import { RoundTripMonitor } from "./upkeep/round-trips.ts";
import { SpotCheck, serveSpotCheck } from "./upkeep/spot-check.ts";
import { addUpkeep } from "./upkeep/upkeep.ts";
import { SUPPORTED_CLUSTER_VERSION } from "./versions.ts";

/** Decisions of the member itself are not subject to users' permissions. */
const AS_ROOT: CallContext = { user: ROOT };

type SharedParts = Pick<TurnParts, "raft" | "state" | "store" | "loop" | "counters" | "leadership" | "writer" | "checkpoints">;

const originOf = (random: Random): number => random.below(0x1_0000_0000) * 0x10_0000 + random.below(0x10_0000);

/** One store member: puts its parts together, starts and stops them, and is what callers hold of them. The work is done in `Turn`. */
export class StoreMember {
  readonly parts: MemberDeps;
  readonly state: State;
  readonly raft: Required<Raft>;
  readonly backend: Backend;
  readonly peers: Peers;
  readonly reads: Reads;
  readonly waiters: Waiters<Applied>;
  readonly lessor: Lessor;
  readonly gate: Gate;
  readonly times: MemberTimeouts;
  readonly health: Health;
  readonly leaderSuspicion: LeaderSuspicion | undefined;
  readonly quorum: QuorumMonitor;
  readonly incarnation: IncarnationTracker;
  readonly handshakeRejections: HandshakeRejectionHandler;
  readonly counters: MemberCounters = newCounters();
  readonly history: RaftHistory = new RaftHistory(this);
  readonly traces: WriteTraces = new WriteTraces(this);
  readonly #store: StateStore;
  readonly #wal: Wal;
  readonly #promise: HardStateFile;
  readonly #starts: PeerBootRecords;
  readonly #loop: Loop;
  readonly #leadership: Leadership;
  readonly #proposals: Proposals;
  readonly #writer: LogWriter;
  readonly #watches: WatchStreams;
  readonly #whileLeftBehind: (() => void)[] = [];
  readonly #checkpoints: Checkpoints;
  readonly #compaction: Compaction;
  readonly #turn: Turn;
  readonly #repair: Repair;
  readonly #handover: LeaderTransferMonitor;
  readonly #distance: RoundTripMonitor;
  readonly #limits: LimitsReplicator;
  readonly #spotCheck: SpotCheck;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;
  readonly #chores: Chores;
  readonly #removal: Removal;
  readonly #quota = new QuotaAlarm(this);
  /** Only an embedded store has these two. */
  readonly #quotaGate: QuotaGate | undefined;
  readonly #quotaCompaction: QuotaCompaction | undefined;
  readonly #linkObservers = new Set<(isUp: boolean) => void>();
  #stopping: Promise<void> | undefined;
  #handingOver: { readonly term: number; readonly done: Promise<void> } | undefined;
  #lastHeader: ResponseHeader | undefined;
  #listener: { close(): Promise<void> } | undefined;

  private constructor(parts: MemberDeps, opened: OpenedStorage) {
    const { host, config, tuning = TUNING } = parts;
    const { clock, log } = host;
    const { state, raft, store, wal, hardStateFile, hooks } = opened;
    const { counters } = this;
    const fatal = (error: unknown): void => this.#fatal(error);
    const failed = (error: unknown): void => this.#repair.handleStateError(error);
    const origin = originOf(host.random);
    const managesQuota = config.compactsNearQuota === true && config.quotaBytes > 0;
    hooks.onQuotaExceeded = () => this.#quota.onQuotaExceeded();
    store.onFailure = failed;
    this.parts = parts;
    this.state = state;
    this.raft = raft;
    this.backend = store;
    this.#store = store;
    this.#wal = wal;
    this.#promise = hardStateFile;
    this.#starts = new PeerBootRecords(hardStateFile, fatal);
    this.times = deriveTimeouts(config);
    this.reads = new Reads(this.times.readRetryMs, host.random.uint32());
    this.lessor = new Lessor(clock, this.times, tuning.leaseCheckpointMs);
    this.gate = new Gate(this);
    this.leaderSuspicion =
      config.earlySuspicion === true && !config.leaseReads ? new LeaderSuspicion(config, () => this.status) : undefined;
    this.#chores = new Chores(clock, (lateMs) => {
      this.leaderSuspicion?.onLate(lateMs, this.nowMs());
      parts.late?.(lateMs);
    });
    this.#removal = new Removal(host, parts.removed);
    const loop = this.#createLoop(fatal);
    this.#loop = loop;
    this.#leadership = new Leadership(raft.status(), { nowMs: clock.monotonicMs(), counters });
    this.#quotaGate = managesQuota ? new QuotaGate(this, () => loop.wake()) : undefined;
    this.#proposals = this.#createProposals(origin);
    this.waiters = this.#proposals.waiters;
    this.#writer = this.#createWriter(fatal);
    this.health = new Health(this, this.#writer, log);
    this.#handover = new LeaderTransferMonitor(this, this.health, loop);
    this.#distance = new RoundTripMonitor(this, loop);
    this.quorum = new QuorumMonitor(this);
    this.incarnation = new IncarnationTracker(this, opened.lineage, fatal);
    this.handshakeRejections = new HandshakeRejectionHandler(this, {
      hardStateFile,
      isFirstBoot: opened.isFirstBoot,
      halt: () => this.#halt(),
    });
    this.peers = this.#createPeers();
    this.#watches = new WatchStreams(this, loop);
    const base = { parts, raft, state, store, wal, promise: hardStateFile, loop, counters, failed, fatal };
    const checkpoints = new Checkpoints({ ...base, keepEntries: config.keepEntries, periodMs: tuning.checkpointMs });
    this.#checkpoints = checkpoints;
    this.#compaction = new Compaction({ ...base, clock, checkpoints, recordsMax: tuning.compactRecords, keepsPace: managesQuota });
    this.#quotaCompaction = managesQuota ? new QuotaCompaction(this, this.#compaction) : undefined;
    const sizes = { chunkBytes: tuning.snapshotChunkBytes, recordBytes: () => state.mvcc.sizeBytes() };
    this.#sender = new SnapshotSender({ ...host, ...sizes, backend: store, peers: this.peers, config, onFatalError: fatal });
    const shared = { ...base, leadership: this.#leadership, writer: this.#writer, checkpoints };
    const turn = this.#createTurn(shared, origin, opened.hardState);
    this.#turn = turn;
    const installation = new Installation({ ...shared, hooks, turn, waiters: this.waiters, stateReplaced: () => this.#stateReplaced() });
    const install = installation.offer.bind(installation);
    const backoff = new Backoff(clock, REPAIR_BACKOFF);
    this.#receiver = new SnapshotReceiver({
      backend: store,
      disk: host.disk,
      log,
      backoff,
      onRule: parts.onRule,
      install,
      onFatalError: fatal,
    });
    this.#repair = new Repair({ ...base, hardStateFile, backoff, onStateLost: (error) => this.#stateLost(error) });
    this.#limits = new LimitsReplicator(this);
    this.#spotCheck = new SpotCheck(this, () => this.#stepAside());
  }

  #createProposals(origin: number): Proposals {
    return new Proposals({
      origin,
      version: () => this.state.members.version,
      requestBytesMax: this.parts.config.requestBytesMax,
      clock: this.parts.host.clock,
      loop: this.#loop,
      reaches: (leader) => leader === this.id || this.peers.isUp(leader),
      quotaGate: this.#quotaGate,
    });
  }

  #createTurn(shared: SharedParts, origin: number, hardState: HardState): Turn {
    const { peers, reads, lessor, history, traces } = this;
    const parts: TurnParts = {
      ...shared,
      peers,
      reads,
      lessor,
      history,
      traces,
      applier: this.#createApplier(origin),
      proposals: this.#proposals,
      watches: this.#watches,
      sendSnapshot: (peer) => void this.#sendSnapshot(peer),
      contradicted: (at) => this.#fatal(otherHistory(at)),
    };
    return new Turn(parts, hardState);
  }

  #createWriter(fatal: (error: unknown) => void): LogWriter {
    return new LogWriter(this.#wal, this.#promise, {
      persisted: (last) => {
        if (this.traces.isTracing) this.traces.synced(last);
        this.#loop.enqueue({ kind: "persisted", term: last.term, index: last.index });
      },
      commitPersisted: (commit) => this.#loop.enqueue({ kind: "commitPersisted", commit }),
      send: (messages) => this.peers.send(messages),
      nowMs: () => this.nowMs(),
      written: (tookMs) => {
        if (tookMs > SLOW_SYNC_MS) this.parts.host.log.warn("slow fdatasync", { tookMs: Math.round(tookMs), expectedMs: SLOW_SYNC_MS });
      },
      fatal,
    });
  }

  #createLoop(fatal: (error: unknown) => void): Loop {
    return new Loop(this.parts.host.clock, this.parts.config, {
      turn: (events, nowMs) => {
        const { appliedIndex } = this.state;
        if (this.leaderSuspicion?.check(events, nowMs)) this.health.updateSuspicion();
        this.#turn.run(events, nowMs);
        if (this.#quotaCompaction === undefined) return;
        this.#quotaCompaction.check();
        if (this.#proposals.isWaiting && this.state.appliedIndex > appliedIndex) this.#loop.wake();
      },
      ticksUntilDeadline: () => this.raft.ticksUntilDeadline(),
      deadlineMs: (nowMs) =>
        Math.min(nowMs + this.reads.msUntilRetry(nowMs), this.#checkpoints.dueMs, this.leaderSuspicion?.dueMs ?? Number.POSITIVE_INFINITY),
      fatal,
    });
  }

  #createPeers(): Peers {
    const { host, config } = this.parts;
    return new Peers({
      clock: host.clock,
      net: host.net,
      log: host.log,
      self: config.id,
      clusterId: config.clusterId,
      release: this.parts.release,
      maxClusterVersion: SUPPORTED_CLUSTER_VERSION,
      answerMs: this.times.answerMs,
      silenceMs: this.times.linkSilenceMs,
      clusterVersion: () => this.state.members.clusterVersion,
      limits: localLimits(config),
      boots: this.#starts,
      incarnation: this.incarnation,
      peerUrls: config.advertisePeerUrls,
      followsMoves: config.followsMoves === true,
      acceptsNonMembers: () => !this.#leadership.isLeaderKnown,
      wasRemoved: (id) => this.state.members.wasRemoved(id),
      handlers: {
        receive: (messages) => this.#receive(messages),
        connectionLost: (peer) => {
          this.#loop.enqueue({ kind: "connectionLost", peer });
          this.#linkChanged(false);
        },
        connected: (peer) => {
          // Start scripts wait for this line of etcd's.
          host.log.info("established TCP streaming connection with remote peer", { "remote-peer-id": hexId(peer) });
          this.#loop.wake();
          this.#spotCheck.onPeerConnected();
          this.handshakeRejections.linkCameUp();
          void this.#distance.measure();
          this.#limits.check();
          this.#linkChanged(true);
        },
        unreachable: (peer) => this.#loop.enqueue({ kind: "unreachable", peer }),
        removed: () => this.#removal.learn(),
        denied: (by, witness) => this.handshakeRejections.handleRejection(by, witness),
        secondProcess: () => this.parts.onRule?.("secondProcessRefused"),
        call: (_from, call) => answerCall(this, call),
        snapshotChunk: (_from, chunk) => this.#receiver.receiveChunk(chunk),
        snapshotAnswer: (from, answer) => this.#sender.onAnswer(from, answer),
      },
    });
  }

  #createApplier(origin: number): Applier {
    return new Applier(origin, this.state, {
      waiting: (sequence) => this.waiters.get(sequence)?.command,
      resolve: (sequence, applied) => this.waiters.take(sequence)?.resolve(applied),
      membershipApplied: (at, change) => this.#loop.add({ kind: "membershipApplied", index: at, change }),
      membersChanged: () => this.#membersChanged(),
      termBegan: (term) => {
        this.#proposals.retryLost(term);
        this.reads.answerable(this.nowMs());
        this.#loop.wake();
      },
      compacted: () => this.#compaction.start(),
      noSpaceDisarmed: () => this.#quota.cancelPending(),
      tokens: {
        assign: (token, user) => this.gate.tokens.assign(token, user, this.nowMs()),
        forgetUser: (user) => this.gate.tokens.forgetUser(user),
        forgetAll: () => this.gate.tokens.forgetAll(),
      },
    });
  }

  /** Opens log and backend, rebuilds the state, listens, and starts the loop. Rejects if what is stored does not fit together. */
  static async open(parts: MemberDeps): Promise<StoreMember> {
    const opened = await openStorage(parts);
    const member = new StoreMember(parts, opened);
    try {
      await member.#start();
    } catch (error) {
      await Promise.allSettled([member.stop({ transfer: false })]);
      throw error;
    }
    return member;
  }

  // ---------------------------------------------------------------- what it is

  get id(): MemberId {
    return this.parts.config.id;
  }
  get status(): RaftStatus {
    return this.#leadership.status;
  }
  get mvcc(): Mvcc {
    return this.state.mvcc;
  }
  get isLeader(): boolean {
    return this.#leadership.isLeader;
  }
  /** A majority confirmed moments ago that no other member leads, and what any client was told before is applied here. */
  get surelyLeads(): boolean {
    const { confirmedMs } = this.reads;
    if (!this.isLeader || confirmedMs < this.#leadership.roleSinceMs || this.nowMs() - confirmedMs > this.times.leaseFreshMs) return false;
    // Followers that have an entry durably can commit it, apply it and answer while our own disk is still writing.
    return this.raft.status().commit <= this.state.appliedIndex;
  }
  get isLearner(): boolean {
    return this.state.members.get(this.id)?.isLearner ?? false;
  }
  /**
   * No leader for an election timeout. A leader whose connection broke is forgotten at once here, long before etcd's followers
   * would; a client that requires one and asks within the short gap would be refused, and etcdctl's watch ends for good when it is.
   */
  get leaderless(): boolean {
    return this.#leadership.leaderlessMs(this.nowMs()) >= this.parts.config.electionMs;
  }
  /** False while the state is lost or being replaced. */
  get hasState(): boolean {
    return this.#store.condition === "sound";
  }
  /** The reason why this member serves no clients, or undefined if it is in service. */
  get outOfService(): EtcdCode | undefined {
    if (this.#spotCheck.hasDiverged) return "corrupt";
    return this.#store.condition === "lost" ? "unhealthy" : undefined;
  }
  /** The part that this member must fetch from its peers before it counts as a full replica again. */
  get repairing(): "state" | "log" | undefined {
    if (this.#store.condition === "lost") return "state";
    return this.raft.floor() === undefined ? undefined : "log";
  }
  /** The quota that is enforced, or 0 for none. */
  get quotaBytes(): number {
    const { config } = this.parts;
    return this.#quotaGate === undefined ? (this.state.members.limits ?? localLimits(config)).quotaBytes : config.quotaBytes;
  }
  /** The size of the store with its history, as the quota counts it. */
  get sizeBytes(): number {
    const { liveBytes, historyBytes } = measureUsage(this);
    return liveBytes + historyBytes;
  }
  /** True if an embedded store has refused a write, and no room has been freed since. */
  get isFull(): boolean {
    return this.#quotaGate?.isFull ?? false;
  }
  /** The cluster's version, the newest version that this release supports, and the members that block the upgrade. */
  get versions(): { readonly cluster: number; readonly newest: number; readonly blockers: readonly string[] } {
    return { cluster: this.state.members.version, newest: SUPPORTED_CLUSTER_VERSION, blockers: upgradeBlockers(this) };
  }
  /** See `HealthPort.isBusy`. */
  get isBusy(): boolean {
    return this.reads.isBusy || this.waiters.size > 0 || this.#receiver.isReceiving;
  }
  get transferring(): boolean {
    return this.#leadership.isTransferring;
  }
  get stopped(): boolean {
    return this.#loop.isStopped;
  }
  get walSyncs(): number {
    return this.#writer.syncs;
  }
  get snapshotsInFlight(): number {
    return this.#sender.inFlight;
  }
  walBytes(): number {
    return this.#wal.sizeBytes();
  }
  nowMs(): number {
    return this.parts.host.clock.monotonicMs();
  }

  /** The same object while it says the same: ten thousand watchers are told of one revision. */
  header(revision: Revision = this.mvcc.revision()): ResponseHeader {
    const last = this.#lastHeader;
    const raftTerm = this.status.term;
    if (last !== undefined && last.revision === revision && last.raftTerm === raftTerm) return last;
    const header = { clusterId: this.parts.config.clusterId, memberId: this.id, revision, raftTerm };
    this.#lastHeader = header;
    return header;
  }

  /** What keeps a slow or silent member busy, for operators. */
  get busyWith(): readonly string[] {
    const busy = {
      "installing a snapshot": this.#loop.isPaused,
      "writing the log": this.#writer.busy,
      checkpointing: this.#checkpoints.isRunning,
      compacting: this.#compaction.isRunning,
    };
    return Object.entries(busy).flatMap(([what, isBusy]) => (isBusy ? [what] : []));
  }

  /** Called after each change of leader, term or role, until `stop` is called. */
  observe(run: (status: RaftStatus) => void): { stop(): void } {
    return this.#leadership.observe(run);
  }

  /** Called after a link to or from another member came up or closed, until `stop` is called. */
  onLink(run: (isUp: boolean) => void): { stop(): void } {
    this.#linkObservers.add(run);
    return { stop: () => this.#linkObservers.delete(run) };
  }
  /** Calls `run` when the member applies its own removal from the log, shortly before it stops. */
  onRemoved(run: () => void): void {
    this.#removal.observe(run);
  }
  /** The reason why this member cannot receive the snapshot that it needs, if its disk is too full. */
  get lackOfRoom(): string | undefined {
    return this.#receiver.lackOfRoom;
  }
  /** Called after a link closed. */
  onLinkLost(run: () => void): { stop(): void } {
    return this.onLink((isUp) => isUp || run());
  }
  #linkChanged(isUp: boolean): void {
    for (const run of this.#linkObservers) run(isUp);
  }

  // ---------------------------------------------------------------- what it does for callers

  /** `ProposePort` says more. */
  propose(command: LogCommand, context: CallContext): Later<Applied> {
    if (this.stopped) return Later.failed(asUnsent(new EtcdError("stopped")));
    return this.#proposals.submit(command, context, this.#deadline(context));
  }
  /** `DecidePort` says more. */
  async proposeAsLeader(command: LogCommand): Promise<Applied> {
    if (this.stopped || !this.isLeader) throw new EtcdError("notLeader");
    return this.#proposals.submitInTerm(this.status.term, command, AS_ROOT, this.#deadline(AS_ROOT));
  }

  /** Resolves when a read here is linearizable. */
  readable(context: CallContext): Later<void> {
    if (this.stopped) return Later.failed(new EtcdError("stopped"));
    const reader = this.reads.wait(this.#deadline(context));
    this.#loop.wake();
    return reader;
  }
  /** Resolves when this member has applied the log up to there; rejects at the request's deadline. */
  appliedAt(at: Index, context: CallContext): Later<void> {
    if (this.stopped) return Later.failed(new EtcdError("stopped"));
    return this.reads.waitApplied(at, this.#deadline(context));
  }
  #deadline(context: CallContext): number {
    return Math.min(context.deadlineMonotonicMs ?? Number.POSITIVE_INFINITY, this.nowMs() + this.times.requestMs);
  }

  openWatch(sink: WatchSink, caller: CallContext | "owner"): MemberWatchStream {
    return this.#watches.open(sink, caller);
  }

  /** Resolves when superseded records are gone and that is durable. */
  async compacted(): Promise<void> {
    await this.#compaction.idle();
    await this.checkpointNow();
  }
  /** Makes everything applied so far durable in the backend. */
  checkpointNow(): Promise<void> {
    return this.#checkpoints.now();
  }

  transferLeadership(to: MemberId, how?: { readonly isEager: boolean }): void {
    this.#leadership.isTransferring = true;
    this.#loop.enqueue({ kind: "transferLeadership", to, ...how });
  }
  /** Makes the learner a voter; only the leader knows how far its log is. */
  promoteHere(id: MemberId, context: CallContext = {}): Promise<void> {
    if (!this.isLeader) return Promise.reject(new EtcdError("notLeader"));
    return promote(this, id, context);
  }
  spotCheckHere(call: Call): AnswerInit {
    if (!this.hasState) throw new EtcdError("unhealthy");
    return serveSpotCheck(this.state, call);
  }
  /** Raises the cluster's version to this release's. Resolves with false if it already has that version. Rejects with UpgradeRefused. */
  finishUpgrade(): Promise<boolean> {
    return finishUpgrade(this);
  }
  setFault(peer: MemberId, fault: PeerFault | undefined): void {
    this.peers.setFault(peer, fault);
  }

  // ---------------------------------------------------------------- start and stop

  /** Rejects with DataDiffers if another member has other data. */
  compareData(): Promise<void> {
    return refuseOtherData(this);
  }

  async #start(): Promise<void> {
    const { host, config } = this.parts;
    this.#membersChanged();
    const listeners = await openAllOrNone(config.peerListenUrls.map((url) => host.net.listen(url, (link) => this.peers.accept(link))));
    this.#listener = { close: async () => void (await Promise.all(listeners.map((l) => l.close()))) };
    host.log.info("member is open", {
      id: hexId(this.id),
      name: config.name,
      applied: this.state.appliedIndex,
      revision: this.mvcc.revision(),
      earlySuspicion: this.leaderSuspicion !== undefined,
    });
    this.#chores.every(SWEEP_MS, () => this.#sweep());
    this.#chores.every(ROUND_TRIP_EVERY_MS, () => void this.#distance.measure());
    addUpkeep(this.#chores, this, { limits: this.#limits, spotCheck: this.#spotCheck, repair: this.#repair, promise: this.#promise });
    this.observe(() => this.#limits.check());
    this.#chores.start();
    if (this.mvcc.compactStep(0) === "more") this.#compaction.start();
    // The members are stored before anything else: a later start may come with another configuration.
    if (this.backend.checkpointed === undefined) this.#checkpoints.start();
    this.#loop.wake();
  }

  /** Stops gracefully: transfers leadership if possible, writes the state and closes the links. After a failure it only closes what is open. */
  stop(options: { readonly transfer: boolean }): Promise<void> {
    this.#stopping ??= this.#stop(options);
    return this.#stopping;
  }

  async #stop({ transfer }: { readonly transfer: boolean }): Promise<void> {
    if (transfer) await this.handOver();
    const hasFailed = this.stopped;
    this.#halt();
    this.waiters.rejectAll("stopped");
    this.reads.rejectAll("stopped");
    this.#watches.endAll();
    try {
      await this.#listener?.close();
      if (!hasFailed) await this.#writeEverything();
    } finally {
      await Promise.allSettled([this.#wal.close(), this.#promise.close(), this.backend.close(), this.incarnation.idle()]);
    }
  }

  /** Also records where the log ends, so that the next start detects any lost entries. */
  async #writeEverything(): Promise<void> {
    await this.#receiver.abandon();
    await this.#writer.idle();
    await this.checkpointNow();
    await this.#wal.close();
    const { lastIndex } = this.raft.status();
    const lastTerm = this.raft.termAt(lastIndex);
    // After a failed snapshot installation, Raft's log differs from the one on disk.
    if (lastTerm === undefined || this.#store.condition === "replacing") return;
    await this.#promise.update({ logEndAtShutdown: { index: lastIndex, term: lastTerm }, walPosition: this.#wal.position() });
  }

  /** Transfers the leadership, if this member has it. Resolves when it has stepped down, or after an election timeout. */
  handOver(): Promise<void> {
    if (this.stopped || !this.isLeader) return Promise.resolve();
    // A second attempt in the same term would only use up the time that a stop needs for its checkpoint.
    if (this.#handingOver?.term !== this.status.term) this.#handingOver = { term: this.status.term, done: this.#handOver() };
    return this.#handingOver.done;
  }

  async #handOver(): Promise<void> {
    const heir = this.#handover.pickTransferee();
    if (heir === undefined) return;
    this.parts.host.log.info("handing over the leadership", { to: this.history.nameOf(heir), why: "the member stops" });
    const done = new Promise<void>((resolve) => {
      const watch = this.observe((s) => {
        if (s.role === "leader") return;
        watch.stop();
        resolve();
      });
      this.parts.host.clock.after(this.parts.config.electionMs, resolve);
    });
    this.transferLeadership(heir);
    await done;
  }

  #fatal(error: unknown): void {
    if (this.stopped) return;
    this.#halt();
    this.parts.fatal(error);
  }

  #halt(): void {
    this.#loop.stop();
    this.#chores.stop();
    this.peers.close();
  }

  // ---------------------------------------------------------------- what its parts report

  #receive(messages: readonly Message[]): void {
    for (const message of messages) {
      this.leaderSuspicion?.onMessage(message, this.nowMs());
      this.#loop.add({ kind: "receive", message });
    }
    this.health.heard((messages[0] as Message).from);
    this.#loop.wake();
  }

  #membersChanged(): void {
    this.history.rememberNames();
    const members = this.state.members.list();
    const list = members.length > 0 || this.parts.config.waitsForPeers ? members : this.parts.config.seeds;
    this.peers.setMembers(list.map((m) => ({ id: m.id, urls: m.peerUrls })));
    if (members.length > 0) this.#starts.membersChanged(this.state.members, this.id);
    if (this.state.members.wasRemoved(this.id)) this.#removal.learnFromLog();
  }

  #stateReplaced(): void {
    // The snapshot may have skipped entries that revoke tokens: all are dropped, and clients log in again.
    this.gate.tokens.forgetAll();
    this.#watches.moveTo(this.mvcc);
    this.#membersChanged();
    this.reads.applied(this.state.appliedIndex);
    this.#compaction.start();
  }

  /** Ends this member's client streams, so that clients fail over to another member. */
  #stateLost(error: EtcdError): void {
    this.#watches.endAll(error);
    this.reads.rejectAll(error.code);
    void this.#receiver.abandon();
  }

  /** Called when this member's data differs from that of its peers. */
  #stepAside(): void {
    this.#watches.endAll(new EtcdError("corrupt"));
    const heir = this.#handover.pickTransferee();
    if (heir !== undefined) this.transferLeadership(heir);
  }

  async #sendSnapshot(peer: MemberId): Promise<void> {
    if (this.#sender.isPaused(peer)) {
      this.parts.onRule?.("snapshotDelayed");
      return this.#loop.enqueue({ kind: "snapshotSent", peer, outcome: "failed" });
    }
    // A member that lost its state can use no snapshot that is older than what it had applied.
    if (this.backend.checkpointed?.appliedIndex !== this.state.appliedIndex) await this.checkpointNow();
    const isFit = this.backend.checkpointed !== undefined && this.outOfService === undefined && !this.stopped;
    const outcome = isFit ? await this.#sender.send(peer) : "failed";
    this.counters.snapshotsSent++;
    this.#loop.enqueue({ kind: "snapshotSent", peer, outcome });
  }

  whileLeftBehind(run: () => void): void {
    this.#whileLeftBehind.push(run);
  }

  /** Fails requests that have passed their deadline, and those that an unhealthy member cannot serve. */
  #sweep(): void {
    const now = this.nowMs();
    const code = this.#leadership.isLeaderKnown ? "timeout" : "timeoutLeaderFail";
    this.#proposals.expire(now, code);
    // The write that held back the others may have timed out.
    if (this.#quotaGate !== undefined && this.#proposals.isWaiting) this.#loop.wake();
    this.reads.expire(now, code);
    this.gate.tokens.sweep(now);
    this.health.check();
    this.#handover.check();
    this.quorum.check();
    if (!this.health.isLeftBehind) return;
    this.#watches.endLeaderless();
    for (const run of this.#whileLeftBehind) run();
    // Without a leader there may be no better member, so watches stay open, as in etcd. With one, the cluster advances without this member.
    if (this.health.sickness === "diskStalled" && this.#leadership.isLeaderKnown) this.#watches.endAll(new EtcdError("unhealthy"));
  }
}
