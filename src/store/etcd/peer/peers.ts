import { type Bytes, hexId, type MemberId, memberId, nextBackoffMs, POOLED_BYTES_MIN, releaseBuffer } from "../../../lib/base/index.ts";
import type { Clock, Link, LinkHandlers, Log, Net, Timer } from "../../../lib/host/index.ts";
import type { Limits } from "../../../lib/wire/gen/trimast-command.ts";
import {
  type Answer,
  type AnswerInit,
  type Call,
  type CallInit,
  CallKind,
  Frame,
  type FrameInit,
  type Hello,
  type SnapshotAnswer,
  type SnapshotAnswerInit,
  type SnapshotChunk,
  type SnapshotChunkInit,
  type Start,
} from "../../../lib/wire/gen/trimast-peer.ts";
import type { Message } from "../../raft/types.ts";
import { batchesOf, batchFrame } from "./batch.ts";
import { fromWire } from "./codec.ts";
import {
  areDifferentBoots,
  checkHelloResponse,
  checkIncomingHello,
  encodeHelloFrame,
  type HelloOptions,
  type HelloResponseCheck,
  type IncomingPeer,
  isComplete,
  OLD_COPY,
  OTHER_CLUSTER,
  OTHER_DIRECTORY,
  OTHER_MEMBER,
  REMOVED,
  type RejectionReport,
  readRejectionReport,
  rejectsOwnBoot,
  SECOND_PROCESS,
  seenTagField,
} from "./hello.ts";
import { CALLS_PENDING_MAX, DELAYED_FRAMES_MAX, EARLY_VOTE_MS_MAX, FAREWELL_MS, REDIAL_MS_MAX, REDIAL_MS_MIN } from "./limits.ts";

export interface PeerHandlers {
  /** Raft messages of a known member of this cluster, well formed. */
  receive(messages: readonly Message[]): void;
  /** A link that was up closed: its process is gone, or the network between. */
  connectionLost(peer: MemberId): void;
  connected(peer: MemberId): void;
  /** A frame to `peer` was dropped: its link is full or down. */
  unreachable(peer: MemberId): void;
  /** The answer's number is filled in by the caller of this. Never rejects. */
  call(from: MemberId, call: Call): Promise<AnswerInit>;
  /** A member of this cluster says that this one was removed. */
  removed(): void;
  /** Called if a member with this cluster's ID has seen another start of this member. The handler may close all links. */
  denied(by: MemberId, witness: RejectionReport): void;
  /** Called when a second process with a peer's ID was refused. */
  secondProcess(peer: MemberId): void;
  snapshotChunk(from: MemberId, chunk: SnapshotChunk): Promise<SnapshotAnswerInit>;
  snapshotAnswer(from: MemberId, answer: SnapshotAnswer): void;
}

export interface PeersOptions extends HelloOptions {
  readonly clock: Clock;
  readonly net: Net;
  readonly log: Log;
  /** Timeout for a dial, a hello and a call. */
  readonly answerMs: number;
  /** An injected cut closes the links after this time, as unanswered pings do on a broken network. */
  readonly silenceMs: number;
  /** Where others reach this member. */
  readonly peerUrls: readonly string[];
  /** A member whose address has changed needs a link to put that into the log, so it is dialled at the address in its hello. */
  readonly followsMoves?: boolean;
  readonly handlers: PeerHandlers;
}

export interface PeerAddress {
  readonly id: MemberId;
  readonly urls: readonly string[];
}

/** A fault injected by hand: everything to and from the peer vanishes, or comes late. */
export interface PeerFault {
  readonly drop: boolean;
  readonly delayMs: number;
  /** Restricts `drop` to the frames that this member sends. */
  readonly isOneWay?: boolean;
  /** Restricts `delayMs` to the frames that this member sends. */
  readonly isDelayOneWay?: boolean;
}

export type CallOutcome = Answer | "unreachable";

interface Waiting {
  readonly resolve: (outcome: CallOutcome) => void;
  readonly timer: Timer;
}

type State =
  | { readonly kind: "waiting"; readonly timer: Timer }
  | { readonly kind: "dialling" | "up"; readonly link: Link; readonly timer: Timer | undefined }
  | { readonly kind: "stopped" };

interface Peer {
  readonly id: MemberId;
  urls: readonly string[];
  /** Replaces `urls` until the log changes them. */
  movedTo?: readonly string[] | undefined;
  /** The peer's addresses according to its last hello or to `suggestAddress`. */
  claimedUrls?: readonly string[] | undefined;
  /** True if the last dial did not establish a link. */
  isUnreachable?: boolean;
  /** The URL of the last dial. */
  url?: string;
  dials: number;
  state: State;
  redialMs: number;
  /** The links that the peer dialled, each with the start of the process that dialled it. */
  readonly incoming: Map<Link, Start>;
  readonly calls: Map<number, Waiting>;
  fault: PeerFault | undefined;
  /** Runs when an injected cut has lasted for `silenceMs`. */
  silence?: Timer | undefined;
  /** Runs when it was removed. */
  farewell: Timer | undefined;
  delayed: number;
  upSinceMs: number;
  /** The last hello received from the peer's address. */
  hello: Hello | undefined;
  /** These pre-vote requests and responses were the last to be sent before the first link came up. */
  earlyVotes?: { readonly messages: readonly Message[]; readonly atMs: number } | undefined;
  /** The start that responded to the last dial, if it contradicts the recorded one. The next hello notifies the peer of that. */
  denied?: Start | undefined;
  /** True if the peer's response to the last dial reported this member's removal. */
  saysRemoved?: boolean;
  /** `denied` and `saysRemoved` come from the response on this link. */
  answeredLink?: Link;
  /** Why there was no link, as the log has said it already. */
  toldReason: string;
  sentBytes: number;
  receivedBytes: number;
  dropped: number;
  heardFrames: number;
  /** Raft messages that were sent, by kind. */
  readonly messages: Map<Message["kind"], number>;
}

export interface PeerView {
  readonly id: MemberId;
  readonly up: boolean;
  /** The URL at which the peer is connected, while the link is up. */
  readonly url?: string | undefined;
  readonly state: "waiting" | "dialling" | "up" | "stopped";
  readonly dials: number;
  /** True if, at the last dial, the peer was running from a different directory than the one on record. */
  readonly isDenied?: boolean;
  /** True if the peer's response to the last dial reported this member's removal. */
  readonly saysRemoved?: boolean;
  /** Monotonic; when the present link came up. */
  readonly upSinceMs: number;
  /** The newest cluster version that the peer supports (0 before its first hello) and its own settings, both from its last hello. */
  readonly speaks: number;
  readonly limits: Readonly<Limits> | undefined;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly droppedFrames: number;
  /** Counts the frames received from the peer on any link, except those that an injected fault dropped. */
  readonly heardFrames: number;
  readonly messages: ReadonlyMap<Message["kind"], number>;
  readonly fault: PeerFault | undefined;
}

/** Links to every other member: each member dials each, sends on the link it dialled, receives on those it accepted. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #peers = new Map<MemberId, Peer>();
  readonly #links = new Set<Link>();
  #nextCall = 1;
  #stopped = false;
  /** Frames refused at the gate, by reason: wrong cluster, unknown sender, malformed. */
  readonly refused = new Map<string, number>();

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /** The members to connect to. Links of all others are closed. */
  setMembers(members: readonly PeerAddress[]): void {
    const keep = new Set(members.map((m) => m.id));
    for (const peer of this.#peers.values()) if (!keep.has(peer.id)) this.#letGo(peer);
    for (const m of members) {
      if (m.id === this.#options.self || this.#stopped) continue;
      const known = this.#peers.get(m.id);
      if (known) {
        if (known.urls.join() !== m.urls.join()) known.movedTo = undefined;
        known.urls = m.urls;
        continue;
      }
      this.#add(m);
    }
  }

  #add(m: PeerAddress): Peer {
    const peer: Peer = {
      id: m.id,
      urls: m.urls,
      dials: 0,
      state: { kind: "stopped" },
      redialMs: REDIAL_MS_MIN,
      incoming: new Map(),
      calls: new Map(),
      fault: undefined,
      farewell: undefined,
      delayed: 0,
      upSinceMs: 0,
      hello: undefined,
      toldReason: "",
      sentBytes: 0,
      receivedBytes: 0,
      dropped: 0,
      heardFrames: 0,
      messages: new Map(),
    };
    this.#peers.set(m.id, peer);
    this.#dial(peer);
    return peer;
  }

  views(): readonly PeerView[] {
    return [...this.#peers.values()].map((p) => ({
      id: p.id,
      up: p.state.kind === "up",
      url: p.state.kind === "up" ? p.url : undefined,
      state: p.state.kind,
      dials: p.dials,
      isDenied: p.denied !== undefined,
      saysRemoved: p.saysRemoved === true,
      upSinceMs: p.upSinceMs,
      speaks: p.hello?.speaks ?? 0,
      limits: p.hello?.limits,
      sentBytes: p.sentBytes,
      receivedBytes: p.receivedBytes,
      droppedFrames: p.dropped,
      heardFrames: p.heardFrames,
      messages: p.messages,
      fault: p.fault,
    }));
  }

  isUp(id: MemberId): boolean {
    return this.#peers.get(id)?.state.kind === "up";
  }

  /** Sends one frame per peer, unless several messages carry entries. */
  send(messages: readonly Message[]): void {
    if (messages.length === 0) return;
    const byPeer = new Map<MemberId, Message[]>();
    for (const m of messages) {
      const list = byPeer.get(m.to);
      if (list) list.push(m);
      else byPeer.set(m.to, [m]);
    }
    for (const [to, list] of byPeer) {
      const peer = this.#peers.get(to);
      if (peer !== undefined && peer.hello === undefined)
        peer.earlyVotes = { messages: list.filter(isPreVote), atMs: this.#options.clock.monotonicMs() };
      for (const { kind } of peer ? list : []) peer?.messages.set(kind, (peer.messages.get(kind) ?? 0) + 1);
      if (!peer || !batchesOf(list).every((batch) => this.#sendBytes(peer, batchFrame(batch)))) this.#options.handlers.unreachable(to);
    }
  }

  /** Asks another member; "unreachable" when no answer comes in time. Never repeated. */
  call(to: MemberId, call: CallInit): Promise<CallOutcome> {
    const peer = this.#peers.get(to);
    if (!peer || peer.calls.size >= CALLS_PENDING_MAX) return Promise.resolve("unreachable");
    const number = this.#nextCall++;
    return new Promise((resolve) => {
      const timer = this.#options.clock.after(this.#options.answerMs, () => this.#settle(peer, number, "unreachable"));
      peer.calls.set(number, { resolve, timer });
      if (!this.#sendFrame(peer, { call: { ...call, number } })) this.#settle(peer, number, "unreachable");
    });
  }

  sendSnapshotChunk(to: MemberId, chunk: SnapshotChunkInit): boolean {
    const peer = this.#peers.get(to);
    return peer !== undefined && this.#sendFrame(peer, { snapshot: chunk });
  }

  /** Records a peer's address that a third party reports. It is used only after the known address fails. Returns false for an unknown peer. */
  suggestAddress(id: MemberId, url: string): boolean {
    const peer = this.#peers.get(id);
    if (peer === undefined) return false;
    if (peer.state.kind === "up") return true;
    peer.claimedUrls = [url];
    if (this.#follow(peer) && peer.state.kind === "dialling") peer.state.link.close();
    return true;
  }

  setFault(id: MemberId, fault: PeerFault | undefined): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    const wasCut = isCut(peer);
    peer.fault = fault;
    if (isCut(peer) === wasCut) return;
    peer.silence?.cancel();
    if (wasCut) this.#redialNow(peer);
    else peer.silence = this.#options.clock.after(this.#options.silenceMs, () => closeLinks(peer));
  }

  /** Handlers for a link that another member dialled. Given to Net.listen. */
  accept(link: Link): LinkHandlers {
    let from: Peer | undefined;
    this.#links.add(link);
    return {
      onFrame: (bytes) => {
        const frame = decodeFrame(bytes);
        if (frame === undefined) return this.#refuse(link, "malformed frame");
        if (from === undefined) {
          from = this.#greet(link, frame.hello);
          return;
        }
        from.receivedBytes += bytes.length;
        this.#withFault(from, "in", () => this.#onIncoming(from as Peer, link, frame));
      },
      onClose: () => {
        this.#links.delete(link);
        if (from) this.#incomingClosed(from, link);
      },
    };
  }

  close(): void {
    this.#stopped = true;
    for (const peer of this.#peers.values()) this.#forget(peer);
    for (const link of this.#links) link.close();
    this.#links.clear();
  }

  // ---------------------------------------------------------------- incoming links

  /** True if a peer has expected a member with other IDs at this address. */
  get wasDialledAsOtherMember(): boolean {
    return this.refused.has(OTHER_CLUSTER) || this.refused.has(OTHER_MEMBER);
  }

  #greet(link: Link, hello: Hello | undefined): Peer | undefined {
    const id = memberId(hello?.memberId ?? 0n);
    const existing = this.#peers.get(id);
    // TCP needs both directions, so even a one-way cut lets no new connection through.
    if (existing !== undefined && isCut(existing)) return void link.close();
    const caller: IncomingPeer = {
      isMember: existing !== undefined,
      connectedBoot: existing?.state.kind === "up" ? existing.hello?.start : undefined,
    };
    const isDenied = hello !== undefined && rejectsOwnBoot(this.#options, hello);
    const why = hello === undefined ? "no hello" : checkIncomingHello(this.#options, hello, caller) || (isDenied ? OTHER_DIRECTORY : "");
    link.send(encodeHelloFrame(this.#options, id, { refused: why, ...(why === OLD_COPY && seenTagField(this.#options, id)) }));
    if (isDenied) this.#options.handlers.denied(id, readRejectionReport(hello));
    if (why === SECOND_PROCESS) {
      this.#options.handlers.secondProcess(id);
      // If the earlier process has lost power, sending on its link reveals that the link is dead.
      void this.call(id, { kind: CallKind.NONE });
    }
    if (hello === undefined || !isComplete(hello) || why !== "") return void this.#refuse(link, why);
    const peer = existing ?? this.#add({ id, urls: hello.peerUrls });
    peer.incoming.set(link, hello.start);
    if (this.#options.followsMoves && hello.peerUrls.length > 0) peer.claimedUrls = hello.peerUrls;
    if (this.#follow(peer) && peer.state.kind === "dialling") peer.state.link.close();
    // It lives: no need to wait out the pause before dialling it.
    this.#redialNow(peer);
    return peer;
  }

  /**
   * Switches to the address that the peer claims, and returns true if it changed. The known address must fail first: the claim may come
   * from a copy.
   */
  #follow(peer: Peer): boolean {
    const { claimedUrls } = peer;
    if (!peer.isUnreachable || claimedUrls === undefined || claimedUrls.join() === (peer.movedTo ?? peer.urls).join()) return false;
    peer.movedTo = claimedUrls;
    peer.redialMs = REDIAL_MS_MIN;
    return true;
  }

  #refuse(link: Link, why: string): void {
    this.refused.set(why, (this.refused.get(why) ?? 0) + 1);
    link.close();
  }

  #incomingClosed(peer: Peer, link: Link): void {
    peer.incoming.delete(link);
    if (peer.incoming.size === 0) peer.claimedUrls = undefined;
    if (!this.#stopped && this.#peers.get(peer.id) === peer && peer.incoming.size === 0) this.#options.handlers.connectionLost(peer.id);
  }

  #onIncoming(peer: Peer, link: Link, frame: Frame): void {
    if (this.#stopped) return;
    peer.heardFrames++;
    if (frame.batch) this.#onBatch(peer, frame.batch.message.map(fromWire));
    else if (frame.call) {
      const number = frame.call.number;
      void this.#options.handlers.call(peer.id, frame.call).then((answer) => this.#reply(peer, link, { answer: { ...answer, number } }));
    } else if (frame.snapshot) {
      void this.#options.handlers
        .snapshotChunk(peer.id, frame.snapshot)
        .then((answer) => this.#reply(peer, link, { snapshotAnswer: answer }));
    }
  }

  #reply(peer: Peer, link: Link, frame: FrameInit): void {
    this.#withFault(peer, "out", () => link.send(Frame.bytes(frame)));
  }

  #onBatch(peer: Peer, messages: readonly (Message | "malformed")[]): void {
    const good = messages.filter((m): m is Message => m !== "malformed" && m.from === peer.id && m.to === this.#options.self);
    const bad = messages.length - good.length;
    if (bad > 0) this.refused.set("malformed message", (this.refused.get("malformed message") ?? 0) + bad);
    if (good.length > 0) this.#options.handlers.receive(good);
  }

  // ---------------------------------------------------------------- outgoing links

  #dial(peer: Peer): void {
    const urls = peer.movedTo ?? peer.urls;
    const url = urls[peer.dials++ % Math.max(1, urls.length)];
    if (url === undefined || isCut(peer)) return this.#scheduleRedial(peer);
    peer.url = url;
    const { clock, net, peerUrls, answerMs } = this.#options;
    const waitForAnswer = (limitMs: number): void => {
      peer.state = { kind: "dialling", link, timer: clock.after(limitMs, () => link.close()) };
    };
    const waitAgain = (limitMs: number): void => {
      if (peer.state.kind !== "dialling" || peer.state.link !== link) return;
      peer.state.timer?.cancel();
      waitForAnswer(limitMs);
    };
    const link: Link = net.dial(url, {
      onQueued: (limitMs) => waitAgain(limitMs + answerMs),
      onOpen: () => {
        const denial = peer.denied && { denied: peer.denied, ...seenTagField(this.#options, peer.id) };
        link.send(encodeHelloFrame(this.#options, peer.id, { peerUrls, ...denial }));
        waitAgain(answerMs);
      },
      onFrame: (bytes) => this.#onOutgoing(peer, link, bytes),
      onClose: (reason) => this.#outgoingClosed(peer, link, reason),
    });
    waitForAnswer(answerMs);
  }

  #onOutgoing(peer: Peer, link: Link, bytes: Bytes): void {
    const frame = decodeFrame(bytes);
    if (frame === undefined) return link.close();
    if (peer.state.kind === "dialling") return isCut(peer) ? link.close() : this.#greeted(peer, link, frame.hello);
    peer.receivedBytes += bytes.length;
    this.#withFault(peer, "in", () => {
      peer.heardFrames++;
      if (frame.answer) this.#settle(peer, frame.answer.number, frame.answer);
      else if (frame.snapshotAnswer) this.#options.handlers.snapshotAnswer(peer.id, frame.snapshotAnswer);
    });
  }

  #greeted(peer: Peer, link: Link, hello: Hello | undefined): void {
    if (peer.state.kind !== "dialling") return;
    peer.state.timer?.cancel();
    const answer = hello === undefined ? { why: "no hello" } : checkHelloResponse(this.#options, hello, peer.id);
    if (hello === undefined || !isComplete(hello) || answer.why !== "") return this.#turnedAway(peer, link, hello, answer);
    peer.denied = undefined;
    peer.saysRemoved = false;
    this.#confirmStart(peer, hello.start);
    peer.hello = hello;
    peer.isUnreachable = false;
    peer.state = { kind: "up", link, timer: undefined };
    peer.redialMs = REDIAL_MS_MIN;
    peer.toldReason = "";
    peer.upSinceMs = this.#options.clock.monotonicMs();
    // The first campaign begins before the links are up. Without these messages, it would wait for its next try.
    if (peer.earlyVotes !== undefined && peer.upSinceMs - peer.earlyVotes.atMs <= EARLY_VOTE_MS_MAX) this.send(peer.earlyVotes.messages);
    peer.earlyVotes = undefined;
    this.#options.handlers.connected(peer.id);
  }

  #turnedAway(peer: Peer, link: Link, hello: Hello | undefined, { why, rejectedBoot: denied }: HelloResponseCheck): void {
    const { clusterId, handlers, log } = this.#options;
    const reason = denied === undefined ? why : OTHER_DIRECTORY;
    if (reason !== peer.toldReason)
      log.warn("peer refused the connection", { peer: hexId(peer.id), url: peer.urls.join(","), why: reason });
    peer.toldReason = reason;
    // An empty founder serves clients until it learns of the denial, so redial immediately to deliver it.
    const isNewDenial = denied !== undefined && (peer.denied === undefined || areDifferentBoots(peer.denied, denied));
    peer.redialMs = isNewDenial ? REDIAL_MS_MIN : REDIAL_MS_MAX;
    const isOurs = hello?.clusterId === clusterId;
    peer.answeredLink = link;
    peer.denied = denied;
    // A cluster from another bootstrap may have removed a member with the same ID.
    peer.saysRemoved = isOurs && hello.refused === REMOVED && denied === undefined;
    link.close();
    if (peer.saysRemoved) handlers.removed();
    if (isOurs && hello.refused === OLD_COPY) handlers.denied(peer.id, readRejectionReport(hello));
  }

  /** Records only the start of the process at the member's address. No other process receives Raft messages, so none can vote or acknowledge. */
  #confirmStart(peer: Peer, start: Start): void {
    this.#options.boots.record(peer.id, start);
    for (const [link, caller] of [...peer.incoming]) if (areDifferentBoots(start, caller)) link.close();
  }

  #outgoingClosed(peer: Peer, link: Link, reason: string): void {
    if (peer.state.kind === "stopped" || peer.state.kind === "waiting" || peer.state.link !== link) return;
    const wasUp = peer.state.kind === "up";
    // A dial without a response clears the peer's last refusal, because the process that sent it may be gone.
    if (peer.answeredLink !== link) {
      peer.denied = undefined;
      peer.saysRemoved = false;
    }
    // A failed connection is normal while a member is down. A certificate or protocol mismatch needs an operator, so it is logged.
    if (!wasUp && reason !== peer.toldReason && /tls|ssl|certificate|HTTP\/1/i.test(reason)) {
      peer.toldReason = reason;
      this.#options.log.warn("cannot connect to a peer", { peer: hexId(peer.id), url: peer.urls.join(","), why: reason });
    }
    peer.state.timer?.cancel();
    peer.isUnreachable = !wasUp;
    this.#follow(peer);
    this.#failCalls(peer);
    this.#scheduleRedial(peer);
    if (wasUp) this.#options.handlers.connectionLost(peer.id);
  }

  #scheduleRedial(peer: Peer): void {
    const timer = this.#options.clock.after(peer.redialMs, () => this.#dial(peer));
    peer.state = { kind: "waiting", timer };
    peer.redialMs = nextBackoffMs(peer.redialMs, peer.redialMs, REDIAL_MS_MAX);
  }

  #redialNow(peer: Peer): void {
    if (peer.state.kind !== "waiting") return;
    peer.state.timer.cancel();
    peer.redialMs = REDIAL_MS_MIN;
    this.#dial(peer);
  }

  /** A removed member must still learn that its removal is committed, because a client may be waiting there for the answer. */
  #letGo(peer: Peer): void {
    if (!this.#options.wasRemoved(peer.id)) return this.#forget(peer);
    peer.farewell ??= this.#options.clock.after(FAREWELL_MS, () => this.#forget(peer));
  }

  #forget(peer: Peer): void {
    peer.farewell?.cancel();
    peer.silence?.cancel();
    const state = peer.state;
    peer.state = { kind: "stopped" };
    if (state.kind === "waiting") state.timer.cancel();
    else if (state.kind !== "stopped") {
      state.timer?.cancel();
      state.link.close();
    }
    this.#failCalls(peer);
    this.#peers.delete(peer.id);
    // A removed member dials again, and is told then what became of it. Others may be members that the log here does not name yet.
    if (this.#options.wasRemoved(peer.id)) for (const link of [...peer.incoming.keys()]) link.close();
  }

  #failCalls(peer: Peer): void {
    for (const number of [...peer.calls.keys()]) this.#settle(peer, number, "unreachable");
  }

  #settle(peer: Peer, number: number, outcome: CallOutcome): void {
    const waiting = peer.calls.get(number);
    if (!waiting) return;
    peer.calls.delete(number);
    waiting.timer.cancel();
    waiting.resolve(outcome);
  }

  // ---------------------------------------------------------------- frames out, faults

  #sendFrame(peer: Peer, frame: FrameInit): boolean {
    return this.#sendBytes(peer, Frame.bytes(frame));
  }

  /** Takes ownership of `bytes`. */
  #sendBytes(peer: Peer, bytes: Bytes): boolean {
    if (peer.state.kind !== "up") {
      peer.dropped++;
      return false;
    }
    const link = peer.state.link;
    peer.sentBytes += bytes.length;
    if (peer.fault === undefined) {
      const outcome = link.send(bytes);
      if (link.copiesFrames && bytes.length >= POOLED_BYTES_MIN) releaseBuffer(bytes);
      if (outcome !== "sent") peer.dropped++;
      return outcome === "sent";
    }
    this.#withFault(peer, "out", () => link.send(bytes));
    return true;
  }

  #withFault(peer: Peer, way: "in" | "out", run: () => void): void {
    const fault = peer.fault;
    if (fault === undefined) return run();
    const isLost = fault.drop && (way === "out" || fault.isOneWay !== true);
    if (isLost || peer.delayed >= DELAYED_FRAMES_MAX) {
      peer.dropped++;
      return;
    }
    if ((fault.isOneWay && fault.delayMs === 0) || (fault.isDelayOneWay && way === "in")) return run();
    peer.delayed++;
    this.#options.clock.after(fault.delayMs, () => {
      peer.delayed--;
      run();
    });
  }
}

const isPreVote = (message: Message): boolean => (message.kind === "vote" || message.kind === "voteAnswer") && message.preVote;
const isCut = ({ fault }: Peer): boolean => fault?.drop === true;

function closeLinks({ state, incoming }: Peer): void {
  if (state.kind === "up") state.link.close();
  for (const link of [...incoming.keys()]) link.close();
}

function decodeFrame(bytes: Bytes): Frame | undefined {
  try {
    return Frame.from(bytes);
  } catch {
    return undefined;
  }
}
